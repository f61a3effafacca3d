import { parseSchema } from "@moldau/avro";
import { DataError, type Schema, type Value } from "@moldau/connect";
import type { AvroOptions } from "./names";
import { avroSchemaText } from "./to-avro-schema";
import { avroEncoder } from "./write-avro";

export interface AvroMapping {
  /** The Avro schema as JSON text. */
  readonly schemaText: string;
  /** Avro's binary encoding, without a schema id. @throws DataError */
  encode(this: void, value: Value): Uint8Array;
}

/**
 * Maps a schema to Avro as Confluent's converter does. It compiles the schema, so keep the result.
 * @throws DataError
 */
export function avroOf(schema: Schema, options: AvroOptions = {}): AvroMapping {
  const schemaText = avroSchemaText(schema, options);
  try {
    return { schemaText, encode: avroEncoder(parseSchema(schemaText), schema, options) };
  } catch (cause) {
    throw new DataError(`The schema cannot be written in Avro: ${(cause as Error).message}`, { cause });
  }
}
