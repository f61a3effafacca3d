// CREATE TABLE with CHANGE_FORMAT declares a "captured table": a table whose topic has the change events of a table in a
// database. This file infers its columns, types and key from the registered schemas, or else from the first and last records of
// the topic. A "capture" is a connector that Moldau manages and repairs. It is recognized by its commits topic, and guarantees
// more than other connectors do.
import { commitsTopicsFor } from "@moldau/extensions";
import {
  charLengthOf,
  columnReader,
  type ConnectRow,
  cutsTimes,
  indexOfField,
  logicalTypeIn,
  parseExactly,
  sqlTypeOf,
  textMeaningOf,
  typeOfSamples,
} from "@moldau/row-formats";
import { containsType, type DataType, type Field, Types, ValueError } from "@moldau/rows";
import { printJson } from "@moldau/schema-codecs";
import {
  type Column,
  columnsOf,
  type CreateSource,
  fieldsWithin,
  quoteName,
  type Source,
  SqlError,
  type WithClause,
} from "@moldau/sql";
import { decoderOf, eventTypeOf } from "./change-serde";
import { withAllMicros } from "./exact-source";
import { type Sample, subjectOf } from "./ports";
import { deletesReplacedKey } from "./replaced-keys";
import type { Role } from "./row-serde";
import { inUpperCase } from "./schemas";
import type { Session } from "./session";

const TIME_DIGITS = { MILLISECONDS: 3, MICROSECONDS: 6, NANOSECONDS: 9 } as const;
const STORED_INTERVAL: DataType = { kind: "BIGINT", meaning: "storedInterval" };
const UNUSED_PROPERTIES = /^(?:WINDOW_|WRAP_)|_(?:DELIMITER|SCHEMA_ID|FULL_NAME|REPRESENTATION)$/;

/** Reads CHANGE_FORMAT and TIME_UNIT from the WITH clause. Returns undefined for an ordinary source. */
export function changeFormatOf({ sourceKind, properties }: CreateSource, clause: WithClause): Source["changeFormat"] {
  const name = clause.choice("CHANGE_FORMAT", ["DEBEZIUM", "CONNECT"] as const);
  const unit = clause.choice("TIME_UNIT", ["MILLISECONDS", "MICROSECONDS", "NANOSECONDS"] as const);
  if (name === undefined && unit !== undefined) throw clause.error("TIME_UNIT", "requires CHANGE_FORMAT.");
  if (name !== "DEBEZIUM" && clause.text("CAPTURE"))
    throw clause.error("CAPTURE", "requires CHANGE_FORMAT 'debezium'.");
  if (name === undefined) return undefined;
  if (name === "DEBEZIUM" && sourceKind === "STREAM")
    throw clause.error("CHANGE_FORMAT", "'debezium' applies to a table. For a stream of the events, use 'connect'.");
  const unused = properties.map((each) => each.name.text.toUpperCase()).find((each) => UNUSED_PROPERTIES.test(each));
  if (unused) throw clause.error(unused, "cannot be combined with CHANGE_FORMAT.");
  return { name, timeDigits: unit && TIME_DIGITS[unit] };
}

type Capture = Pick<Source, "kind" | "topic" | "changeFormat">;

interface Fields {
  readonly fields: readonly Field[];
  /** Whether the converter keeps the names of logical types. */
  readonly isTyped: boolean;
  readonly rows: readonly ConnectRow[];
}

/**
 * Returns the columns of a source with a CHANGE_FORMAT. Declared columns replace the inferred ones, but the key is always that
 * of the records. For the topic of a capture, `keySinceMs` is the time of the newest sampled record. An older record with other
 * key columns predates a change of the primary key.
 * @throws SqlError
 */
export async function capturedColumns(
  capture: Capture,
  declared: readonly Column[],
  session: Session,
): Promise<{ columns: Column[]; keySinceMs: number | undefined; database: string | undefined }> {
  const { topic, kind } = capture;
  const { topics } = session.ports;
  const ends = (await topics.describe(topic))
    ? [await topics.sample(topic, "first"), await topics.sample(topic, "last")]
    : [];
  const samples = ends.flat().sort((a, b) => (a.timestampMs ?? 0) - (b.timestampMs ?? 0));
  const [declaredKeys, declaredValues] = [
    columnsOf({ columns: declared }, "key"),
    columnsOf({ columns: declared }, "value"),
  ];
  const key = kind === "TABLE" ? await fieldsOf(capture, "key", samples, session) : undefined;
  const value = await fieldsOf(capture, "value", samples, session);
  if (!value && declaredKeys.length + declaredValues.length === 0)
    throw new SqlError(
      `Topic ${topic} has no rows or schemas yet. Wait for the connector's snapshot, or declare the columns.`,
    );
  const canUseDeclaredKey = samples.length === 0 && declaredKeys.length > 0;
  if (kind === "TABLE" && value && !key && !canUseDeclaredKey)
    throw new SqlError(
      `The records of topic ${topic} have no key. Give the table a primary key, or set the connector's message.key.columns.`,
    );

  const keys = key?.fields ?? declaredKeys;
  const has = (fields: readonly Field[], { name }: Field) => indexOfField(fields, name) >= 0;
  if (
    declaredKeys.length > 0 &&
    (declaredKeys.length !== keys.length || !keys.every((each) => has(declaredKeys, each)))
  )
    throw new SqlError(
      `The key of topic ${topic} is (${namesOf(keys)}). Declare those columns as PRIMARY KEY, or none.`,
    );
  const isOfCapture = await hasCommitsTopic(topic, session);
  const typeOf = (field: Field): DataType => {
    // The schema of a key does not tell such bytes from a `bytea`.
    if (has(keys, field) && field.type.kind === "BYTES" && !logicalTypeIn(field.type)) return Types.BYTES;
    // Dropped digits could give two rows one key, and so could the lengths of intervals.
    if (has(keys, field)) return cutsTimes(field.type, sqlTypeOf(field.type)) ? Types.STRING : sqlTypeOf(field.type);
    // A capture writes intervals as text, which has another order. Other connectors do so only on request.
    return isOfCapture && logicalTypeIn(field.type)?.kind === "interval" ? STORED_INTERVAL : sqlTypeOf(field.type);
  };
  const inferred = (fields: readonly Field[]) =>
    inUpperCase(
      fields.map((field): Column => {
        const own = declared[indexOfField(declared, field.name)];
        if (own) return own;
        if (capture.changeFormat?.name === "DEBEZIUM") warnOfCase(field, value?.rows ?? [], session);
        return {
          name: field.name,
          type: sampledChar(field, value?.rows ?? [], session) ?? typeOf(field),
          role: "value",
        };
      }),
    );
  // Declared value columns are the complete list. Key columns that the list lacks go first, and other declared columns last.
  const listed = declaredValues.length > 0 ? declared : inferred(value?.fields ?? []);
  const all = [...inferred(keys.filter((each) => !has(listed, each))), ...listed];
  const fields = [...(value?.fields ?? []), ...(key?.fields ?? [])];
  const columns = [...all, ...declared.filter((each) => !has(all, each))].map((column): Column => {
    const field = fields[indexOfField(fields, column.name)];
    const { rejectsMicros, timeDigits = 0 } = capture.changeFormat!;
    const isCut = field && cutsTimes(field.type, column.type);
    const needsMicros = rejectsMicros && (timeDigits > 3 || isCut);
    // A name in lower case needs no quotes in PostgreSQL.
    const hasCapitals = field && field.name !== field.name.toLowerCase() && !declared.includes(column);
    const isWatched =
      isOfCapture && rejectsMicros && value?.isTyped && !has(keys, column) && !declared.includes(column);
    return {
      ...column,
      ...(isWatched && field && { eventType: eventTypeOf(field) }),
      ...(needsMicros && { type: withAllMicros(column.type) }),
      ...(hasCapitals && capture.changeFormat!.name === "DEBEZIUM" && { spelling: field.name }),
      ...(has(keys, column) && { role: "key" }),
    };
  });
  if (value) warnOfTypes(columns, { ...value, isTyped: value.isTyped || declaredValues.length > 0 }, session);
  if (value && kind === "TABLE" && !isOfCapture) warnOfLateColumns(topic, value, session);
  const hasOwnKeys = isOfCapture && capture.changeFormat?.name === "DEBEZIUM";
  const keySinceMs = hasOwnKeys ? (samples.at(-1)?.timestampMs ?? 0) : undefined;
  return { columns, keySinceMs, database: await databaseOf(capture, samples, session) };
}

/** Reads `source.db` of the latest change event. */
async function databaseOf(capture: Capture, samples: readonly Sample[], session: Session): Promise<string | undefined> {
  const sample = samples.findLast(({ value }) => value);
  if (capture.changeFormat?.name !== "DEBEZIUM" || !sample) return undefined;
  const fields = [{ name: "source", type: Types.struct([{ name: "db", type: Types.STRING }]) }];
  const decoder = decoderOf({ ...capture, changeFormat: { name: "CONNECT" } }, "value", session.ports.registry, fields);
  try {
    const event = await decoder.decode(sample.value!, { isKey: false, headers: sample.headers });
    const [source] = columnReader(fields)(event) ?? [];
    return (source as readonly (string | null)[] | null | undefined)?.[0] ?? undefined;
  } catch (error) {
    if (error instanceof ValueError) return undefined;
    throw error;
  }
}

async function hasCommitsTopic(topic: string, { ports }: Session): Promise<boolean> {
  for (const each of commitsTopicsFor(topic)) if (await ports.topics.describe(each).catch(() => undefined)) return true;
  return false;
}

/**
 * Warns of columns that older records lack. A database emits no events when it fills a new column with its default, so those
 * rows stay NULL in the topic. A capture needs no warning, because it rewrites the rows itself.
 */
function warnOfLateColumns(topic: string, { fields, rows }: Fields, { warn }: Session): void {
  const late = fields.filter(({ name }) =>
    rows.some(({ type, row }) => row && type && indexOfField(type.fields, name) < 0),
  );
  if (late.length === 0) return;
  warn?.(
    `Older records of topic ${topic} lack ${namesOf(late)}, so their rows have NULL there, even if the database has given them a default. ` +
      "To keep the topic equal to its table, run: moldau capture adopt CONNECTOR",
  );
}

const namesOf = (fields: readonly Field[]) => fields.map(({ name }) => quoteName(name.toUpperCase())).join(", ");

/** The sampled values of a field whose events do not name its type in the database. */
function textsOfUnknownType(field: Field, rows: readonly ConnectRow[]): string[] {
  if (field.type.kind !== "STRING" || charLengthOf(field.type) !== undefined || textMeaningOf(field.type)) return [];
  return rows
    .map(({ type, row }) => (type ? row?.[indexOfField(type.fields, field.name)] : row?.[field.name]))
    .filter((value) => typeof value === "string");
}

/** By default, events do not tell `citext` from `text`. */
function warnOfCase(field: Field, rows: readonly ConnectRow[], { warn }: Session): void {
  const texts = new Set(textsOfUnknownType(field, rows));
  if (new Set([...texts].map((text) => text.toLowerCase())).size === texts.size) return;
  warn?.(
    `${namesOf([field])} has values that differ only in case, and is read as text. If it is a citext, declare it as CITEXT, or set the connector's column.propagate.source.type.`,
  );
}

/** By default, events do not tell `char(n)` from `text`. Values of one length, some of which end with spaces, are its padding. */
function sampledChar(field: Field, rows: readonly ConnectRow[], { warn }: Session): DataType | undefined {
  const texts = textsOfUnknownType(field, rows);
  const paddedTo = Array.from(texts.find((text) => text.endsWith(" ")) ?? "").length;
  if (paddedTo === 0 || texts.some((text) => Array.from(text).length !== paddedTo)) return undefined;
  warn?.(
    `${namesOf([field])} is read as CHAR(${paddedTo}), because its sampled values are padded to that length. If its trailing spaces count, declare it as STRING.`,
  );
  return { kind: "STRING", paddedTo };
}

function warnOfTypes(columns: readonly Column[], { fields, isTyped }: Fields, { warn }: Session): void {
  const typeOf = ({ name }: Column) => fields[indexOfField(fields, name)]?.type;
  const absent = columns.filter((column) => column.role === "value" && !typeOf(column));
  if (absent.length > 0)
    warn?.(`No field of the rows matches ${namesOf(absent)}, which will be NULL. The fields are ${namesOf(fields)}.`);
  const cut = columns.filter((column) => cutsTimes(typeOf(column) ?? column.type, column.type));
  if (cut.length > 0)
    warn?.(
      `The types of ${namesOf(cut)} drop digits of their times. TIME(6) and TIMESTAMP(6) keep microseconds, and STRING keeps all digits.`,
    );
  if (isTyped) return;
  warn?.(
    "The records do not name the database's types, so dates and times are numbers, and decimals can be Base64 text. " +
      "Declare the columns, or set the converter's schemas.enable (JSON) or exact.schemas (Protobuf) to true.",
  );
}

/** Returns the fields of the subject's latest schema or, without one, the fields of the sampled records. */
async function fieldsOf(
  capture: Capture,
  role: Role,
  samples: readonly Sample[],
  { ports: { registry } }: Session,
): Promise<Fields | undefined> {
  const decoder = decoderOf(capture, role, registry);
  const rows: ConnectRow[] = [];
  let failure: ValueError | undefined;
  const attempt = async (decode: () => ConnectRow | Promise<ConnectRow>) => {
    try {
      rows.push(await decode());
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      failure = error;
    }
  };
  for (const { [role]: bytes, headers } of samples)
    if (bytes) await attempt(() => decoder.decode(bytes, { isKey: role === "key", headers }));
  const isJson = samples.findLast((sample) => sample[role])?.[role]![0] === "{".charCodeAt(0);
  const latest = isJson ? undefined : await registry?.latest(subjectOf(capture.topic, role));
  if (latest) await attempt(() => ({ type: decoder.typeOf(latest), row: null }));
  const [sampled, registered] = [rows.at(-2)?.type, rows.at(-1)?.type];
  // A key that has been changed back has an earlier version in the registry.
  const isReverted =
    role === "key" &&
    latest &&
    sampled &&
    namesOf(sampled.fields) !== namesOf(registered?.fields ?? []) &&
    !deletesReplacedKey(samples.at(-1)!);
  const type = isReverted ? sampled : registered;
  if (type) {
    const hasNames = containsType(type, (each) => each.kind !== "STRUCT" && logicalTypeIn(each) !== undefined);
    return {
      fields: type.fields,
      rows,
      isTyped: hasNames || latest?.schemaType !== "PROTOBUF" || latest.schema.includes("connect.name"),
    };
  }
  const objects = rows.flatMap(({ type, row }) => (type || !row ? [] : [parseExactly(printJson(row))]));
  if (objects.length > 0) return { fields: fieldsWithin(typeOfSamples(objects)), rows, isTyped: false };
  if (failure) throw new SqlError(`A ${role} of topic ${capture.topic} cannot be read: ${failure.message}.`);
  return undefined;
}

/**
 * Orders the columns of a replaced table: existing columns keep their positions, and new ones follow. A column that the database
 * has dropped stays, and is NULL.
 */
export function afterColumnsOf(old: Source, columns: readonly Column[]): Column[] {
  const kept = old.columns.map((column) => {
    const next = columns.find(({ name }) => name === column.name) ?? column;
    // A `numeric` without a scale has grown with its values.
    const isUnscaled = [column, next].every(({ type }) => type.kind === "DECIMAL" && type.hasVariableScale);
    return isUnscaled ? { ...next, type: column.type } : next;
  });
  return [...kept, ...columns.filter(({ name }) => !kept.some((column) => column.name === name))];
}
