/**
 * Translates a sink record into a `Change`: a write, delete or truncation of a table. The record's value is a plain row, or a
 * Debezium change event. An event of PostgreSQL may have a placeholder instead of a large value that the update did not
 * change. Such a field is left out, so the existing row keeps its value.
 */
import { BoundedMap } from "@moldau/base";
import {
  ConfigError,
  DataError,
  fieldOf,
  formatJson,
  isLiteral,
  isMap,
  isStruct,
  type PartitionOffset,
  type Schema,
  Schemas,
  type SinkRecord,
  type Struct,
  type TopicPartition,
  type Value,
} from "@moldau/connect";
import {
  announcedCascades,
  type ForeignKey,
  generatedFieldsOf,
  isSuperseded,
  lacksField,
  type Placeholder,
  tombstoneOrigin,
} from "@moldau/connectors-kit";
import { REPLACED_KEY_HEADER } from "@moldau/extensions";
import { KEEPS_SCALE } from "@moldau/rows";
import type { SinkSettings } from "./config";

export interface FieldValue {
  readonly name: string;
  readonly schema: Schema | undefined;
  readonly value: Value;
  /** The value to insert into a new row. It is set if the record's key lacks the trailing zeros of its decimal. */
  readonly exact?: Value;
}

export interface Change {
  /** The result of `table.name.format`. */
  readonly table: string;
  readonly kind: "write" | "delete" | "truncate";
  readonly keys: readonly FieldValue[];
  readonly others: readonly FieldValue[];
  /** The position of its record. */
  readonly position: PartitionOffset;
  readonly event: Struct | undefined;
  /** The `source` of its event, or what a capture's tombstone has of it. */
  readonly source?: Struct | undefined;
  readonly valueSchema: Schema | undefined;
  /** The foreign keys whose actions the event has set off, if the source names them. */
  readonly cascades: readonly ForeignKey[] | undefined;
  /** The new key of a delete event that is part of a change of the key. */
  readonly newKey?: readonly FieldValue[] | undefined;
  /** Set for the deletes with which a capture removes all rows of a former key, before it writes them with the present one. */
  readonly hasFormerKey?: boolean | undefined;
  /** Set if the record lacks values, which the existing row keeps. `superseded` means that a later record deletes the row. */
  readonly partial?: "current" | "superseded" | undefined;
  /** A field that is left out only because its value equals the placeholder. No header says whether that value is real. */
  readonly presumedUnavailable?: string | undefined;
}

/** The key columns of pk.mode=kafka. */
const COORDINATES = [
  { name: "__connect_topic", schema: Schemas.string() },
  { name: "__connect_partition", schema: Schemas.int32() },
  { name: "__connect_offset", schema: Schemas.int64() },
];

export const partitionOf = ({ topic, partition }: TopicPartition): string => `${partition} ${topic}`;
export const rowIdOf = ({ table, keys }: Change): string => formatJson([table, ...keys.map(({ value }) => value)]);

export function isFromMysql({ event }: Pick<Change, "event">): boolean {
  const connector = event && (event.source as Struct).connector;
  return connector === "mysql" || connector === "mariadb";
}

/** The qualified name of the source's table. */
export function sourceTableOf({ source }: Change): string | undefined {
  return source && `${(source.schema ?? source.db) as string}.${source.table as string}`;
}

export function rowBefore({ event, valueSchema, keys }: Change): readonly FieldValue[] {
  return fieldsOf(event?.before ?? null, fieldSchema(valueSchema, "before")) ?? keys;
}

/** The fields that the source has computed from the others. A copy can do without them. */
export function generatedFields({ valueSchema }: Change): string[] {
  return generatedFieldsOf(fieldSchema(valueSchema, "after"));
}

/** All fields of the change. The schema of a key lacks the parameters that the same column has in the event's row. */
export function fieldsWithParameters({ keys, others, valueSchema }: Change): FieldValue[] {
  const row = fieldSchema(valueSchema, "after");
  return [...keys.map((key) => ({ ...key, schema: fieldSchema(row, key.name) ?? key.schema })), ...others];
}

/**
 * Returns a write without values that has the table definition of a delete event. It has no key if the delete has a former key.
 */
export function exampleOfDelete(change: Change): Change {
  const row = fieldSchema(change.valueSchema, "after");
  const keys = change.hasFormerKey ? [] : change.keys;
  const fields = row?.type === "struct" ? row.fields.filter(({ name }) => !hasField(keys, name)) : [];
  return { ...change, kind: "write", keys, others: fields.map(({ name, schema }) => ({ name, schema, value: null })) };
}

/**
 * Returns the change that the record asks for, or undefined if it changes no table.
 * @throws DataError
 */
export function changeOf(
  record: SinkRecord,
  settings: SinkSettings,
  placeholder: Pick<Placeholder, "matches">,
): Change | undefined {
  const event = isChangeEvent(record) ? (record.value as Struct) : undefined;
  // A logical decoding message belongs to no table.
  if (event?.op === "m") return undefined;
  if (event?.op === "t") {
    if (settings["truncate.enabled"] === false) return undefined;
    if (!settings["truncate.enabled"])
      throw new DataError(
        "The record is a truncation. Set truncate.enabled=true to delete all rows, or truncate.enabled=false to keep them.",
      );
    return { kind: "truncate", keys: [], others: [], ...originOf(record, event, settings) };
  }
  if (record.value === null || event?.op === "d") {
    if (!settings["delete.enabled"]) {
      if (settings.isDebezium && settings["delete.enabled"] === false) return undefined;
      const keeping = settings.isDebezium ? "set delete.enabled=false" : "drop such records with the Filter transform";
      throw new DataError(
        `The record is a delete. Set delete.enabled=true and pk.mode=record_key. To keep the row, ${keeping}.`,
      );
    }
    // Only a capture's tombstone names its source table. Otherwise, the delete event before it does.
    const source =
      event || !settings["table.name.format"].includes("${source.") ? undefined : (tombstoneOrigin(record) ?? null);
    // Null means that the table's name needs a source, and the tombstone has none.
    if (source === null) return undefined;
    const header = record.headers?.find(({ key }) => key === "__debezium.newkey");
    const newKey = header && (fieldsOf(header.value, record.keySchema) ?? []);
    return {
      kind: "delete",
      keys: keysOf(record, [], settings),
      others: [],
      newKey,
      hasFormerKey: record.headers?.some(({ key }) => key === REPLACED_KEY_HEADER),
      ...originOf(record, event, settings, source),
    };
  }
  const fields = event
    ? fieldsOf(fieldOf(event, "after"), fieldSchema(record.valueSchema, "after"))
    : fieldsOf(record.value, record.valueSchema);
  if (!fields) throw new DataError("The value has no fields. Check value.converter, or use the HoistField transform.");
  const keys = keysOf(record, fields, settings);
  const selectsAll = settings["fields.whitelist"].length + settings["field.exclude.list"].length === 0;
  if (!selectsAll) requireExcluded(record.topic, { fields, keys }, settings);
  const selected = fields.filter(
    ({ name }) => !hasField(keys, name) && (selectsAll || isSelected(name, record.topic, settings)),
  );
  // An event may lack these headers, as those of Debezium do, but snapshot rows and MySQL events never have a placeholder.
  const isComplete = event?.op === "r" || isFromMysql({ event });
  const others =
    isComplete && !record.headers?.length
      ? selected
      : selected.filter(({ name, value }) => {
          if (lacksField(record, name)) return false;
          // A header marks a real value that happens to equal the placeholder.
          return isComplete || !placeholder.matches(value) || isLiteral(record, name);
        });
  const age = isSuperseded(record) ? "superseded" : "current";
  const partial = others.length === selected.length ? undefined : age;
  const { table, position, source, valueSchema, cascades } = originOf(record, event, settings);
  const presumedUnavailable =
    partial && selected.find((each) => !others.includes(each) && !lacksField(record, each.name))?.name;
  return {
    kind: "write",
    keys,
    others,
    partial,
    presumedUnavailable,
    table,
    position,
    event,
    source,
    valueSchema,
    cascades,
  };
}

function hasField(fields: readonly FieldValue[], name: string): boolean {
  for (const field of fields) if (field.name === name) return true;
  return false;
}

/** Returns the members of a `Change` that all kinds have: its table, and where it comes from. */
function originOf(record: SinkRecord, event: Struct | undefined, settings: SinkSettings, source?: Struct) {
  const { originalTopic: topic, partition, offset, valueSchema } = record;
  // The header names other tables, so it counts only if the user has chosen to rely on the source.
  const announced = event && settings["constraint.handling.mode"] === "source" ? announcedCascades(record) : undefined;
  const cascades = announced?.map((key) => {
    const source = event!.source as Struct;
    // The topic of another table has that table's name in the same place.
    const prefix = record.topic.slice(0, Math.max(0, record.topic.lastIndexOf(source.table as string)));
    const copyOf = (table: string) => tableOf({ topic: prefix + table }, { source: { ...source, table } }, settings);
    return { ...key, table: copyOf(key.table), parent: copyOf(key.parent), isOwn: key.table === key.parent };
  });
  return {
    table: tableOf(record, source ? { source } : event, settings),
    position: { topic, partition, offset },
    event,
    source: source ?? (event?.source as Struct | undefined),
    valueSchema,
    // With a fixed table.name.format, the copies of other tables are unknown.
    cascades: cascades?.every(({ table, parent, isOwn }) => isOwn || table !== parent) ? cascades : undefined,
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
    // Equal numbers must be one key in Kafka, so only the row has the scale.
    const exact = valueFields.find((each) => each.name === name && each.schema?.parameters?.[KEEPS_SCALE]);
    return exact?.value ? { ...field, exact: exact.value } : field;
  });
}

/** An exclusion that matches nothing would let a misspelled or renamed field through. */
function requireExcluded(
  topic: string,
  { fields, keys }: Record<"fields" | "keys", readonly FieldValue[]>,
  settings: SinkSettings,
): void {
  const key = "field.exclude.list";
  for (const entry of settings[key]) {
    if (entry.includes(":") && !entry.startsWith(`${topic}:`)) continue;
    const name = entry.slice(entry.indexOf(":") + 1);
    if (hasField(keys, name))
      throw new ConfigError(`${key} cannot hide ${name}, which is in the primary key. Change pk.fields.`, { key });
    if (hasField(fields, name)) continue;
    const remedy = "Correct or remove the entry. If only some topics have the field, name them as TOPIC:FIELD.";
    throw new ConfigError(`${key} has ${name}, but a row of ${topic} has no such field. ${remedy}`, { key });
  }
}

function isSelected(name: string, topic: string, settings: SinkSettings): boolean {
  const { "fields.whitelist": included, "field.exclude.list": excluded } = settings;
  const matches = (entry: string): boolean => entry === name || entry === `${topic}:${name}`;
  const applies = (entry: string): boolean => !entry.includes(":") || entry.startsWith(`${topic}:`);
  return (!included.some(applies) || included.some(matches)) && !excluded.some(matches);
}

/** A function for each variable of a `table.name.format`, and for each text between them. */
const formats = new BoundedMap<string, readonly NamePart[]>(100);

let lastName = "";

type NamePart = (topic: string, event: Struct | undefined, settings: SinkSettings) => string;

function namePartOf(text: string): NamePart {
  if (text === "${topic}") return (topic, _event, { isDebezium }) => (isDebezium ? topic.replaceAll(".", "_") : topic);
  const field = /^\$\{source\.(\w+)\}$/.exec(text)?.[1];
  if (field === undefined) return () => text;
  return (_topic, event) => {
    const name = event && fieldOf(event.source as Struct, field);
    if (typeof name !== "string") throw new DataError(`The record has no value for ${text} in table.name.format.`);
    // A value of a record must not choose the schema.
    return name.includes(".") ? name.replaceAll(".", "_") : name;
  };
}

function tableOf({ topic }: Pick<SinkRecord, "topic">, event: Struct | undefined, settings: SinkSettings): string {
  const format = settings["table.name.format"];
  let parts = formats.get(format);
  if (!parts) {
    parts = format.split(/(\$\{(?:topic|source\.\w+)\})/).map(namePartOf);
    formats.set(format, parts);
  }
  let name = "";
  for (const part of parts) name += part(topic, event, settings);
  // Reuse the previous string if it is equal. The sink compares and looks up the name many times, and identical strings are
  // fastest.
  if (name !== lastName) lastName = name;
  return lastName;
}
