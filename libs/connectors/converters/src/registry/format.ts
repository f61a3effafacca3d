import type { Schema, Value } from "@moldau/connect";
import type { Codec, SchemaSource } from "@moldau/schema-codecs";
import type { SchemaAndValue } from "../converter";

/** A schema of the registry, with its codec. For Protobuf, the codec is that of one message type. */
export interface Registered {
  readonly source: SchemaSource;
  readonly codec: Codec;
}

/**
 * What differs between Avro, Protobuf and JSON Schema. The methods, and the functions that they return, throw `DataError` or
 * `CodecError`.
 */
export interface Format {
  readonly schemaType: "AVRO" | "PROTOBUF" | "JSON";
  readonly converterName: string;
  /** Returns the text of the schema to register. `schema` is undefined for schemaless records. */
  schemaText(schema: Schema | undefined): string;
  /** The result begins with `prefix`. With `isForeign`, the registered schema was not made by `schemaText`. */
  encoder(
    schema: Schema | undefined,
    target: Registered & { isForeign: boolean },
    prefix: Uint8Array,
  ): (value: Value) => Uint8Array;
  decoder(registered: Registered): (payload: Uint8Array) => SchemaAndValue;
}
