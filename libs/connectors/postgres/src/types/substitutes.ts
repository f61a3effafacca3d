// The values that Debezium uses where the server sends none: defaults and empty values.
import type { Schema, Value } from "@moldau/connect";
import type { ColumnType } from "./column-type";

const each = (kinds: string[], text: string) => kinds.map((kind) => [kind, text] as const);

/** The text of zero, for the types in which an empty string is not a value. */
const ZEROS = new Map([
  ...each(["int2", "int4", "int8", "float4", "float8", "numeric", "bit", "varbit"], "0"),
  ["bool", "f"],
  ["date", "1970-01-01"],
  ["time", "00:00:00"],
  ["timestamp", "1970-01-01 00:00:00"],
  ["timestamptz", "1970-01-01 00:00:00+00"],
  ["interval", "PT0S"],
]);

/** The types whose schemas have defaults, and the text that stands for the result of a function such as `now()`. */
const FUNCTION_RESULTS = new Map([
  ...ZEROS,
  ...each(["text", "varchar", "bpchar", "xml", "enum"], ""),
  ...each(["json", "jsonb"], "{}"),
  ["uuid", "00000000-0000-0000-0000-000000000000"],
]);

/** The default of a schema, for an expression from `pg_get_expr` (PostgresDefaultValueConverter). */
export function defaultValue(type: ColumnType, expression: string | null): Value | undefined {
  if (expression === null || !FUNCTION_RESULTS.has(type.kind) || type.schema.type === "struct") return undefined;
  // A constant is a quoted literal with a cast, such as 'a'::text, or a bare number or boolean.
  const [, quoted, bare] =
    /^(?:'((?:[^']|'')*)'::[\w ."]+(?:\([\d,]+\))?[\w ]*|(-?[\d.]+|true|false))$/.exec(expression) ?? [];
  const isFunction = /^\(?[\w.]+\(.*\)|^(CURRENT_|LOCALTIME)/s.test(expression);
  const text = quoted?.replaceAll("''", "'") ?? bare ?? (isFunction ? FUNCTION_RESULTS.get(type.kind) : undefined);
  if (text === undefined) return undefined;
  try {
    const value = type.convert(text);
    // The constant can have another type than the column, such as 1.5 for an integer.
    return typeof value === "number" && type.schema.type.startsWith("int") && !Number.isInteger(value)
      ? undefined
      : value;
  } catch {
    // The schema has no default then. Rows contain their own values in any case.
    return undefined;
  }
}

/** The value of a required column in the `before` of a change that contains only the key. */
export function emptyValue(type: ColumnType): Value {
  if (type.kind === "timestamptz") return "1970-01-01T00:00:00Z";
  if (type.kind === "timetz") return "00:00:00Z";
  const zero = type.kind === "money" ? "0" : ZEROS.get(type.kind);
  return zero === undefined ? emptyOf(type.schema) : type.convert(zero);
}

function emptyOf(schema: Schema): Value {
  if (schema.optional) return null;
  if (schema.type === "struct")
    return Object.fromEntries(schema.fields.map(({ name, schema }) => [name, emptyOf(schema)]));
  if (schema.type === "array") return [];
  if (schema.type === "map") return new Map();
  if (schema.type === "bytes") return Buffer.alloc(0);
  return schema.type === "string" ? "" : 0;
}
