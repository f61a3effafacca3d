import type { Admin } from "@moldau/client";
import {
  describeVariants,
  type Name,
  quoteName,
  type Source,
  type SourceKind,
  sourceOf,
  SqlError,
  type StatementOf,
} from "@moldau/sql";
import type { StoredQuery } from "../commands/service-state";
import { sumOfDrops } from "../persistent/drop-counts";
import { collectStatus, type ServiceQueryStatus } from "../persistent/service-status";
import { byName, fieldOf, queryInfoOf } from "./entities";
import type { Entity, StatementContext } from "./statement-context";

export async function visibleSources(kind: SourceKind, { node, caller }: StatementContext): Promise<Source[]> {
  const sources = [...node.store.state.catalog.sources.values()].filter((source) => source.kind === kind);
  return node.authorizer.visible(caller, sources.sort(byName), ({ topic }) => [topic]);
}

export async function describeSource(
  { name, extended }: StatementOf<"describeSource">,
  context: StatementContext,
): Promise<Entity> {
  const { node, caller } = context;
  if (!node.store.state.catalog.sources.has(name.text)) await rejectTopic(name, context);
  const source = sourceOf(node.store.state.catalog, name);
  await node.authorizer.require(caller, "describe", [source.topic]);
  const [sourceDescription] = await descriptionsOf([source], extended, context);
  return { "@type": "sourceDescription", sourceDescription };
}

/** Tools use DESCRIBE to test whether a source exists, so a topic that SELECT accepts is still an error. */
async function rejectTopic({ text, at }: Name, { node, caller }: StatementContext): Promise<void> {
  const topics = await node.clients.of(caller).ports.topics.list();
  if (!topics.some((topic) => topic === text || topic.toUpperCase() === text)) return;
  const name = quoteName(text);
  const remedy = `To see the columns of the topic with this name, run EXPLAIN SELECT * FROM ${name};`;
  throw new SqlError(`Stream or table ${name} does not exist. ${remedy}`, at);
}

export async function describeSources(
  { sourceKind, extended }: { sourceKind: SourceKind; extended: boolean },
  context: StatementContext,
): Promise<Entity> {
  const sources = await visibleSources(sourceKind, context);
  return { "@type": "source_descriptions", sourceDescriptions: await descriptionsOf(sources, extended, context) };
}

/** The descriptions of the streams and tables on these topics, as far as the caller may see them. */
export async function describeTopicSources(topics: readonly string[], context: StatementContext): Promise<object[]> {
  const { node, caller } = context;
  const sources = [...node.store.state.catalog.sources.values()].filter(({ topic }) => topics.includes(topic));
  return descriptionsOf(await node.authorizer.visible(caller, sources, ({ topic }) => [topic]), false, context);
}

export function describeFunction({ name }: StatementOf<"describeFunction">, { node }: StatementContext): Entity {
  const definition = node.functions.get(name);
  const functions = describeVariants(definition).map(({ parameters, returns }) => ({
    arguments: parameters.map((parameter) => ({ ...parameter, description: "" })),
    returnType: returns,
    description: "",
  }));
  const { description, kind: type } = definition;
  return {
    "@type": "describe_function",
    name: definition.name,
    description,
    author: "",
    version: "",
    path: "",
    functions,
    type,
  };
}

async function descriptionsOf(
  sources: readonly Source[],
  extended: boolean,
  context: StatementContext,
): Promise<object[]> {
  const { node, caller } = context;
  const queries = await node.authorizer.visibleQueries(caller, node.store.state.queries.values());
  const statusOf = await collectStatus(context);
  const infoOf = (query: StoredQuery): object => queryInfoOf(query, statusOf(query.id));
  const descriptions: object[] = [];
  for (const source of sources) {
    const readers = queries.filter((query) => query.sources.some(({ name }) => name === source.name));
    const writers = queries.filter(({ sink, kind }) => kind !== "SOURCE" && sink.name === source.name);
    const measured = extended ? writers : [];
    descriptions.push({
      name: source.name,
      windowType: source.window?.type ?? null,
      readQueries: readers.map(infoOf),
      writeQueries: writers.map(infoOf),
      fields: source.columns.map(fieldOf),
      type: source.kind,
      timestamp: source.timestamp?.column ?? "",
      ...statisticsOf(measured.map(({ id }) => statusOf(id))),
      extended,
      keyFormat: source.keyFormat.name,
      valueFormat: source.valueFormat.name,
      topic: source.topic,
      partitions: source.partitions,
      replication: source.replicas,
      statement: source.statement,
      queryOffsetSummaries: await Promise.all(measured.map((query) => offsetsOf(query, node.store.admin))),
      sourceConstraints: readers.filter(({ kind }) => kind === "CREATE").map(({ sink }) => sink.name),
      clusterStatistics: [],
      clusterErrorStats: [],
    });
  }
  return descriptions;
}

/** Formats the statistics of the queries that write a source. */
function statisticsOf(statuses: readonly ServiceQueryStatus[]): { statistics: string; errorStats: string } {
  if (statuses.length === 0) return { statistics: "", errorStats: "" };
  const sum = (field: "rate" | "processed" | "failedRecords"): number =>
    Math.round(statuses.reduce((total, status) => total + status[field], 0));
  const drops = Object.entries(sumOfDrops(statuses.map(({ droppedRecords }) => droppedRecords)));
  return {
    statistics: `consumer-messages-per-sec: ${sum("rate")} consumer-total-messages: ${sum("processed")}`,
    errorStats: [["consumer-failed-messages", sum("failedRecords")], ...drops].map((each) => each.join(": ")).join(" "),
  };
}

async function offsetsOf({ applicationId: groupId, sources }: StoredQuery, admin: Admin): Promise<object> {
  const committed = await admin.committedOffsets(groupId);
  const topicSummaries: object[] = [];
  for (const kafkaTopic of new Set(sources.map(({ topic }) => topic))) {
    const partitions = committed.filter(({ topic }) => topic === kafkaTopic);
    const [starts, ends] = await Promise.all([
      admin.listOffsets(partitions, "earliest"),
      admin.listOffsets(partitions, "latest"),
    ]);
    const offsets = partitions.map(({ partition, offset }) => ({
      partition,
      logStartOffset: starts.get(`${kafkaTopic}-${partition}`),
      logEndOffset: ends.get(`${kafkaTopic}-${partition}`),
      consumerOffset: offset,
    }));
    topicSummaries.push({ kafkaTopic, offsets });
  }
  return { groupId, topicSummaries };
}
