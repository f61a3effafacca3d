import {
  type Codec,
  type Form,
  type MessageIndexes,
  readFrame,
  type RecordPart,
  subjectName,
} from "@moldau/schema-codecs";
import { compiledById } from "./compiled";
import type { RegistryClient } from "./registry-client";

export interface ReadOptions extends RecordPart {
  readonly topic: string;
  /** `value` by default. */
  readonly form?: Form;
  /** Selects the registry context in which ids are looked up. Default: the topic's own subject. */
  readonly subject?: string;
  /** The schema whose shape the value gets. */
  readonly reader?: Codec;
  /** Protobuf: how the writer counted nested messages. It is needed only if an error or a warning asks for it. */
  readonly messageIndexes?: MessageIndexes;
}

export interface ReadValue {
  readonly value: unknown;
  /** The record names its schema by one of these. */
  readonly id?: number;
  readonly guid?: string;
  readonly schemaType: string;
}

function onAmbiguous(warning: string): void {
  process.emitWarning(warning, "MoldauWarning");
}

/** Reads a key or value with the schema that it names. Rejects with `CodecError` or `SchemaRegistryError`. */
export async function readRecord(
  registry: RegistryClient,
  bytes: Uint8Array,
  options: ReadOptions,
): Promise<ReadValue> {
  const { schemaId, open } = readFrame(bytes, options);
  const { messageIndexes, reader } = options;
  const subject = options.subject ?? subjectName("topic", options, undefined);
  const { schema, compiled } = await compiledById(registry, schemaId, subject);
  const { codec, payload } = open(compiled, { messageIndexes, reader, onAmbiguous });
  return {
    value: codec.decode(payload, options.form, reader),
    schemaType: schema.schemaType ?? "AVRO",
    ...schemaId,
  };
}
