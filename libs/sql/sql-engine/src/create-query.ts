// CREATE … AS SELECT and INSERT INTO … SELECT.
import {
  type CatalogChange,
  checkedTopic,
  checkReplacement,
  columnsOf,
  type CreateAsSelect,
  type DataFormat,
  defaultKeyFormat,
  defineSource,
  formatOf,
  formatStatement,
  holdsColumns,
  lacksGracePeriod,
  materializerOf,
  type Name,
  parseStatement,
  type PersistentPlan,
  planPersistent,
  type Query,
  type QueryDefinition,
  querySemanticsOf,
  quoteName,
  replacementProblem,
  type Source,
  sourceOf,
  splitScript,
  SqlError,
  type StatementOf,
  WithClause,
  withGracePeriods,
  withStandardOperators,
} from "@moldau/sql";
import { type Draft, planStorage, precedentOf, requestedShape } from "./draft";
import { warnOfKeptState, warnOfUncheckedColumns, warnOfUsedTopic } from "./earlier-rows";
import { resolveSources } from "./infer-source";
import { choosePlan, FIRST_PLAN } from "./plan-choices";
import { warnOfNewerTables, warnOfShortRetention } from "./sampled-warnings";
import { contextOf, dialectOf, inDialectOf, type Session } from "./session";
import { planOf } from "./topologies";

/**
 * Checks and plans CREATE … AS SELECT without changing anything. The draft's `complete` creates the output topic and its
 * schemas. With OR REPLACE, `existing` is the source that is replaced, and `running` is the query that writes it. The new query
 * takes over the state of that query, so their plans must be compatible.
 */
export async function draftCreateAs(statement: CreateAsSelect, text: string, given: Session): Promise<Draft> {
  const { catalog, ports, properties = {} } = given;
  const { name, sourceKind: kind } = statement;
  const { at } = name;
  const { existing, skipped } = precedentOf(statement, given);
  if (skipped) return skipped;
  const running = materializerOf(catalog, name.text);
  const session = inDialectOf(running, given);
  const query = storedFormOf(statement.query, session, running);
  if (statement.isMaterializedView)
    session.warn?.(
      "MATERIALIZED VIEW is ksqlDB's synonym of TABLE, whose results can differ from PostgreSQL's. For a view in standard SQL, write CREATE VIEW.",
    );
  const clause = new WithClause(statement);
  const sources = await resolveSources(query, session);
  const first = sources[0]!;
  if (running && running.dialect !== dialectOf(session))
    throw new SqlError(
      `Query ${running.id} has another dialect. Set moldau.sql.dialect to '${running.dialect ?? "ksql"}', or drop ${quoteName(name.text)} first.`,
      at,
    );
  const choices = running ? (running.plan ?? FIRST_PLAN) : await choosePlan(sources, session);
  const plan = planPersistent(query, sources, contextOf(session), { choices });
  if (!running) checkKey(plan, session);
  if (plan.kind !== kind)
    throw new SqlError(`The result of this query is a ${plan.kind.toLowerCase()}. Use CREATE ${plan.kind}.`, at);
  const hasKey = columnsOf(plan, "key").length > 0;
  if (!hasKey && clause.has("KEY_FORMAT") && clause.format("KEY") !== "NONE") {
    throw clause.error("KEY_FORMAT", "does not apply, because the result has no key.");
  }

  const topic =
    clause.topic() ??
    existing?.topic ??
    checkedTopic((properties["ksql.output.topic.name.prefix"] ?? "") + name.text, at);
  checkNoLoop(sources, topic, name);
  const found = await ports.topics.describe(topic);
  const requested = requestedShape(clause, topic, found);
  const shape = found ?? {
    partitions: requested.partitions ?? first.partitions,
    replicas: requested.replicas ?? first.replicas,
  };
  const keyFormat = formatOf(
    "KEY",
    clause,
    properties,
    running?.sink.keyFormat ?? inheritedKeyFormat(plan, first, session),
  );
  const valueFormat = formatOf("VALUE", clause, properties, first.valueFormat);
  const { columns, window } = plan;
  const parts = {
    name: name.text,
    kind,
    topic,
    ...shape,
    columns,
    window,
    keyFormat,
    valueFormat,
    readOnly: false,
    keyPartitions: found ? existing?.keyPartitions : shape.partitions,
    statement: text,
  };
  const defined = defineSource(parts, clause, properties, at);
  // A stored query may have wrapped its only key column in an object.
  const unwrapped = (running?.sink ?? defined).keyFormat.unwrapped;
  const sink = { ...defined, keyFormat: { ...defined.keyFormat, unwrapped } };
  const { materialization } = plan.into(sink);

  if (existing) checkReplacement(existing, sink, at);
  if (existing && !running) await checkHasNoRows(existing, statement, session);
  const runningPlan = running && planOf(running, { ...session, registry: ports.registry });
  const problem =
    runningPlan && replacementProblem({ ...running, state: runningPlan.state }, { sources, state: plan.state });
  if (problem !== undefined) {
    throw new SqlError(
      `Query ${running!.id} cannot keep its state: ${problem}. To compute ${quoteName(name.text)} again, drop it with DELETE TOPIC and create it.`,
      at,
    );
  }
  if (running) warnOfKeptState(running, query, sources, session);
  if (runningPlan) warnOfUncheckedColumns({ former: runningPlan, plan }, session);
  if (found && (kind === "TABLE" ? !existing : !running)) await warnOfUsedTopic(sink, session);
  if (!running && startsAtBeginning(session)) {
    await warnOfNewerTables(sources, session);
    if (query.emit !== "FINAL") await warnOfShortRetention(query, first, materialization?.retentionMs, session);
  }
  const retentionMs = query.window?.retention?.ms;
  const create = await planStorage(sink, session, {
    clause,
    newTopic: found ? undefined : { ...shape, isInherited: requested.replicas === undefined },
    inputs: sources,
    retentionMs,
    at,
  });
  const definition = { ...definitionOf(formatStatement(query), sources, given), dialect: dialectOf(session) };
  const semantics = querySemanticsOf(definition.dialect, running);
  const revision = running && (running.revision ?? 0) + Number(running.select !== definition.select);
  const changeOf = (created: Source): CatalogChange => ({
    kind: "createQuery",
    query: { kind: "CREATE", statement: text, sink: created, ...definition, ...semantics, plan: choices, revision },
    replaces: existing?.statement,
  });
  return { change: changeOf(sink), complete: async () => changeOf(await create()) };
}

/** Checks and plans INSERT INTO … SELECT, a persistent query that appends to an existing stream. */
export async function draftInsert(
  statement: StatementOf<"insertSelect">,
  text: string,
  session: Session,
): Promise<Draft> {
  const { target } = statement;
  const query = storedFormOf(statement.query, session);
  const clause = new WithClause(statement);
  const sink = sourceOf(session.catalog, target);
  const reject = (reason: string) =>
    new SqlError(`Cannot insert a query's result into ${quoteName(sink.name)}: ${reason}.`, target.at);
  if (sink.readOnly || sink.changeFormat) throw reject("it is read-only");
  if (sink.kind === "TABLE") throw reject("it is a table");
  if (columnsOf(sink, "header").length > 0) throw reject("it has header columns");
  const queryId = clause.text("QUERY_ID")?.toUpperCase();
  if (
    queryId !== undefined &&
    (!/^\w{1,100}$/.test(queryId) || /^(?:INSERTQUERY|CSAS|CTAS|CST|TRANSIENT)_|^ALL$/.test(queryId))
  ) {
    throw clause.error(
      "QUERY_ID",
      "must have at most 100 letters, digits and underscores, and cannot look like a generated id.",
    );
  }
  const sources = await resolveSources(query, session);
  checkNoLoop(sources, sink.topic, target);
  const choices = await choosePlan(sources, session);
  const plan = planPersistent(query, sources, contextOf(session), { choices });
  checkKey(plan, session);
  if (plan.kind === "TABLE") throw reject("the result is a table");
  if (startsAtBeginning(session)) await warnOfNewerTables(sources, session);
  plan.into(sink);
  return {
    change: {
      kind: "createQuery",
      queryId,
      query: {
        kind: "INSERT",
        statement: text,
        sink,
        ...definitionOf(formatStatement(query), sources, session),
        ...querySemanticsOf(dialectOf(session)),
        plan: choices,
      },
    },
  };
}

/** Spells out what the dialect implies, so that the stored text keeps its meaning. A replacement keeps the implied grace of its state. */
function storedFormOf(written: Query, session: Session, replaced?: QueryDefinition): Query {
  const query = withStandardOperators(written, contextOf(session));
  const keepsGrace = replaced && !replaced.sink.view && lacksGracePeriod(parseStatement(replaced.select) as Query);
  return dialectOf(session) && !keepsGrace ? withGracePeriods(query) : query;
}

function checkKey({ optionalKey }: PersistentPlan, session: Session): void {
  if (!optionalKey || !dialectOf(session)) return;
  throw new SqlError(
    "This column is NULL in a row without a partner, so it cannot be the key. Select the join's other column as the key, and this one with AS_VALUE.",
    optionalKey.at,
  );
}

/** As in ksqlDB, a result has the key format of its source. Where ksqlDB would reject the groups' columns, the standard dialect takes JSON. */
function inheritedKeyFormat(plan: PersistentPlan, first: Source, session: Session): DataFormat | undefined {
  const keys = columnsOf(plan, "key");
  const inherited = plan.keyFormat ?? (keys.length > 0 ? undefined : first.keyFormat);
  if (plan.kind !== "TABLE" || !dialectOf(session)) return inherited;
  return holdsColumns(inherited ?? defaultKeyFormat(session.properties), keys) ? inherited : { name: "JSON" };
}

/**
 * Rejects a new definition of a table that has rows. A new query knows nothing of the rows in its topic, so it would never delete
 * those that only the former definition has.
 */
async function checkHasNoRows(table: Source, { name, query }: CreateAsSelect, { ports }: Session): Promise<void> {
  if (table.kind !== "TABLE" || (await ports.topics.sample(table.topic)).length === 0) return;
  const former = parseStatement(splitScript(table.statement)[0]!.text);
  if (former.kind === "createAsSelect" && formatStatement(former.query) === formatStatement(query)) return;
  throw new SqlError(
    `Table ${quoteName(table.name)} has rows, but no running query that could replace them. Drop it with DELETE TOPIC and create it.`,
    name.at,
  );
}

/** Whether a new persistent query includes the existing records of its streams. */
export function startsAtBeginning({ properties }: Pick<Session, "properties">): boolean {
  return properties?.["auto.offset.reset"] !== "latest";
}

export function checkNoLoop(sources: readonly Source[], topic: string, { at }: Name): void {
  if (sources.some((source) => source.topic === topic)) {
    throw new SqlError(`The query would write to topic ${topic}, which it reads. Choose another topic.`, at);
  }
}

/** The part of a stored query that lets every server plan it again, regardless of later changes to the catalog. */
export function definitionOf(
  select: string,
  sources: readonly Source[],
  { catalog, properties = {} }: Session,
): Pick<QueryDefinition, "select" | "sources" | "types" | "properties" | "dialect"> {
  return {
    select,
    dialect: dialectOf({ properties }),
    sources,
    types: [...catalog.types].filter(([name]) => select.includes(quoteName(name))),
    properties,
  };
}
