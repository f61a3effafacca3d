import { nestedTypes } from "@bufbuild/protobuf/reflect";
import { parseAvro } from "../avro/avro-codec";
import type { SchemaSource } from "../codec";
import { blaming } from "../codec-error";
import { descriptorOf, ProtobufSchema } from "../protobuf/protobuf-codec";
import { avroExample } from "./avro-example";
import { Expansion } from "./expansion";
import { jsonExample } from "./json-example";
import { protobufExample } from "./protobuf-example";

export interface Example {
  /** The value, in the form `json`. */
  readonly value: unknown;
  /** Protobuf: the full name of the example's message. */
  readonly message?: string;
  /** Protobuf: the full names of all messages in the schema. */
  readonly messages: readonly string[];
}

/**
 * A value that shows every field of a schema, as a starting point for a person. It may violate a JSON Schema's patterns
 * and conditions. `message` selects a Protobuf message, and `nowMs` is the value of dates and timestamps.
 * @throws CodecError
 */
export function exampleOf(source: SchemaSource, { message, nowMs }: { message?: string; nowMs: number }): Example {
  return blaming("schema", () => {
    const expansion = new Expansion(nowMs);
    if (source.schemaType === "JSON") return { value: jsonExample(source, expansion), messages: [] };
    if (source.schemaType !== "PROTOBUF") return { value: avroExample(parseAvro(source), expansion), messages: [] };
    const schema = new ProtobufSchema(source);
    const chosen = descriptorOf(schema.codec(message))!;
    return {
      value: protobufExample(chosen, expansion),
      message: chosen.typeName,
      messages: [...nestedTypes(schema.file)].flatMap(({ kind, typeName }) => (kind === "message" ? [typeName] : [])),
    };
  });
}
