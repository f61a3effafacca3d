import {
  applyCommand,
  formatPlan,
  type PersistentQuery,
  planTransient,
  type Query,
  queryOf,
  SqlError,
  type Statement,
  type StatementOf,
} from "@moldau/sql";
import { contextOf, planSelect, prepare, resolveSources, topologyOf } from "@moldau/sql-engine";
import type { TransientQueries } from "@moldau/sql-queries";
import type { StoredQuery } from "../commands/service-state";
import { collectStatus, hostOf, type ServiceQueryStatus } from "../persistent/service-status";
import { topicsOfQuery } from "../security/authorizer";
import { sessionOf, type SqlNode } from "../sql-node";
import { fieldOf } from "./entities";
import { authorizeTopics } from "./run-command";
import type { Entity, StatementContext } from "./statement-context";

type PushQuery = ReturnType<TransientQueries["list"]>[number];

const EMPTY_DESCRIPTION = {
  id: "",
  statementText: "",
  windowType: null,
  fields: [],
  sources: [],
  sinks: [],
  topology: "",
  executionPlan: "",
  overriddenProperties: {},
  ksqlHostQueryStatus: {},
  queryType: "PUSH",
  queryErrors: [],
  tasksMetadata: [],
  consumerGroupId: "",
  state: null,
};

export async function explainQuery(
  { queryId }: StatementOf<"explainQuery">,
  { node, caller, authorization }: StatementContext,
  transient: TransientQueries,
): Promise<Entity> {
  const push = transient.list(caller).find(({ id }) => id.toUpperCase() === queryId.text.toUpperCase());
  if (push !== undefined) return entityOf(describePush(push, node));
  const { catalog, queries } = node.store.state;
  const query = queries.get(queryOf(catalog, queryId).id)!;
  if (query.owner !== caller.principal) {
    await node.authorizer.require(caller, "describe", Object.values(topicsOfQuery(query)).flat());
  }
  const statusOf = await collectStatus({ node, caller, authorization });
  return entityOf(describePersistent(query, statusOf(query.id), node));
}

/** Plans a statement, and creates nothing. */
export async function explainStatement(statement: Statement, context: StatementContext): Promise<Entity> {
  const { node, caller, properties, text } = context;
  if (statement.kind === "query") return explainSelect(statement, context);
  if (!("query" in statement)) throw new SqlError("Only a statement with a SELECT can be explained.", statement.at);
  const session = sessionOf(node, caller, properties);
  // An error can describe the source that the statement would replace or insert into.
  const target = session.catalog.sources.get(("target" in statement ? statement.target : statement.name).text);
  if (target !== undefined) await node.authorizer.require(caller, "describe", [target.topic]);
  const command = await prepare(
    statement,
    { ...session, warn: context.warn },
    {
      text,
      dryRun: true,
      authorize: ({ reads }) => authorizeTopics({ reads, writes: [], deletes: [] }, context),
    },
  );
  const { started, message } = applyCommand(session.catalog, command);
  if (started === undefined) throw new SqlError(message, statement.at);
  return entityOf(describePlan(started, node));
}

export function describePersistent(query: StoredQuery, status: ServiceQueryStatus, node: SqlNode): object {
  return {
    ...describePlan(query, node),
    ksqlHostQueryStatus: status.hosts,
    queryErrors: status.errors,
    droppedRecords: status.droppedRecords,
    consumerGroupId: query.applicationId,
    state: status.state,
    owner: query.owner,
  };
}

export function describePush({ id, sql, sources }: PushQuery, { settings }: SqlNode): object {
  const ksqlHostQueryStatus = { [hostOf(settings.url)]: "RUNNING" };
  return { ...EMPTY_DESCRIPTION, id, statementText: sql, sources, ksqlHostQueryStatus, state: "RUNNING" };
}

async function explainSelect(query: Query, { node, caller, properties, text }: StatementContext): Promise<Entity> {
  const session = sessionOf(node, caller, properties);
  const sources = await resolveSources(query, session);
  await node.authorizer.require(
    caller,
    "read",
    sources.map(({ topic }) => topic),
  );
  const { columns, logical } =
    query.emit === undefined ? planTransient(query, sources, contextOf(session)) : planSelect(query, sources, session);
  return entityOf({
    ...EMPTY_DESCRIPTION,
    statementText: text,
    windowType: query.window?.kind ?? null,
    fields: columns.map(({ name, type, isKey }) => fieldOf({ name, type, role: isKey ? "key" : "value" })),
    sources: sources.map(({ name }) => name),
    executionPlan: formatPlan(logical),
    queryType: query.emit === undefined ? "PULL" : "PUSH",
  });
}

function describePlan(query: PersistentQuery, node: SqlNode): object {
  const { id, statement, sink, sources, properties, kind } = query;
  return {
    ...EMPTY_DESCRIPTION,
    id,
    statementText: statement,
    windowType: sink.window?.type ?? null,
    fields: sink.columns.map(fieldOf),
    sources: sources.map(({ name }) => name),
    sinks: kind === "SOURCE" ? [] : [sink.name],
    ...planOf(query, node),
    overriddenProperties: properties,
    queryType: "PERSISTENT",
  };
}

/** A stored query may fail to compile, for example after a function was removed; its errors must still be shown. */
function planOf(query: PersistentQuery, { functions, clients }: SqlNode): object {
  try {
    const { topology, logical } = topologyOf(query, { functions, registry: clients.own.ports.registry });
    const sink = query.kind === "SOURCE" ? undefined : query.sink;
    const steps = query.sink.view?.isShared ? "The view runs in the shared graph." : String(topology.describe());
    return { topology: steps, executionPlan: formatPlan(logical, sink) };
  } catch (error) {
    if (!(error instanceof SqlError)) throw error;
    return { executionPlan: error.message };
  }
}

function entityOf(queryDescription: object): Entity {
  return { "@type": "queryDescription", queryDescription };
}
