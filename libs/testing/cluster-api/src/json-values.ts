// The HTTP API of `moldau test-cluster` passes the arguments and results of the testkit's methods as JSON. This converts the
// values that JSON cannot represent. Infinity is the string "Infinity". Bytes are a string if they are UTF-8, and otherwise
// `{"base64": "…"}`.
import { isUtf8 } from "node:buffer";
import { INFINITY_PATTERN, type Schema } from "./definition";

/** Converts a value that is valid under the schema. */
export function fromJson(schema: Schema, value: unknown): unknown {
  if (value === "Infinity" && schema.pattern === INFINITY_PATTERN) return Infinity;
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => fromJson(schema.items!, item));
  if (schema.properties?.["base64"]?.contentEncoding === "base64") {
    return Buffer.from((value as { base64: string }).base64, "base64");
  }
  return mapValues(value, (item, key) => fromJson(schema.additionalProperties || schema.properties![key]!, item));
}

export function toJson(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(toJson);
  if (!ArrayBuffer.isView(value)) return mapValues(value, toJson);
  const bytes = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  return isUtf8(bytes) ? bytes.toString() : { base64: bytes.toString("base64") };
}

/**
 * Removes the enums from a schema. The testkit checks names itself and suggests the nearest one, where a validator would list all
 * of Kafka's errors.
 */
export function withoutEnums(schema: Schema): Schema {
  const isEnum = (key: string, value: unknown): boolean => key === "enum" && Array.isArray(value);
  return JSON.parse(
    JSON.stringify(schema, (key, value: unknown) => (isEnum(key, value) ? undefined : value)),
  ) as Schema;
}

function mapValues(object: object, convert: (value: unknown, key: string) => unknown): object {
  return Object.fromEntries(Object.entries(object).map(([key, value]) => [key, convert(value, key)]));
}
