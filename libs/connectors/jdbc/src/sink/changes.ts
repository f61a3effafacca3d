// What a record means for its table. A value is a row, or one of Debezium's change events.
import {
  ConfigError,
  DataError,
  fieldOf,
  isLiteral,
  isMap,
  isStruct,
  type Schema,
  Schemas,
  type SinkRecord,
  type Struct,
  type Value,
} from "@moldau/connect";
import { isSuperseded, lacksField, type Placeholder } from "@moldau/connectors-kit";
import type { SinkSettings } from "./config";

export interface FieldValue {
  readonly name: string;
  readonly schema: Schema | undefined;
  readonly value: Value;
}

export interface Change {
  /** The result of `table.name.format`. */
  readonly table: string;
  readonly kind: "write" | "delete" | "truncate";
  readonly keys: readonly FieldValue[];
  readonly others: readonly FieldValue[];
  readonly isEvent?: boolean;
  /** The kind of database that an event comes from. */
  readonly origin?: Value | undefined;
  /** Set if the record lacks values, which the existing row keeps. After `superseded`, another record deletes the row. */
  readonly partial?: "current" | "superseded" | undefined;
  /** A field that is left out only because its value equals the placeholder. No header says whether that value is real. */
  readonly presumedUnavailable?: string | undefined;
}

const COORDINATES = [
  { name: "__connect_topic", schema: Schemas.string() },
  { name: "__connect_partition", schema: Schemas.int32() },
  { name: "__connect_offset", schema: Schemas.int64() },
];

/** A string is the reason why the record changes nothing. @throws DataError */
export function changeOf(
  record: SinkRecord,
  settings: SinkSettings,
  placeholder: Pick<Placeholder, "matches">,
): Change | string {
  const event = isChangeEvent(record) ? (record.value as Struct) : undefined;
  if (event?.op === "m") return "logical decoding messages belong to no table";
  if (event?.op === "t") {
    if (!settings["truncate.enabled"]) return "truncate.enabled is false";
    return { table: tableOf(record, event, settings), kind: "truncate", keys: [], others: [] };
  }
  if (record.value === null || event?.op === "d") {
    if (!settings["delete.enabled"]) {
      if (settings.isDebezium) return "delete.enabled is false";
      throw new DataError(
        "The record is a delete. Set delete.enabled, or drop such records with the Filter transform.",
      );
    }
    if (!event && settings["table.name.format"].includes("${source."))
      return "a tombstone does not name its source table";
    return { table: tableOf(record, event, settings), kind: "delete", keys: keysOf(record, [], settings), others: [] };
  }

  const fields = event
    ? fieldsOf(fieldOf(event, "after"), fieldSchema(record.valueSchema, "after"))
    : fieldsOf(record.value, record.valueSchema);
  if (!fields) throw new DataError("The value has no fields. Check value.converter, or use the HoistField transform.");
  const keys = keysOf(record, fields, settings);
  const selected = fields.filter(
    ({ name }) => !keys.some((key) => key.name === name) && isSelected(name, record.topic, settings),
  );
  const origin = event && (event.source as Struct).connector;
  // Debezium and earlier releases write no headers, but these events never have a placeholder.
  const isComplete = event?.op === "r" || origin === "mysql" || origin === "mariadb";
  const others = selected.filter(
    ({ name, value }) =>
      !lacksField(record, name) && (isComplete || !placeholder.matches(value) || isLiteral(record, name)),
  );
  const partial = others.length === selected.length ? undefined : isSuperseded(record) ? "superseded" : "current";
  return {
    table: tableOf(record, event, settings),
    kind: "write",
    keys,
    others,
    isEvent: event !== undefined,
    origin,
    partial,
    presumedUnavailable:
      partial && selected.find((each) => !others.includes(each) && !lacksField(record, each.name))?.name,
  };
}

function isChangeEvent({ value, valueSchema }: SinkRecord): boolean {
  if (!isStruct(value) || typeof value.op !== "string" || !isStruct(value.source)) return false;
  return valueSchema?.name?.endsWith("Envelope") === true || typeof value.source.connector === "string";
}

function fieldSchema(schema: Schema | undefined, name: string): Schema | undefined {
  return schema?.type === "struct" ? schema.fields.find((field) => field.name === name)?.schema : undefined;
}

function fieldsOf(value: Value, schema: Schema | undefined): FieldValue[] | undefined {
  if (isMap(value)) {
    const values = schema?.type === "map" ? schema.values : undefined;
    if (![...value.keys()].every((name) => typeof name === "string")) return undefined;
    return [...value].map(([name, field]) => ({ name: name as string, schema: values, value: field }));
  }
  if (!isStruct(value)) return undefined;
  if (schema?.type !== "struct")
    return Object.keys(value).map((name) => ({ name, schema: undefined, value: fieldOf(value, name) }));
  return schema.fields.map(({ name, schema }) => ({ name, schema, value: fieldOf(value, name) }));
}

function keysOf(
  record: SinkRecord,
  valueFields: FieldValue[],
  { "pk.mode": mode, "pk.fields": names }: SinkSettings,
): FieldValue[] {
  if (mode === "none") return [];
  if (mode === "kafka") {
    const values = [record.originalTopic, record.partition, record.offset];
    return COORDINATES.map(({ name, schema }, i) => ({ name: names[i] ?? name, schema, value: values[i]! }));
  }
  if (mode === "record_key" && record.key === null)
    throw new DataError("The record has no key, and pk.mode is record_key.");
  const fields = mode === "record_value" ? valueFields : fieldsOf(record.key, record.keySchema);
  if (!fields) {
    if (names.length !== 1)
      throw new ConfigError("The key is not a struct. Name its column in pk.fields.", { key: "pk.fields" });
    return [{ name: names[0]!, schema: record.keySchema, value: record.key }];
  }
  if (fields.length === 0) throw new DataError("The primary key has no fields.");
  return (names.length > 0 ? names : fields.map(({ name }) => name)).map((name) => {
    const field = fields.find((each) => each.name === name);
    if (!field || field.value === null)
      throw new DataError(`The field ${name} of the primary key is ${field ? "null" : "missing"}.`);
    return field;
  });
}

function isSelected(name: string, topic: string, settings: SinkSettings): boolean {
  const { "fields.whitelist": included, "field.exclude.list": excluded } = settings;
  const matches = (entry: string): boolean => entry === name || entry === `${topic}:${name}`;
  const applies = (entry: string): boolean => !entry.includes(":") || entry.startsWith(`${topic}:`);
  return (!included.some(applies) || included.some(matches)) && !excluded.some(matches);
}

function tableOf({ topic }: SinkRecord, event: Struct | undefined, settings: SinkSettings): string {
  return settings["table.name.format"].replace(
    /\$\{(?:topic|source\.(\w+))\}/g,
    (variable, field: string | undefined) => {
      if (field === undefined) return settings.isDebezium ? topic.replaceAll(".", "_") : topic;
      const name = event && fieldOf(event.source as Struct, field);
      if (typeof name !== "string")
        throw new DataError(`The record has no value for ${variable} in table.name.format.`);
      // A value of a record must not choose the schema.
      return name.replaceAll(".", "_");
    },
  );
}
