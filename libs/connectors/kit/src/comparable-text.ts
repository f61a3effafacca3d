// Texts that are equal if and only if the values mean the same. Comparisons use them, and no sink does.
import {
  cachedBySchema,
  Decimal,
  fieldOf,
  formatJson,
  isDecimal,
  isMap,
  isStruct,
  parseJson,
  type Schema,
  type Value,
} from "@moldau/connect";
import { logicalText, type LogicalType, logicalTypeOf } from "@moldau/rows";

const cachedType = cachedBySchema((schema: Schema): LogicalType | null => logicalTypeOf(schema) ?? null);

/**
 * Returns the canonical text of a value. A date equals its midnight, an instant its time in UTC, and 12.50 equals 12.5 unless
 * the type keeps the scale.
 */
export function comparableText(value: Value, schema: Schema | undefined): string | null {
  if (value === null) return null;
  const type = schema && cachedType(schema);
  if (type?.kind === "json") return comparableJson(type.read(value));
  if (type?.kind === "decimal" && !type.keepsScale) return comparableNumber(logicalText(type, value));
  if (type) return logicalText(type, value).replace(/(T00:00:00)?Z?$/, "");
  if (typeof value === "string") return value;
  return ArrayBuffer.isView(value) ? Buffer.from(value).toString("hex") : jsonOf(value, schema);
}

/** Returns the number without an exponent and final zeros. Text that is not a number stays as it is. */
export function comparableNumber(text: string): string {
  if (!/^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d{1,3})?$/.test(text)) return text;
  if (!/[.eE]/.test(text)) return text;
  const number = Decimal.parse(text);
  return number
    .withScale(Math.max(1, number.scale))
    .toString()
    .replace(/\.?0*$/, "");
}

/** Returns the JSON with sorted fields and without spaces. Text that is not JSON stays as it is. */
export function comparableJson(text: string): string {
  try {
    return jsonOf(parseJson(text), undefined);
  } catch {
    return text;
  }
}

function jsonOf(value: Value, schema: Schema | undefined): string {
  const type = value !== null && schema && cachedType(schema);
  if (type) return type.kind === "decimal" ? comparableText(value, schema)! : JSON.stringify(logicalText(type, value));
  if (typeof value === "number" || isDecimal(value)) return comparableNumber(formatJson(value));
  if (Array.isArray(value))
    return `[${(value as Value[]).map((item) => jsonOf(item, schema?.type === "array" ? schema.items : undefined)).join()}]`;
  const object = (entries: readonly (readonly [Value, Value, Schema?])[]): string =>
    `{${entries
      .map(([name, field, inner]) => `${formatJson(name)}:${jsonOf(field, inner)}`)
      .sort()
      .join()}}`;
  if (isMap(value))
    return object([...value].map((entry) => (schema?.type === "map" ? [...entry, schema.values] : entry)));
  if (!isStruct(value)) return formatJson(value);
  if (schema?.type === "struct")
    return object(schema.fields.map((field) => [field.name, fieldOf(value, field.name), field.schema]));
  return object(Object.keys(value).map((name) => [name, fieldOf(value, name)]));
}
