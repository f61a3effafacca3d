// Transforms that add fields, or replace their values.
import {
  cachedBySchema,
  ConfigError,
  type ConnectRecord,
  DataError,
  Decimal,
  isDecimal,
  isMap,
  type Schema,
  Schemas,
  type SinkRecord,
  type Value,
} from "@moldau/connect";
import {
  entriesOf,
  fieldReader,
  nullKeys,
  onKeyOrValue,
  requireStructSchema,
  structOf,
  withFields,
} from "../key-or-value";
import { castValue } from "./cast";
import { fieldRequirement, optionalFieldsKey } from "./hidden-fields";

const fieldFor = (what: string) =>
  ({ type: "string", documentation: `The field for ${what}. With the suffix \`!\`, it is not optional.` }) as const;

export const insertField = onKeyOrValue({
  name: "InsertField",
  documentation: "Adds fields with the record's position or timestamp, or with a constant.",
  config: {
    "topic.field": fieldFor("the topic"),
    "partition.field": fieldFor("the partition"),
    "offset.field": fieldFor("the offset, in a sink"),
    "timestamp.field": fieldFor("the timestamp"),
    "static.field": fieldFor("the constant"),
    "static.value": { type: "string", documentation: "The constant." },
    ...nullKeys,
  },
  create(config) {
    if (config["static.field"] !== undefined && config["static.value"] === undefined) {
      throw new ConfigError("static.field needs static.value.", { key: "static.value" });
    }
    const insertion = (
      spec: string | undefined,
      type: typeof Schemas.string,
      read: (record: ConnectRecord) => Value | undefined,
    ) => (spec ? [{ name: spec.replace(/[!?]$/, ""), schema: type({ optional: !spec.endsWith("!") }), read }] : []);
    const insertions = [
      ...insertion(config["topic.field"], Schemas.string, (record) => record.topic),
      ...insertion(config["partition.field"], Schemas.int32, (record) => record.partition),
      ...insertion(config["offset.field"], Schemas.int64, offsetOf),
      ...insertion(config["timestamp.field"], Schemas.timestamp, (record) => record.timestampMs),
      ...insertion(config["static.field"], Schemas.string, () => config["static.value"]),
    ];
    if (insertions.length === 0) throw new ConfigError("InsertField needs at least one key that ends with .field.");
    const read = fieldReader(config);
    const added = insertions.map(({ name, schema }) => ({ name, schema }));
    const schemaOf = cachedBySchema((schema) =>
      withFields({ ...schema, optional: false }, [...requireStructSchema(schema, "InsertField").fields, ...added]),
    );
    return (datum, record) => {
      if (datum.value === null) return datum;
      const entries = entriesOf(datum, read, "InsertField");
      for (const each of insertions) {
        const value = each.read(record);
        if (value !== undefined) entries.push([each.name, value]);
      }
      return { schema: datum.schema && schemaOf(datum.schema), value: structOf(entries) };
    };
  },
});

function offsetOf(record: ConnectRecord): number {
  const { offset } = record as Partial<SinkRecord>;
  if (offset === undefined) throw new DataError("offset.field works only in a sink connector.");
  return offset;
}

export const maskField = onKeyOrValue({
  name: "MaskField",
  documentation: "Replaces fields with the empty value of their type, or with a constant.",
  config: {
    fields: { type: "list", required: true, documentation: "The fields to mask." },
    replacement: { type: "string", documentation: "The constant, for strings and numbers." },
    ...optionalFieldsKey,
    ...nullKeys,
  },
  hidesData: true,
  create(config) {
    const requireMasked = fieldRequirement("fields", config.fields, config);
    const read = fieldReader(config);
    return (datum) => {
      if (datum.value === null) return datum;
      const fields = datum.schema?.type === "struct" ? datum.schema.fields : [];
      const given = entriesOf(datum, read, "MaskField");
      requireMasked(given, datum.schema);
      const entries = given.map(([name, value], index) => {
        const isMasked = value !== null && config.fields.includes(name);
        return [name, isMasked ? masked(value, fields[index]?.schema, config.replacement) : value] as const;
      });
      return { schema: datum.schema, value: structOf(entries) };
    };
  },
});

function masked(value: NonNullable<Value>, schema: Schema | undefined, replacement: string | undefined): Value {
  if (typeof value === "string") return replacement ?? "";
  if (isDecimal(value)) return Decimal.parse(replacement ?? "0").withScale(value.scale);
  if (typeof value === "number" || typeof value === "bigint") {
    const type = schema?.type ?? (typeof value === "bigint" || Number.isInteger(value) ? "int64" : "float64");
    return castValue(replacement ?? "0", undefined, type as "int64");
  }
  if (replacement !== undefined) throw new DataError("MaskField's replacement applies only to strings and numbers.");
  if (typeof value === "boolean") return false;
  if (Array.isArray(value)) return [];
  if (ArrayBuffer.isView(value)) return new Uint8Array();
  if (isMap(value)) return new Map();
  if (schema) throw new DataError("MaskField cannot mask a struct. Remove it with ReplaceField.");
  return {};
}
