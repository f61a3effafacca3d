import type { Admin } from "@moldau/client";
import { DIALECT, materializerOf, type Source, type SourceKind, type StatementOf } from "@moldau/sql";
import type { TransientQueries } from "@moldau/sql-queries";
import { collectStatus } from "../persistent/service-status";
import { byName, queryInfoOf, schemaOf, sourceInfoOf } from "./entities";
import { describeSources, visibleSources } from "./describe";
import { describePersistent, describePush } from "./explain";
import type { Entity, StatementContext } from "./statement-context";

/** What SHOW TOPICS omits: the topics of Kafka, of the registry, of Connect and of SQL servers. */
const HIDDEN_TOPIC = /^(?:__|_moldau-|_confluent|_schemas$|_dek_registry_keys$|connect-(?:configs|offsets|status)$)/;

export async function show(
  { listing, all, extended }: StatementOf<"show">,
  context: StatementContext,
  transient: TransientQueries,
): Promise<Entity> {
  const { node, caller, variables } = context;
  switch (listing) {
    case "STREAMS":
    case "TABLES": {
      const sourceKind = listing.slice(0, -1) as SourceKind;
      if (extended) return describeSources({ sourceKind, extended }, context);
      const sources = await visibleSources(sourceKind, context);
      return { "@type": listing.toLowerCase(), [listing.toLowerCase()]: sources.map(sourceInfoOf) };
    }
    case "VIEWS":
      return showViews(context);
    case "TOPICS":
      return showTopics(node.clients.of(caller).admin, { all, extended });
    case "QUERIES":
      return showQueries(extended, context, transient);
    case "FUNCTIONS": {
      const functions = node.functions.list().map(({ name, kind, category }) => ({ name, type: kind, category }));
      return { "@type": "function_names", functions };
    }
    case "TYPES": {
      const types = [...node.store.state.catalog.types].map(([name, type]) => [name, schemaOf(type)] as const);
      return { "@type": "type_list", types: Object.fromEntries(types) };
    }
    case "PROPERTIES":
      return showProperties(context);
    case "VARIABLES":
      return { "@type": "variables", variables: [...variables].map(([name, value]) => ({ name, value })) };
  }
}

async function showViews(context: StatementContext): Promise<Entity> {
  const { store, captures } = context.node;
  const { catalog } = store.state;
  const statusOf = await collectStatus(context);
  // A view shows whole database transactions only if it follows commits, and all its tables have the commit marks of a capture.
  const isExact = ({ name, topic, view }: Source): boolean =>
    view
      ? catalog.sources.get(name)?.view?.isShared === true &&
        (materializerOf(catalog, name)?.sources.every(isExact) ?? false)
      : captures.marks.markOf(topic) !== undefined;
  const visible = (await visibleSources("TABLE", context)).filter(({ view }) => view);
  const views = visible.map((source) => {
    const query = materializerOf(catalog, source.name);
    const { state = "TERMINATED", lag = null } = query ? statusOf(query.id) : {};
    return { ...sourceInfoOf(source), queryId: query?.id ?? null, state, lag, followsCommits: isExact(source) };
  });
  return { "@type": "views", views };
}

async function showTopics(admin: Admin, { all, extended }: { all: boolean; extended: boolean }): Promise<Entity> {
  const described = (await admin.describeTopics()).filter(({ name }) => all || !HIDDEN_TOPIC.test(name));
  const topics = described.sort(byName).map(({ name, partitions }) => ({
    name,
    replicaInfo: partitions.map(({ replicas }) => replicas.length),
  }));
  if (!extended) return { "@type": "kafka_topics", topics };
  const ids = (await admin.listGroups()).filter(({ state }) => state !== "Empty").map(({ groupId }) => groupId);
  const groups = ids.length === 0 ? [] : await admin.describeGroups(ids);
  const consumersOf = (topic: string) => {
    const counts = groups.map(
      ({ members }) => members.filter(({ assignment }) => assignment.some((each) => each.topic === topic)).length,
    );
    return { consumerCount: counts.reduce((a, b) => a + b, 0), consumerGroupCount: counts.filter(Boolean).length };
  };
  return { "@type": "kafka_topics_extended", topics: topics.map((each) => ({ ...each, ...consumersOf(each.name) })) };
}

async function showQueries(extended: boolean, context: StatementContext, transient: TransientQueries): Promise<Entity> {
  const { node, caller } = context;
  const persistent = await node.authorizer.visibleQueries(caller, node.store.state.queries.values());
  const statusOf = await collectStatus(context);
  const push = transient.list(caller);
  if (extended) {
    const queryDescriptions = [
      ...persistent.map((query) => describePersistent(query, statusOf(query.id), node)),
      ...push.map((query) => describePush(query, node)),
    ];
    return { "@type": "query_descriptions", queryDescriptions };
  }
  const running = { sinks: [], sinkKafkaTopics: [], statusCount: { RUNNING: 1 }, queryType: "PUSH", state: "RUNNING" };
  const queries = [
    ...persistent.map((query) => queryInfoOf(query, statusOf(query.id))),
    ...push.map(({ id, sql }) => ({ queryString: sql, id, ...running })),
  ];
  return { "@type": "queries", queries };
}

/** Addresses, paths and credentials are not shown. */
function showProperties({ node: { settings }, properties: overrides }: StatementContext): Entity {
  const ofServer = {
    "ksql.service.id": settings.serviceId,
    "ksql.streams.processing.guarantee": settings.runtime?.processingGuarantee ?? "exactly_once_v2",
    "ksql.streams.num.standby.replicas": settings.runtime?.standbyReplicas ?? 0,
    "ksql.query.persistent.active.limit": settings.persistentQueriesMax,
    "ksql.query.retry.backoff.initial.ms": settings.retryInitialMs,
    "ksql.query.retry.backoff.max.ms": settings.retryMaxMs,
    "ksql.logging.processing.topic.name": settings.processingLogTopic,
  };
  const defaults = { [DIALECT]: "standard" };
  const chosen = { ...settings.properties, ...overrides };
  const ofQueries = { ...defaults, ...chosen };
  const list = (values: Record<string, string | number>, level: string) =>
    Object.entries(values).map(([name, value]) => {
      return { name, scope: "KSQL", value: `${value}`, editable: level === "QUERY", level };
    });
  return {
    "@type": "properties",
    properties: [...list(ofServer, "SERVER"), ...list(ofQueries, "QUERY")].sort(byName),
    overwrittenProperties: Object.keys(overrides),
    defaultProperties: Object.keys(defaults).filter((name) => !(name in chosen)),
  };
}
