import { AvroCodec } from "./avro/avro-codec";
import type { Codec, CompiledSchema, SchemaSource } from "./codec";
import { blaming } from "./codec-error";
import { JsonCodec } from "./json-schema/json-codec";
import { ProtobufSchema } from "./protobuf/protobuf-codec";

/** @throws CodecError if the schema is not valid */
export function compileSchema(source: SchemaSource): CompiledSchema {
  const { schemaType = "AVRO" } = source;
  return blaming("schema", () => {
    if (schemaType === "AVRO") return withOne(new AvroCodec(source));
    if (schemaType === "JSON") return withOne(new JsonCodec(source));
    if (schemaType === "PROTOBUF") return new ProtobufSchema(source);
    throw new Error(`its type is ${schemaType}, not AVRO, JSON or PROTOBUF`);
  });
}

/** An estimate of the memory that a schema takes once it is compiled. */
export function compiledBytes({ schemaType, schema, references = [] }: SchemaSource): number {
  const length = references.reduce((sum, each) => sum + each.schema.length, schema.length);
  return (schemaType === "JSON" ? 65_536 : 4096) + 20 * length;
}

function withOne(codec: Codec): CompiledSchema {
  return { hasMessages: false, codec: () => codec };
}
