// The `schema` of JsonConverter's envelope. Source: asJsonSchema in Kafka's JsonConverter.java.
import { DataError, type Schema, type Value } from "@moldau/connect";
import { parseEnvelopeSchema, ValueError } from "@moldau/rows";
import { quoted } from "../java-text";
import type { Read } from "./read-value";
import { jsonText, type Write } from "./json-output";
import { schemalessText } from "./write-value";

export function printSchema(schema: Schema, writerOf: (schema: Schema) => Write, field?: string): string {
  const print = (inner: Schema, name?: string) => printSchema(inner, writerOf, name);
  const { type, optional = false, name, version, doc, parameters, defaultValue = null } = schema;
  const members = [`"type":"${envelopeTypeOf(type)}"`];
  if (type === "array") members.push(`"items":${print(schema.items)}`);
  if (type === "map") members.push(`"keys":${print(schema.keys)}`, `"values":${print(schema.values)}`);
  if (type === "struct") {
    members.push(`"fields":[${schema.fields.map((each) => print(each.schema, each.name)).join(",")}]`);
  }
  members.push(`"optional":${optional}`);
  for (const [key, value] of Object.entries({ name, version, doc, parameters })) {
    if (value !== undefined) members.push(`"${key}":${schemalessText(value)}`);
  }
  if (defaultValue !== null) members.push(`"default":${jsonText(writerOf(schema), defaultValue)}`);
  if (field !== undefined) members.push(`"field":${quoted(field)}`);
  return `{${members.join(",")}}`;
}

/** @throws DataError */
export function parseSchema(json: Value | undefined, readerOf: (schema: Schema) => Read): Schema {
  try {
    return parseEnvelopeSchema<Value>(json, (given, schema) => readerOf(schema)(given as Value));
  } catch (cause) {
    if (!(cause instanceof ValueError)) throw cause;
    throw new DataError(`The schema in the record is invalid: ${cause.message}.`, { cause });
  }
}

function envelopeTypeOf(type: Schema["type"]): string {
  if (type === "float32") return "float";
  return type === "float64" ? "double" : type;
}
