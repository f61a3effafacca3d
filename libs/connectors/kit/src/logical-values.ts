// Replaces the values of logical types, wherever they are nested, with the form that a target understands.
import { BoundedMap } from "@moldau/base";
import { cachedBySchema, DataError, fieldOf, isMap, isStruct, Schemas, setField } from "@moldau/connect";
import type { ConfigOf, Log, Schema, SinkRecord, Value } from "@moldau/connect";
import { logicalText, type LogicalType, logicalTypeOf, ValueError } from "@moldau/rows";

export interface Conversion {
  readonly schema: Schema;
  convert(this: void, value: Value): Value;
}

/** Returns undefined to keep the field as it is. The conversion never receives null, and may throw a `ValueError`. */
export type TypeRule = (type: LogicalType, schema: Schema) => Conversion | undefined;

/** A conversion of whole records. Its `convert` throws a `DataError` that names the field. */
export interface RecordConversion extends Conversion {
  /** The paths of the fields that change. */
  readonly fields: readonly string[];
}

const WARNINGS_MAX = 1000;
const NAMED_FIELDS_MAX = 5;

/** Turns a `ValueError` into a `DataError` that names the field. */
export function inField<T>(path: string, work: () => T): T {
  try {
    return work();
  } catch (cause) {
    if (!(cause instanceof ValueError)) throw cause;
    throw new DataError(`The ${path ? `field ${path}` : "value"} cannot be stored: ${cause.message}.`, { cause });
  }
}

/**
 * Returns a function that compiles and caches the conversion of a schema. `rule` is applied to each logical type in it, and
 * parts without a converted field are passed through.
 */
export function conversionsBy(rule: TypeRule): (schema: Schema) => RecordConversion {
  return cachedBySchema((root: Schema) => {
    const fields: string[] = [];
    const compile = (schema: Schema, path: string): Conversion => {
      const countBefore = fields.length;
      const type = inField(path, () => logicalTypeOf(schema));
      const ofLogicalType = type && rule(type, schema);
      if (ofLogicalType) fields.push(path || "value");
      const conversion =
        ofLogicalType ?? ofContainer(schema, (inner, name) => compile(inner, [path, name].filter(Boolean).join(".")));
      if (!conversion || fields.length === countBefore) return { schema, convert: (value) => value };
      const convert = (given: Value): Value => {
        const value = given ?? (schema.optional ? null : (schema.defaultValue ?? null));
        return value === null ? null : inField(path, () => conversion.convert(value));
      };
      const { optional, doc } = schema;
      return { schema: { ...conversion.schema, optional, doc, defaultValue: defaultOf(schema, convert) }, convert };
    };
    return { fields, ...compile(root, "") };
  });
}

/** A default that the target cannot hold must not reject the records that do not use it. */
function defaultOf({ defaultValue = null }: Schema, convert: Conversion["convert"]): Value | undefined {
  try {
    return defaultValue === null ? undefined : convert(defaultValue);
  } catch {
    return undefined;
  }
}

/** A value of another type passes unchanged, for the format to reject. */
function ofContainer(schema: Schema, compile: (inner: Schema, name?: string) => Conversion): Conversion | undefined {
  if (schema.type === "array") {
    const items = compile(schema.items);
    return {
      schema: { ...schema, items: items.schema },
      convert: (value) => (Array.isArray(value) ? (value as Value[]).map(items.convert) : value),
    };
  }
  if (schema.type === "map") {
    const [keys, values] = [compile(schema.keys), compile(schema.values)];
    return {
      schema: { ...schema, keys: keys.schema, values: values.schema },
      convert(map) {
        if (!isMap(map) && !isStruct(map)) return map;
        const entries = isMap(map) ? [...map] : Object.entries(map);
        return new Map(entries.map(([key, value]) => [keys.convert(key), values.convert(value ?? null)]));
      },
    };
  }
  if (schema.type !== "struct") return undefined;
  const fields = schema.fields.map(({ name, schema }) => ({ name, ...compile(schema, name) }));
  return {
    schema: { ...schema, fields: fields.map(({ name, schema }) => ({ name, schema })) },
    convert(value) {
      if (!isStruct(value)) return value;
      const struct: Record<string, Value> = {};
      for (const { name, convert } of fields) setField(struct, name, convert(fieldOf(value, name)));
      return struct;
    },
  };
}

/** The rule for `formatJson`, whose readers have no schema: times become ISO 8601, and decimals become numbers. */
export const jsonRule: TypeRule = (type, schema) => {
  if (schema.type === "string" || type.kind === "duration") return undefined;
  if (type.kind !== "decimal") return { schema: Schemas.string(), convert: (value) => logicalText(type, value) };
  return type.scale === undefined ? { schema: Schemas.bytes(), convert: type.read } : undefined;
};

/** Returns a function that warns once for each topic that these fields are not converted. */
export function unconvertedWarner(log: Log, remedy: string): (topic: string, fields: readonly string[]) => void {
  const warned = new BoundedMap<string, true>(WARNINGS_MAX);
  return (topic, fields) => {
    if (fields.length === 0 || warned.has(topic)) return;
    warned.set(topic, true);
    const names = fields.slice(0, NAMED_FIELDS_MAX).join(", ") + (fields.length > NAMED_FIELDS_MAX ? ", …" : "");
    log.warn(`These fields of ${topic} are written without their logical types: ${names}. ${remedy}`);
  };
}

export const logicalTypesKey = {
  "logical.types": {
    type: "string",
    values: ["convert", "keep"],
    documentation:
      "Whether dates, times and decimals get [the target's types](types.md) (`convert`), or stay encoded as in the topic (`keep`). Without this key, they are converted, except in an Avro or Parquet folder that began without.",
  },
} as const;

/**
 * Returns a function that converts a record's logical types, for a sink that writes values with `formatJson`. That function
 * throws a `DataError`.
 */
export function withJsonTypes(config: ConfigOf<typeof logicalTypesKey>): (record: SinkRecord) => SinkRecord {
  const conversionOf = conversionsBy(jsonRule);
  return (record) => {
    if (config["logical.types"] === "keep" || record.valueSchema === undefined || record.value === null) return record;
    const { schema, convert } = conversionOf(record.valueSchema);
    return { ...record, valueSchema: schema, value: convert(record.value) };
  };
}
