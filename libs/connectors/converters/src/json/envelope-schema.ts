// The `schema` of JsonConverter's envelope. Source: asJsonSchema and asConnectSchema in Kafka's JsonConverter.java.
import { DataError, isStruct, type Schema, type SchemaOptions, type Struct, type Value } from "@moldau/connect";
import { quoted } from "../java-text";
import type { Read } from "./read-value";
import { jsonText, type Write } from "./json-output";
import { schemalessText } from "./write-value";

const PLAIN_TYPES = ["int8", "int16", "int32", "int64", "boolean", "string", "bytes"] as const;
const DEPTH_MAX = 100;

export function printSchema(schema: Schema, writerOf: (schema: Schema) => Write, field?: string): string {
  const print = (inner: Schema, name?: string) => printSchema(inner, writerOf, name);
  const { type, optional = false, name, version, doc, parameters, defaultValue = null } = schema;
  const members = [`"type":"${type === "float32" ? "float" : type === "float64" ? "double" : type}"`];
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
export function parseSchema(json: Value | undefined, readerOf: (schema: Schema) => Read, depth = 0): Schema {
  if (!isStruct(json)) throw invalid("a schema must be an object with a type");
  if (depth > DEPTH_MAX) throw invalid(`it has more than ${DEPTH_MAX} levels`);
  const schema = { ...typeOf(json, (inner) => parseSchema(inner, readerOf, depth + 1)), ...optionsOf(json) };
  const given = json.default ?? null;
  return given === null ? schema : { ...schema, defaultValue: readerOf(schema)(given) };
}

function typeOf(json: Struct, parse: (json: Value | undefined) => Schema): Schema {
  switch (json.type) {
    case "float":
      return { type: "float32" };
    case "double":
      return { type: "float64" };
    case "array":
      return { type: "array", items: parse(json.items) };
    case "map":
      return { type: "map", keys: parse(json.keys), values: parse(json.values) };
    case "struct": {
      if (!Array.isArray(json.fields)) throw invalid("a struct needs a list of fields");
      const fields = (json.fields as Value[]).map((field) => {
        if (!isStruct(field) || typeof field.field !== "string") throw invalid('each field needs a name in "field"');
        return { name: field.field, schema: parse(field) };
      });
      if (new Set(fields.map(({ name }) => name)).size < fields.length) throw invalid("two fields have the same name");
      return { type: "struct", fields };
    }
    default: {
      const type = PLAIN_TYPES.find((each) => each === json.type);
      if (type === undefined) throw invalid(`the type ${schemalessText(json.type).slice(0, 40)} is unknown`);
      return { type };
    }
  }
}

function optionsOf({ optional, name, version, doc, parameters }: Struct): SchemaOptions {
  if (isStruct(parameters) && Object.values(parameters).some((value) => typeof value !== "string")) {
    throw invalid("parameters must be strings");
  }
  return {
    ...(optional === true && { optional }),
    ...(typeof name === "string" && { name }),
    ...(typeof version === "number" && { version }),
    ...(typeof doc === "string" && { doc }),
    ...(isStruct(parameters) && { parameters: parameters as Record<string, string> }),
  };
}

function invalid(problem: string): DataError {
  return new DataError(`The schema in the record is invalid: ${problem}.`);
}
