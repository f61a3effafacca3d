// Normalizes Avro schemas, so that equivalent schemas print as the same text. `extra` holds the attributes that Avro's schema
// syntax does not reserve, such as `logicalType`.
import { compareText } from "@moldau/base";
import {
  Budget,
  isArray,
  isObject,
  type Json,
  JsonNumber,
  type JsonObject,
  printDouble,
  withSortedKeys,
} from "@moldau/schema-language";
import { type AvroSchema, type Field, fullName, isNamed, type NamedSchema } from "./schema";

/** Returns a copy of the schema with attributes and aliases sorted, and defaults written as their types have them. */
export function normalized(root: AvroSchema): AvroSchema {
  const budget = new Budget("normalising the schema");
  const copies = new Map<NamedSchema, NamedSchema>();
  const copyField = (field: Field): Field => ({
    ...field,
    schema: copy(field.schema),
    aliases: field.aliases.toSorted(),
    default: field.default === undefined ? undefined : withSortedKeys(typed(field.schema, field.default, budget)),
    extra: withSortedKeys(field.extra),
  });
  const copyNamed = (schema: NamedSchema): NamedSchema => {
    const aliases = schema.aliases.toSorted((a, b) => compareText(fullName(a), fullName(b)));
    const result = { ...schema, doc: schema.doc || undefined, aliases, extra: attributesOf(schema) };
    copies.set(schema, result);
    if ("fields" in schema) Object.assign(result, { type: "record", fields: schema.fields.map(copyField) });
    return result;
  };
  const copy = (schema: AvroSchema): AvroSchema =>
    budget.inside(() => {
      if (schema.type === "union") return { type: "union", branches: schema.branches.map(copy) };
      if (isNamed(schema)) return copies.get(schema) ?? copyNamed(schema);
      const extra = attributesOf(schema);
      if (schema.type === "array") return { type: "array", items: copy(schema.items), extra };
      if (schema.type === "map") return { type: "map", values: copy(schema.values), extra };
      return { type: schema.type, extra };
    });
  return copy(root);
}

/** The logical types that each type can have. Source: LogicalTypes.java. */
const logicalTypes: Partial<Record<AvroSchema["type"], RegExp>> = {
  int: /^(date|time-millis)$/,
  long: /^(time-micros|(local-)?timestamp-(millis|micros|nanos))$/,
  string: /^uuid$/,
  bytes: /^(big-)?decimal$/,
  fixed: /^(decimal|duration|uuid)$/,
};

/** Returns a schema's attributes in their normal order, in which the attributes of a logical type come first. */
function attributesOf({ type, extra }: Exclude<AvroSchema, { type: "union" }>): JsonObject {
  const sorted = withSortedKeys(extra);
  const logicalType = extra.get("logicalType");
  if (typeof logicalType !== "string" || !logicalTypes[type]?.test(logicalType)) return sorted;
  const isFirst = ([key, value]: [string, Json]) => {
    const isParameter = key === "precision" || key === "scale";
    return logicalType === "decimal" && isParameter && value instanceof JsonNumber && value.text !== "0";
  };
  // A map keeps the position at which a key first occurs.
  return new Map([["logicalType", logicalType], ...[...sorted].filter(isFirst), ...sorted]);
}

/** Writes a default in the notation of its type. For example, `1` becomes `1.0` for a double. */
function typed(schema: AvroSchema | undefined, value: Json, budget: Budget): Json {
  if (schema === undefined) return value;
  if (schema.type === "union") return typed(schema.branches[0], value, budget);
  if (value instanceof JsonNumber && (schema.type === "double" || schema.type === "float")) {
    const number = Number(value.text);
    return Number.isFinite(number) ? new JsonNumber(printDouble(number), false) : value;
  }
  if (schema.type === "array" && isArray(value)) return value.map((each) => typed(schema.items, each, budget));
  if (!isObject(value)) return value;
  const fields = new Map("fields" in schema ? schema.fields.map((field) => [field.name, field.schema]) : []);
  budget.spend(fields.size);
  const typeOf = (key: string) => (schema.type === "map" ? schema.values : fields.get(key));
  return new Map([...value].map(([key, each]) => [key, typed(typeOf(key), each, budget)]));
}
