// The results of statements other than queries, as text for people.
import { fields, printable, tableText } from "@moldau/admin-kit";
import type { Entity } from "../sql-client";

type Item = Readonly<Record<string, unknown>>;

interface Schema {
  readonly type: string;
  readonly fields?: readonly Field[] | null;
  readonly memberSchema?: Schema | null;
  readonly parameters?: { readonly precision?: number; readonly scale?: number };
}

export interface Field {
  readonly name: string;
  readonly schema: Schema;
  readonly type?: string;
}

const SOURCE_COLUMNS = { NAME: "name", TOPIC: "topic", "KEY FORMAT": "keyFormat", "VALUE FORMAT": "valueFormat" };
const QUERY_COLUMNS = { ID: "id", TYPE: "queryType", STATE: "state", SINK: "sinks" };
const TOPIC_COLUMNS = { NAME: "name", PARTITIONS: "partitions", REPLICAS: "replicas" };

/** For each type of result, the function that formats it. */
const texts: Readonly<Record<string, (entity: Item) => string>> = {
  currentStatus: ({ commandStatus }) => (commandStatus as Item).message as string,
  warning_entity: ({ message }) => message as string,
  terminateQuery: ({ queryId }) => `Query ${queryId as string} terminated.`,
  streams: ({ streams }) => list(streams, { ...SOURCE_COLUMNS, WINDOWED: "isWindowed" }),
  tables: ({ tables }) => list(tables, { ...SOURCE_COLUMNS, WINDOWED: "isWindowed" }),
  views: ({ views }) =>
    list(views, {
      NAME: "name",
      TOPIC: "topic",
      QUERY: "queryId",
      STATE: "state",
      LAG: "lag",
      "FOLLOWS COMMITS": "followsCommits",
    }),
  queries: queriesText,
  kafka_topics: ({ topics }) => list(withCounts(topics), TOPIC_COLUMNS),
  kafka_topics_extended: ({ topics }) =>
    list(withCounts(topics), { ...TOPIC_COLUMNS, CONSUMERS: "consumerCount", GROUPS: "consumerGroupCount" }),
  function_names: ({ functions }) => list(functions, { NAME: "name", TYPE: "type", CATEGORY: "category" }),
  properties: ({ properties }) => list(properties, { PROPERTY: "name", VALUE: "value", LEVEL: "level" }),
  variables: ({ variables }) => list(variables, { NAME: "name", VALUE: "value" }),
  type_list: ({ types }) =>
    tableText(
      ["NAME", "TYPE"],
      Object.entries(types as Record<string, Schema>).map(([name, schema]) => [name, typeText(schema)]),
    ),
  sourceDescription: ({ sourceDescription }) => sourceText(sourceDescription as Item),
  source_descriptions: ({ sourceDescriptions }) => (sourceDescriptions as Item[]).map(sourceText).join("\n\n"),
  queryDescription: ({ queryDescription }) => queryText(queryDescription as Item),
  query_descriptions: ({ queryDescriptions }) => (queryDescriptions as Item[]).map(queryText).join("\n\n"),
  describe_function: functionText,
  connector_info: ({ info }) => `Created connector ${(info as Item).name as string}.`,
  drop_connector: ({ connectorName }) => `Dropped connector ${connectorName as string}.`,
  connector_list: ({ connectors }) =>
    list(connectors, { NAME: "name", TYPE: "type", CLASS: "className", STATE: "state" }),
  connector_plugins_list: ({ connectorsPlugins }) =>
    list(connectorsPlugins, { CLASS: "className", TYPE: "type", VERSION: "version" }),
  connector_description: connectorText,
  assert_topic: ({ topicName, exists }) => `Topic ${topicName as string} ${exists ? "exists" : "does not exist"}.`,
  assert_schema: ({ exists }) => `The schema ${exists ? "exists" : "does not exist"}.`,
};

/** A result of an unknown type is printed as JSON. */
export function entityText(entity: Entity): string {
  const text = texts[entity["@type"]]?.(entity) ?? JSON.stringify(entity, null, 2);
  return text.split(/\r?\n/).map(printable).join("\n");
}

/** Formats items as a table. `columns` maps each title to a field of the items. */
function list(items: unknown, columns: Readonly<Record<string, string>>): string {
  const cellOf = (value: unknown) => `${(value ?? "") as string}`.replace(/\s+/g, " ") || undefined;
  return tableText(
    Object.keys(columns),
    (items as Item[]).map((item) => Object.values(columns).map((field) => cellOf(item[field]))),
  );
}

function withCounts(topics: unknown): Item[] {
  return (topics as { replicaInfo: number[] }[]).map(({ replicaInfo, ...topic }) => ({
    ...topic,
    partitions: replicaInfo.length,
    replicas: [...new Set(replicaInfo)],
  }));
}

function typeText({ type, fields: members, memberSchema, parameters }: Schema): string {
  if (members) return `STRUCT<${members.map(({ name, schema }) => `${name} ${typeText(schema)}`).join(", ")}>`;
  if (memberSchema) return `${type}<${type === "MAP" ? "STRING, " : ""}${typeText(memberSchema)}>`;
  return parameters?.precision === undefined
    ? type
    : `${type}(${[parameters.precision, parameters.scale ?? []].flat().join(", ")})`;
}

function columnsText(columns: unknown): string {
  const rows = (columns as Field[]).map(({ name, schema, type }) => [name, `${typeText(schema)} ${type ?? ""}`]);
  return rows.length === 0 ? "" : tableText(["COLUMN", "TYPE"], rows);
}

/** Omits the fields without a value. */
function details(values: Item): string {
  const pairs = Object.entries(values).map(([label, value]) => [label, `${(value ?? "") as string}`] as const);
  return fields(
    pairs.filter(([, value]) => value !== ""),
    { keepsLines: true },
  );
}

function sourceText(source: Item): string {
  const idsOf = (queries: unknown) => (queries as Item[]).map(({ id }) => id).join(", ");
  const extended = {
    Partitions: source.partitions,
    Replicas: source.replication,
    "Read by": idsOf(source.readQueries),
    "Written by": idsOf(source.writeQueries),
    Statistics: source.statistics,
    Errors: source.errorStats,
    Statement: source.statement,
  };
  const summary = details({
    Name: source.name,
    Type: source.type,
    Topic: source.topic,
    "Key format": source.keyFormat,
    "Value format": source.valueFormat,
    Window: source.windowType,
    Timestamp: source.timestamp,
    ...(source.extended === true && extended),
  });
  return `${summary}\n\n${columnsText(source.fields)}`;
}

function queryText(query: Item): string {
  const { id, queryType, state, sources, sinks, statementText, queryErrors } = query;
  const errors = (queryErrors as Item[]).map(({ errorMessage }) => errorMessage).join("; ");
  const summary = {
    ID: id,
    Type: queryType,
    State: state,
    Errors: errors,
    Dropped: dropsText(query.droppedRecords),
    Sources: sources,
    Sink: sinks,
  };
  const parts = [details({ ...summary, Statement: statementText }), columnsText(query.fields), query.executionPlan];
  return parts.filter(Boolean).join("\n\n");
}

function dropsText(counts: unknown): string {
  return Object.entries((counts ?? {}) as Record<string, number>)
    .map(([reason, count]) => `${count} ${reason}`)
    .join(", ");
}

/** The column appears only if a query has dropped records. */
function queriesText({ queries }: Item): string {
  const items = (queries as Item[]).map((query) => ({ ...query, dropped: dropsText(query.droppedRecords) }));
  const hasDrops = items.some(({ dropped }) => dropped !== "");
  return list(items, { ...QUERY_COLUMNS, ...(hasDrops && { DROPPED: "dropped" }), STATEMENT: "queryString" });
}

function connectorText({ connectorClass, status, topics, sources }: Item): string {
  const { name, type, connector, tasks } = status as Item & { connector: Item; tasks: Item[] };
  const summary = details({
    Name: name,
    Class: connectorClass,
    Type: type,
    State: connector.state,
    Worker: connector.worker_id,
    Error: connector.trace,
    Topics: (topics as string[]).join(", "),
    Sources: (sources as Item[]).map((source) => source.name).join(", "),
  });
  return tasks.length === 0 ? summary : `${summary}\n\n${list(tasks, { TASK: "id", STATE: "state", ERROR: "trace" })}`;
}

function functionText({ name, type, description, functions }: Item): string {
  const variants = (functions as { arguments: Item[]; returnType: string }[]).map((variant) => {
    const parameters = variant.arguments.map((each) => `${each.name as string} ${each.type as string}`);
    return `${name as string}(${parameters.join(", ")}) -> ${variant.returnType}`;
  });
  return `${details({ Name: name, Type: type, Description: description })}\n\n${variants.join("\n")}`;
}
