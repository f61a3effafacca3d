// A value as a document, and a schema as a mapping. The two must agree on maps and dates.
import { cachedBySchema, fieldOf, isMap, isStruct, LogicalNames, setField } from "@moldau/connect";
import type { Schema, Struct, Value } from "@moldau/connect";
import { DAY_MS } from "@moldau/rows";

export interface DocumentOptions {
  readonly compactsMaps: boolean;
  /** The index has a mapping from the schema, in which a date is milliseconds instead of days. */
  readonly isMapped: boolean;
}

const FIELD_TYPES = {
  int8: "byte",
  int16: "short",
  int32: "integer",
  int64: "long",
  float32: "float",
  float64: "double",
  boolean: "boolean",
  bytes: "binary",
} as const;
const LOGICAL_FIELD_TYPES = new Map<string | undefined, string>([
  [LogicalNames.decimal, "double"],
  [LogicalNames.date, "date"],
  [LogicalNames.time, "date"],
  [LogicalNames.timestamp, "date"],
]);
/** As dynamic mapping does. */
const TEXT = { type: "text", fields: { keyword: { type: "keyword", ignore_above: 256 } } };

/** Whether a value of the schema can be formatted as it is. */
const isPlain = cachedBySchema((schema: Schema): boolean => {
  if (schema.type === "struct") return schema.fields.every((field) => isPlain(field.schema));
  return schema.type === "array" ? isPlain(schema.items) : schema.type !== "map" && schema.name !== LogicalNames.date;
});

/** Returns what `formatJson` prints as the document. */
export function documentOf(value: Value, schema: Schema | undefined, options: DocumentOptions): Value {
  if (value === null || schema === undefined || isPlain(schema)) return value;
  if (schema.type === "array" && Array.isArray(value)) {
    return (value as Value[]).map((item) => documentOf(item, schema.items, options));
  }
  if (schema.type === "struct" && isStruct(value)) {
    const struct: Record<string, Value> = {};
    for (const field of schema.fields) {
      setField(struct, field.name, documentOf(fieldOf(value, field.name), field.schema, options));
    }
    return struct;
  }
  if (schema.type === "map" && (isMap(value) || isStruct(value))) {
    const entries = (isMap(value) ? [...value] : Object.entries(value)).map(([key, item]) => ({
      key: documentOf(key, schema.keys, options),
      value: documentOf(item ?? null, schema.values, options),
    }));
    if (!isCompact(schema.keys, options)) return entries;
    const struct: Record<string, Value> = {};
    for (const entry of entries) setField(struct, String(entry.key), entry.value);
    return struct;
  }
  return options.isMapped && typeof value === "number" ? value * DAY_MS : value;
}

export function mappingOf(schema: Schema, options: DocumentOptions): Struct {
  switch (schema.type) {
    case "struct":
      return { properties: new Map(schema.fields.map((field) => [field.name, mappingOf(field.schema, options)])) };
    case "array":
      return mappingOf(schema.items, options);
    case "map":
      if (isCompact(schema.keys, options)) return { type: "object" };
      return { properties: { key: mappingOf(schema.keys, options), value: mappingOf(schema.values, options) } };
    case "string":
      return TEXT;
    default:
      return { type: LOGICAL_FIELD_TYPES.get(schema.name) ?? FIELD_TYPES[schema.type] };
  }
}

function isCompact(keys: Schema, { compactsMaps }: DocumentOptions): boolean {
  return compactsMaps && keys.type === "string";
}
