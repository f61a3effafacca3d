import { type AvroSchema, type Field, fullName, isNamed, parseSchema } from "@moldau/avro";
import { ByteReader, ByteWriter } from "../bytes";
import type { Codec, Form, SchemaSource } from "../codec";
import { blaming } from "../codec-error";
import { AvroReader } from "./read-avro";
import { writeAvro, writeDefault } from "./write-avro";

export function parseAvro({ schema, references = [] }: SchemaSource): AvroSchema {
  return parseSchema(schema, { references: references.map((each) => each.schema) });
}

/** The default of a field, in the form `avro-json`. @throws CodecError if it has no valid one */
export function avroDefaultOf(field: Field): unknown {
  const { schema } = field;
  return blaming("schema", () =>
    new AvroReader(Uint8Array.from(writeDefault(field)), "avro-json").read(schema, schema, 0),
  );
}

export class AvroCodec implements Codec {
  readonly name: string | undefined;
  private readonly schema: AvroSchema;
  /** Confluent's serializers write the value of the schema "bytes" without its length. */
  private readonly isRaw: boolean;

  constructor(source: SchemaSource) {
    this.schema = parseAvro(source);
    this.name = isNamed(this.schema) ? fullName(this.schema) : undefined;
    this.isRaw = this.schema.type === "bytes";
  }

  encode(value: unknown, form: Form = "value"): Uint8Array {
    const bytes = blaming("data", () => writeAvro(this.schema, value, form));
    return this.isRaw ? bytes.subarray(bytes.length - new ByteReader(bytes).int()) : bytes;
  }

  decode(payload: Uint8Array, form: Form = "value", reader?: Codec): unknown {
    return blaming("data", () => {
      const input = new AvroReader(this.isRaw ? withLength(payload) : payload, form);
      const value = input.read(this.schema, reader instanceof AvroCodec ? reader.schema : this.schema, 0);
      input.requireEnd();
      return value;
    });
  }

  check(payload: Uint8Array): void {
    if (this.isRaw) return;
    blaming("data", () => {
      const input = new AvroReader(payload);
      input.skip(this.schema, 0);
      input.requireEnd();
    });
  }
}

function withLength(bytes: Uint8Array): Uint8Array {
  const out = new ByteWriter();
  out.zigzag(bytes.length);
  out.raw(bytes);
  return out.written();
}
