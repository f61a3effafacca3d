import { parseBytes } from "../json/json-converter";
import { JsonOutput } from "../json/json-output";
import { jsonReaders } from "../json/read-value";
import { jsonWriters, writeSchemaless } from "../json/write-value";
import type { Format } from "../registry/format";
import { connectSchemaOf } from "./from-json-schema";
import { type JsonSchemaOptions, jsonSchemaText } from "./to-json-schema";

export function jsonSchemaFormat(given: JsonSchemaOptions & { readonly validates: boolean }): Format {
  const options = { ...given, isJsonSchema: true };
  const writerOf = jsonWriters(options);
  const readerOf = jsonReaders(options);
  const out = new JsonOutput();
  return {
    schemaType: "JSON",
    converterName: "JsonSchemaConverter",
    schemaText: (schema) => (schema ? jsonSchemaText(schema, options) : "{}"),
    encoder(schema, { codec, isForeign }, prefix) {
      const write = schema ? writerOf(schema) : writeSchemaless;
      return (value) => {
        const bytes = out.record(prefix, write, value);
        if (isForeign) codec.check(bytes.subarray(prefix.length));
        return bytes;
      };
    },
    decoder({ source, codec }) {
      const schema = connectSchemaOf(source, readerOf);
      return (payload) => {
        if (options.validates) codec.check(payload);
        const json = parseBytes(payload);
        return { schema, value: schema ? readerOf(schema)(json) : json };
      };
    },
  };
}
