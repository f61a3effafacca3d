// JSON text without rounding: JSON.parse and JSON.stringify lose the digits of large integers and of decimals.
import { Decimal, int64 } from "@moldau/rows";
import * as exact from "@moldau/schema-language";
import { DataError } from "../errors";
import type { Schema } from "./schema";
import { fieldOf, isDecimal, isMap, setField, type Struct, type Value } from "./value";

/** A double keeps 15 digits, and exponents of two digits. */
const mayLoseDigits = /[\d.]{16}|\d[eE][+-]?\d{3}/;

/**
 * Parses JSON without losing digits. A number that a double cannot hold becomes a bigint if it is an integer of 64 bits, and
 * otherwise a `Decimal`. The slow, exact parser runs only if the text may have such a number.
 * @throws DataError
 */
export function parseJson(text: string): Value {
  try {
    const value = JSON.parse(text) as Value;
    return mayLoseDigits.test(text) && hasNumber(value)
      ? valueOf(exact.parseJson(text, { exactDecimals: true, signedZeros: true }))
      : value;
  } catch (cause) {
    throw new DataError(`The text is not valid JSON: ${(cause as Error).message}`, { cause });
  }
}

/** The digits that the pattern found may all be in strings. */
function hasNumber(value: Value): boolean {
  if (typeof value !== "object" || value === null) return typeof value === "number";
  return Object.values(value).some(hasNumber);
}

function valueOf(json: exact.Json): Value {
  if (json instanceof exact.JsonNumber) return numberOf(json.text);
  if (exact.isArray(json)) return json.map(valueOf);
  if (!exact.isObject(json)) return json;
  const struct: Record<string, Value> = {};
  for (const [name, field] of json) setField(struct, name, valueOf(field));
  return struct;
}

function numberOf(text: string): Value {
  const number = Number(text);
  if (!mayLoseDigits.test(text)) return number;
  const decimal = Decimal.parse(text);
  if (decimal.scale === 0 && BigInt.asIntN(64, decimal.unscaled) === decimal.unscaled) return int64(decimal.unscaled);
  return Number.isFinite(number) && Decimal.parse(String(number)).compare(decimal) === 0 ? number : decimal;
}

/**
 * Plain JSON for a target system. Decimals are numbers with all their digits, bytes are Base64, and NaN and the infinities are
 * strings. A map whose keys are not strings is a list of pairs. With a schema, a struct has all its fields, in the schema's order.
 */
export function formatJson(value: Value | undefined, schema?: Schema): string {
  if (value === null || value === undefined) return "null";
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "number") return Number.isFinite(value) ? String(value) : `"${value}"`;
  if (typeof value !== "object") return String(value);
  if (isDecimal(value)) return value.toString();
  if (ArrayBuffer.isView(value)) {
    return `"${Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString("base64")}"`;
  }
  if (Array.isArray(value)) {
    const items = schema?.type === "array" ? schema.items : undefined;
    return `[${(value as Value[]).map((item) => formatJson(item, items)).join(",")}]`;
  }
  return isMap(value) ? formatMap(value, schema) : formatStruct(value as Struct, schema);
}

function formatMap(map: ReadonlyMap<Value, Value>, schema: Schema | undefined): string {
  const { keys, values } = schema?.type === "map" ? schema : { keys: undefined, values: undefined };
  const isObject = (keys?.type ?? "string") === "string" && [...map.keys()].every((key) => typeof key === "string");
  const pairs = [...map].map(([key, value]) => [formatJson(key, keys), formatJson(value, values)]);
  return isObject
    ? `{${pairs.map((pair) => pair.join(":")).join(",")}}`
    : `[${pairs.map((pair) => `[${pair.join(",")}]`).join(",")}]`;
}

function formatStruct(struct: Struct, schema: Schema | undefined): string {
  // A JavaScript Date from a plug-in would otherwise become an empty object.
  if (typeof struct.toJSON === "function") return JSON.stringify(struct);
  const fields: readonly { name: string; schema?: Schema }[] =
    schema?.type === "struct" ? schema.fields : Object.keys(struct).map((name) => ({ name }));
  let text = "";
  for (const { name, schema } of fields)
    text += `,${JSON.stringify(name)}:${formatJson(fieldOf(struct, name), schema)}`;
  return `{${text.slice(1)}}`;
}
