import type { Schema, Value } from "@moldau/connect";
import type { Codec, SchemaSource } from "@moldau/schema-codecs";
import type { SchemaAndValue } from "../converter";

/** A schema of the registry, compiled for one of its messages. */
export interface Registered {
  readonly source: SchemaSource;
  readonly codec: Codec;
}

/** What differs between Avro, Protobuf and JSON Schema. Its methods and their results throw `DataError` or `CodecError`. */
export interface Format {
  readonly schemaType: "AVRO" | "PROTOBUF" | "JSON";
  readonly converterName: string;
  /** The schema to register. Undefined is the schema of records that have none. */
  schemaText(schema: Schema | undefined): string;
  /** The result begins with `prefix`. With `isForeign`, the registered schema was not made by `schemaText`. */
  encoder(
    schema: Schema | undefined,
    target: Registered & { isForeign: boolean },
    prefix: Uint8Array,
  ): (value: Value) => Uint8Array;
  decoder(registered: Registered): (payload: Uint8Array) => SchemaAndValue;
}
