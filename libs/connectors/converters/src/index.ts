import type { ConverterPlugin } from "./converter";
import { jsonConverter } from "./json/json-converter";
import { plainConverters } from "./plain-converters";
import { registryConverters } from "./registry/plugins";
import { simpleHeaderConverter } from "./simple-header-converter";

export type { AvroMapping } from "./avro/avro-mapping";
export type { AvroOptions } from "./avro/names";
export type { Converter, ConverterContext, ConverterPlugin, RawHeader, SchemaAndValue } from "./converter";
export * as checks from "./checks";
export { JsonConverter } from "./json/json-converter";

export const plugins: readonly ConverterPlugin[] = [
  jsonConverter,
  ...registryConverters,
  ...plainConverters,
  simpleHeaderConverter,
];

/** The mapping to Avro, for sinks that write Avro files. It is loaded on first use. */
export async function loadAvro() {
  const { avroOf } = await import("./avro/avro-mapping.js");
  return { avroOf };
}
