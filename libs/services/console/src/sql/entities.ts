// The results of statements other than queries, as messages and tables.
import { RESULT_ROWS_MAX, type ScriptEvent } from "@moldau/console-api";

type Item = Readonly<Record<string, unknown>>;

/** A result of `POST /ksql`. */
export interface Entity extends Item {
  readonly "@type": string;
  readonly commandSequenceNumber?: number;
  readonly warnings?: readonly { message: string }[];
}

interface Schema {
  type: string;
  fields?: Field[] | null;
  memberSchema?: Schema | null;
  parameters?: { precision?: number; scale?: number };
}

interface Field {
  name: string;
  schema: Schema;
  /** KEY or HEADER. */
  type?: string;
}

const SOURCE = { Name: "name", Topic: "topic", "Key format": "keyFormat", "Value format": "valueFormat" };
const QUERY = { Id: "id", Type: "queryType", State: "state", Sink: "sinks" };
const TOPIC = { Name: "name", Partitions: "partitions" };

/** For each type of result, the function that turns it into the messages and tables of the SQL page. */
const views: Readonly<Record<string, (entity: Item) => ScriptEvent[]>> = {
  currentStatus: ({ commandStatus }) => message((commandStatus as Item).message),
  warning_entity: ({ message }) => [{ type: "warning", text: message as string }],
  terminateQuery: ({ queryId }) => message(`Query ${queryId as string} terminated.`),
  assert_topic: ({ exists }) => message(`The topic ${exists ? "exists" : "does not exist"}.`),
  assert_schema: ({ exists }) => message(`The schema ${exists ? "exists" : "does not exist"}.`),
  streams: ({ streams }) => table(streams, { ...SOURCE, Windowed: "isWindowed" }),
  tables: ({ tables }) => table(tables, { ...SOURCE, Windowed: "isWindowed" }),
  queries: ({ queries }) => table(queries, { ...QUERY, Statement: "queryString" }),
  kafka_topics: ({ topics }) => table(withPartitions(topics), TOPIC),
  kafka_topics_extended: ({ topics }) =>
    table(withPartitions(topics), { ...TOPIC, Consumers: "consumerCount", Groups: "consumerGroupCount" }),
  function_names: ({ functions }) => table(functions, { Name: "name", Type: "type", Category: "category" }),
  properties: ({ properties }) => table(properties, { Property: "name", Value: "value", Level: "level" }),
  variables: ({ variables }) => table(variables, { Name: "name", Value: "value" }),
  type_list: ({ types }) =>
    fieldTable(Object.entries(types as Record<string, Schema>).map(([name, schema]) => ({ name, schema }))),
  sourceDescription: ({ sourceDescription }) => sourceEvents(sourceDescription as Item),
  source_descriptions: ({ sourceDescriptions }) =>
    table(sourceDescriptions, { ...SOURCE, Partitions: "partitions", Statement: "statement" }),
  queryDescription: ({ queryDescription }) => queryEvents(queryDescription as Item),
  query_descriptions: ({ queryDescriptions }) =>
    table(queryDescriptions, { ...QUERY, Sources: "sources", Statement: "statementText" }),
  describe_function: functionEvents,
  connector_info: ({ info }) => message(`Created connector ${(info as Item).name as string}.`),
  drop_connector: ({ connectorName }) => message(`Dropped connector ${connectorName as string}.`),
  connector_list: ({ connectors }) =>
    table(connectors, { Name: "name", Type: "type", Class: "className", State: "state" }),
  connector_plugins_list: ({ connectorsPlugins }) =>
    table(connectorsPlugins, { Class: "className", Type: "type", Version: "version" }),
  connector_description: connectorEvents,
};

/** A result of an unknown type is shown as JSON. */
export function eventsOf(entity: Entity): ScriptEvent[] {
  return views[entity["@type"]]?.(entity) ?? preformatted(JSON.stringify(entity, null, 2));
}

function message(text: unknown): ScriptEvent[] {
  return [{ type: "message", text: text as string }];
}

/** One block of those parts that are not empty. */
function preformatted(...parts: unknown[]): ScriptEvent[] {
  const text = parts.filter(Boolean).join("\n\n");
  return text === "" ? [] : [{ type: "text", text }];
}

/** `fields` maps the title of each column to the field of an item. */
function table(items: unknown, fields: Readonly<Record<string, string>>): ScriptEvent[] {
  const all = items as Item[];
  const rows = all.slice(0, RESULT_ROWS_MAX).map((item, index) => ({
    id: `${index}`,
    cells: Object.values(fields).map((field) => [item[field] ?? ""].flat().join(", ")),
  }));
  return [
    { type: "columns", kind: "list", columns: Object.keys(fields).map((name) => ({ name })) },
    { type: "rows", rows, count: all.length },
  ];
}

function withPartitions(topics: unknown): Item[] {
  return (topics as { replicaInfo: number[] }[]).map((topic) => ({ ...topic, partitions: topic.replicaInfo.length }));
}

function fieldTable(fields: unknown): ScriptEvent[] {
  const items = (fields as Field[]).map(({ name, schema, type = "" }) => ({
    name,
    type: `${typeText(schema)} ${type}`.trim(),
  }));
  return table(items, { Name: "name", Type: "type" });
}

function typeText({ type, fields, memberSchema, parameters }: Schema): string {
  if (fields) return `STRUCT<${fields.map(({ name, schema }) => `${name} ${typeText(schema)}`).join(", ")}>`;
  if (memberSchema) return `${type}<${type === "MAP" ? "STRING, " : ""}${typeText(memberSchema)}>`;
  return parameters?.precision === undefined
    ? type
    : `${type}(${[parameters.precision, parameters.scale ?? []].flat().join(", ")})`;
}

function sourceEvents(source: Item): ScriptEvent[] {
  const idsOf = (queries: unknown) => (queries as Item[]).map(({ id }) => id);
  const queries = { readBy: idsOf(source.readQueries), writtenBy: idsOf(source.writeQueries) };
  const extended = { Partitions: "partitions", "Read by": "readBy", "Written by": "writtenBy" };
  return [
    ...table([{ ...source, ...queries }], { ...SOURCE, Type: "type", ...(source.extended === true && extended) }),
    ...fieldTable(source.fields),
    ...(source.extended === true ? preformatted(source.statement, source.statistics, source.errorStats) : []),
  ];
}

function queryEvents(query: Item): ScriptEvent[] {
  const errors = query.queryErrors as { errorMessage: string }[];
  return [
    ...(query.state === null ? [] : table([query], { ...QUERY, Sources: "sources" })),
    ...errors.map(({ errorMessage }) => ({ type: "warning", text: errorMessage }) as const),
    ...Object.entries((query.droppedRecords ?? {}) as Record<string, number>).map(
      ([reason, count]) => ({ type: "warning", text: `Dropped records (${reason}): ${count}` }) as const,
    ),
    ...fieldTable(query.fields),
    ...preformatted(query.executionPlan),
  ];
}

function connectorEvents({ connectorClass, status, topics }: Item): ScriptEvent[] {
  const { connector, tasks, ...rest } = status as Item & { connector: Item; tasks: Item[] };
  const columns = { Name: "name", Type: "type", Class: "connectorClass", State: "state", Topics: "topics" };
  return [
    ...table([{ ...rest, ...connector, connectorClass, topics }], columns),
    ...table(tasks, { Task: "id", State: "state", Error: "trace" }),
    ...preformatted(connector.trace),
  ];
}

function functionEvents({ name, description, functions }: Item): ScriptEvent[] {
  const variants = (functions as { arguments: { name: string; type: string }[]; returnType: string }[]).map(
    (variant) => ({
      call: `${name as string}(${variant.arguments.map((each) => `${each.name} ${each.type}`.trim()).join(", ")})`,
      returns: variant.returnType,
    }),
  );
  return [...message(description), ...table(variants, { Call: "call", Returns: "returns" })];
}
