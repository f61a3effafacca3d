// Lets a query read a topic that no statement has declared. The topic becomes a read-only stream, whose columns are inferred
// from its registered schemas or, without those, from a sample of its JSON records.
import { isUtf8 } from "node:buffer";
import { parseExactly, typeOfSamples } from "@moldau/row-formats";
import { containsType, type FormatName, formatTraits, Types, ValueError } from "@moldau/rows";
import {
  type Column,
  type DataFormat,
  findRelation,
  FORMAT_NAMES,
  formatRelationName,
  isSystemColumn,
  type Name,
  markOnly,
  NO_SPAN,
  type Query,
  type RelationName,
  type Source,
  sourceNamesOf,
  SqlError,
  unknownName,
  type ViewQuery,
  withRelations,
} from "@moldau/sql";
import { exactSource } from "./exact-source";
import { type Ports, type Sample, subjectOf } from "./ports";
import type { Role } from "./row-serde";
import { columnsOfSchema, inUpperCase } from "./schemas";
import type { Session } from "./session";

interface Inferred {
  readonly format: DataFormat;
  readonly columns: readonly Column[];
}

type Lookup = Pick<Session, "catalog" | "ports">;

/** The sources of FROM and of each JOIN. A name that the catalog lacks is a topic, whose case does not matter. */
export async function resolveSources(query: Query, session: Lookup): Promise<Source[]> {
  const sources: Source[] = [];
  for (const name of sourceNamesOf(query))
    sources.push(session.catalog.sources.get(name.text) ?? (await topicNamed(name, session)));
  return sources;
}

/**
 * Returns the distinct sources of a view's query, and the query with their exact names. That text is stored, so that it keeps its
 * meaning whatever is declared later.
 */
export async function resolveView(
  written: ViewQuery,
  session: Lookup,
): Promise<{ query: ViewQuery; sources: Source[] }> {
  const found = new Map<string, Source>();
  for (const name of sourceNamesOf(written))
    found.set(
      formatRelationName(name),
      findRelation(name, session.catalog.sources) ?? (await undeclared(name, session)),
    );
  const query = withRelations(written, (name) => found.get(formatRelationName(name))!.name);
  const sources = [...new Map([...found.values()].map((source) => [source.name, source])).values()];
  return { query, sources: markOnly(query, sources) };
}

/** A name with a schema means a table, so it never reads the change events of one as a stream. */
async function undeclared({ text, path, at }: RelationName, session: Lookup): Promise<Source> {
  if (!path || (path.length === 2 && !text.includes("."))) return topicNamed({ text: path?.[1] ?? text, at }, session);
  const source = await topicNamed({ text: path.join(".").toUpperCase(), at }, session);
  const { topic } = source;
  if (!hasChangeEvents(source)) return source;
  throw new SqlError(
    `The table ${path.join(".")} is not declared. Run CREATE TABLES FROM CAPTURE, or CREATE TABLE with CHANGE_FORMAT. To read its change events, write \`${topic}\`.`,
    at,
  );
}

/** With Connect's JSON schemas, the fields of an event are within `payload`. */
function hasChangeEvents({ columns }: Source): boolean {
  const payload = columns.find(({ name }) => name === "PAYLOAD")?.type;
  const fields = payload?.kind === "STRUCT" ? payload.fields : columns;
  return ["OP", "AFTER"].every((field) => fields.some(({ name }) => name === field));
}

async function topicNamed(name: Name, { catalog, ports }: Lookup): Promise<Source> {
  const topics = await ports.topics.list();
  const matches = topics.includes(name.text)
    ? [name.text]
    : topics.filter((topic) => topic.toUpperCase() === name.text);
  if (matches.length > 1)
    throw new SqlError(`Several topics have this name: ${matches.join(", ")}. Put one in backticks.`, name.at);
  const source = matches[0] === undefined ? undefined : await inferSource(matches[0], ports);
  if (!source) throw unknownName("Stream, table or topic", name, [...catalog.sources.keys(), ...topics]);
  return { ...source, name: name.text };
}

/**
 * Infers a stream from a topic. Returns undefined if the topic does not exist. With `keepsCase`, fields are spelled as in their
 * schemas.
 * @throws SqlError if it has neither a schema nor JSON values
 */
export async function inferSource(
  topic: string,
  ports: Ports,
  { keepsCase = false } = {},
): Promise<Source | undefined> {
  const shape = await ports.topics.describe(topic);
  if (!shape) return undefined;
  const [registeredKey, registeredValue] = [
    await fromRegistry(topic, "key", ports, keepsCase),
    await fromRegistry(topic, "value", ports, keepsCase),
  ];
  const samples = registeredKey && registeredValue ? [] : await ports.topics.sample(topic);
  const value = registeredValue ?? valueOfSamples(topic, samples);
  const key = registeredKey ?? keyOfSamples(samples);
  const values = value.columns.filter(({ name }) => !isSystemColumn(name));
  const isUsable = ({ name, type }: Column) =>
    !isSystemColumn(name) &&
    !containsType(type, ({ kind }) => kind === "MAP") &&
    !values.some((each) => each.name === name);
  const hasKey = key.columns.every(isUsable);
  const source: Source = {
    name: topic.toUpperCase(),
    kind: "STREAM",
    topic,
    ...shape,
    columns: hasKey ? [...key.columns, ...values] : values,
    keyFormat: hasKey ? key.format : { name: "KAFKA" },
    valueFormat: value.format,
    readOnly: true,
    isInferred: true,
    statement: "",
  };
  return exactSource(source, ports);
}

async function fromRegistry(
  topic: string,
  role: Role,
  { registry }: Ports,
  keepsCase: boolean,
): Promise<Inferred | undefined> {
  const schema = await registry?.latest(subjectOf(topic, role));
  if (!schema) return undefined;
  const name: FormatName = FORMAT_NAMES.find(
    (each) => formatTraits[each].schemaType === (schema.schemaType ?? "AVRO"),
  )!;
  const use = { topic, role, format: { name }, registry, at: NO_SPAN };
  const bare = columnsOfSchema(schema, use, true);
  const unwrapped = formatTraits[name].canUnwrap && (role === "key" || bare[0]!.type.kind !== "STRUCT");
  const columns = unwrapped ? bare : columnsOfSchema(schema, use, false);
  return {
    format: { name, unwrapped, schemaId: schema.id },
    columns: keepsCase ? columns : inUpperCase(columns),
  };
}

/** Infers the value columns from JSON samples. A minority of other records is ignored here. */
function valueOfSamples(topic: string, samples: readonly Sample[]): Inferred {
  const values = samples.flatMap(({ value }) => (value ? [Buffer.from(value).toString()] : []));
  const parsed = values.flatMap((text) => {
    try {
      return [parseExactly(text)];
    } catch (error) {
      if (error instanceof ValueError) return [];
      throw error;
    }
  });
  if (parsed.length === 0 || 2 * parsed.length < values.length) {
    const reason = values.length === 0 ? "no records to infer columns from" : "values that are not JSON";
    throw new SqlError(
      `Topic ${topic} has no registered schema, and ${reason}. Declare its columns with CREATE STREAM.`,
    );
  }
  const objects = parsed.filter((json) => json instanceof Map);
  const type = typeOfSamples(2 * objects.length >= parsed.length ? objects : parsed);
  const unwrapped = type.kind !== "STRUCT" || type.fields.length === 0;
  const fields = unwrapped ? [{ name: "ROWVAL", type }] : type.fields;
  return {
    format: { name: "JSON", unwrapped },
    columns: inUpperCase(fields).map((field) => ({ ...field, role: "value" })),
  };
}

function keyOfSamples(samples: readonly Sample[]): Inferred {
  const keys = samples.flatMap(({ key }) => (key ? [key] : []));
  const type = keys.every((key) => isUtf8(key) && !key.includes(0)) ? Types.STRING : Types.BYTES;
  return {
    format: { name: "KAFKA", unwrapped: true },
    columns: keys.length === 0 ? [] : [{ name: "ROWKEY", type, role: "key" }],
  };
}
