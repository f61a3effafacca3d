// Lets a query read a topic that no statement has declared. The topic becomes a read-only stream, whose columns are inferred
// from its registered schemas or, without those, from a sample of its JSON records.
import { isUtf8 } from "node:buffer";
import { parseExactly, typeOfSamples } from "@moldau/row-formats";
import { containsType, type FormatName, formatTraits, Types, ValueError } from "@moldau/rows";
import {
  type Column,
  type DataFormat,
  FORMAT_NAMES,
  isSystemColumn,
  type Name,
  NO_SPAN,
  type Query,
  type Source,
  sourceNamesOf,
  SqlError,
  unknownName,
  type ViewQuery,
} from "@moldau/sql";
import { type Ports, type Sample, subjectOf } from "./ports";
import type { Role } from "./row-serde";
import { columnsOfSchema, inUpperCase } from "./schemas";
import type { Session } from "./session";

interface Inferred {
  readonly format: DataFormat;
  readonly columns: readonly Column[];
}

/** The sources of FROM and of each JOIN. A name that the catalog lacks is a topic, whose case does not matter. */
export async function resolveSources(
  query: Query | ViewQuery,
  { catalog, ports }: Pick<Session, "catalog" | "ports">,
): Promise<Source[]> {
  const resolve = async (name: Name) => {
    const topics = await ports.topics.list();
    const matches = topics.includes(name.text)
      ? [name.text]
      : topics.filter((topic) => topic.toUpperCase() === name.text);
    if (matches.length > 1)
      throw new SqlError(`Several topics have this name: ${matches.join(", ")}. Put one in backticks.`, name.at);
    const source = matches[0] === undefined ? undefined : await inferSource(matches[0], ports);
    if (!source) throw unknownName("Stream, table or topic", name, [...catalog.sources.keys(), ...topics]);
    return { ...source, name: name.text };
  };
  const sources: Source[] = [];
  for (const name of sourceNamesOf(query)) {
    // In the standard dialect, "orders" is also the table ORDERS, unless a topic has that name.
    const upper = query.kind === "viewQuery" ? catalog.sources.get(name.text.toUpperCase()) : undefined;
    const declared =
      catalog.sources.get(name.text) ?? (upper && !(await ports.topics.list()).includes(name.text) ? upper : undefined);
    // A query in the standard dialect lists a declared source once, however often it names it.
    if (!upper || !sources.includes(declared!)) sources.push(declared ?? (await resolve(name)));
  }
  return sources;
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
  return {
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

/** Infers the value columns from JSON samples. A minority of other records is ignored here, and logged when a query reads them. */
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
    // The samples of a column may all have been whole numbers by chance.
    format: { name: "JSON", unwrapped, rejectsFractions: true },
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
