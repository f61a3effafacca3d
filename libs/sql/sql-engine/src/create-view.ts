// CREATE VIEW. In the catalog, a view is a table that only its query writes. A view of captured tables "follows commits" if it
// shows only states that the database has had between two transactions. Such a view is "shared": it runs with the other
// views of its capture in one graph of operators. Any other view runs as a Streams application of its own.
import {
  type CatalogChange,
  checkedTopic,
  checkReplacement,
  dependentsOf,
  columnsOf,
  describeColumns,
  type Span,
  defineSource,
  formatOf,
  formatStatement,
  isWider,
  materializerOf,
  type Name,
  originOf,
  parseStatement,
  planView,
  qualifiedName,
  quoteName,
  type Source,
  SqlError,
  type StatementOf,
  VIEW_SEMANTICS,
  type ViewPlan,
  WithClause,
  withNullableKey,
} from "@moldau/sql";
import { checkNoLoop, definitionOf } from "./create-query";
import { type Draft, planStorage, precedentOf, requestedShape } from "./draft";
import { resolveView } from "./infer-source";
import { contextOf, type Session } from "./session";
import { lacksOrderOrSets } from "./update-view";

/** Checks and plans CREATE VIEW without changing anything. The draft's `complete` creates the view's topic and schemas. */
export async function draftView(written: StatementOf<"createView">, text: string, session: Session): Promise<Draft> {
  const { catalog, ports, properties = {} } = session;
  const { name } = written;
  const { at } = name;
  const { existing, skipped } = precedentOf(written, session);
  if (skipped) return skipped;
  if (!existing) checkHidesNoTable(name, session);
  const { query, sources } = await resolveView(written.query, session);
  const statement = { ...written, query };
  // The text is normalized, so that a repetition of the same definition can be recognized.
  const sorted = statement.properties.toSorted((a, b) => (a.name.text < b.name.text ? -1 : 1));
  const select = formatStatement({ ...statement, orReplace: false, ifNotExists: false, properties: sorted });
  const clause = new WithClause(statement);
  if (existing) checkNoCycle(existing, sources, session, at);
  const plan = planView(statement, sources, contextOf(session, "standard"));
  const topic =
    clause.topic() ??
    existing?.topic ??
    checkedTopic((properties["ksql.output.topic.name.prefix"] ?? "") + name.text, at);
  checkNoLoop(sources, topic, name);
  const found = await ports.topics.describe(topic);
  if (found && !existing && (await ports.topics.sample(topic, "first")).length > 0)
    throw new SqlError(
      `Topic ${topic} has records, which would become rows of the view. Delete it, or set KAFKA_TOPIC.`,
      at,
    );
  const requested = requestedShape(clause, topic, found);
  const shape = found ?? {
    partitions: requested.partitions ?? Math.max(1, ...sources.map(({ partitions }) => partitions)),
    replicas: requested.replicas ?? sources[0]?.replicas ?? 1,
  };
  const [keyFormat, valueFormat] = [
    formatOf("KEY", clause, {}, { name: "JSON" }),
    formatOf("VALUE", clause, {}, { name: "JSON" }),
  ];
  if (!["JSON", "JSON_SR", "AVRO"].includes(valueFormat.name))
    throw new SqlError("The format of a view must keep every NULL. Use JSON, JSON_SR or AVRO.", at);
  const parts = {
    name: name.text,
    kind: "TABLE",
    topic,
    ...shape,
    columns: plan.columns,
    keyFormat,
    valueFormat,
  } as const;
  const obstacle =
    (await obstacleToCommits(sources, shape.partitions, session)) ??
    (await session.obstacleToSharing?.({ plan, sources, topic: found && topic }));
  if (sources.length === 0 && obstacle !== undefined)
    throw new SqlError(`A view that reads no table needs the shared graph, but ${obstacle}.`, at);
  const isShared = (sources.length === 0 || readsCapture(sources)) && obstacle === undefined;
  const view = {
    ownsTopic: existing?.view?.ownsTopic ?? !found,
    followsCommits: isShared,
    isShared: isShared || undefined,
    generation: existing && (existing.view?.generation ?? 0) + 1,
  };
  const sink = withNullableKey(defineSource({ ...parts, view, readOnly: false, statement: text }, clause, {}, at), at);
  if (existing) {
    const stored = materializerOf(catalog, name.text);
    const retyped = retypedColumnOf(plan, sources, stored?.sources ?? [], {
      followsWidening: existing.view?.isShared === true,
    });
    if (
      stored?.select === select &&
      !hasGain(existing, sink, lacksOrderOrSets(stored, plan) || retyped !== undefined)
    ) {
      if (retyped !== undefined)
        session.warn?.(
          `${quoteName(name.text)} still reads ${retyped} with its former type, because the view's columns cannot change. Drop the view, and create it again.`,
        );
      return { change: { kind: "none", message: `View ${quoteName(name.text)} is unchanged, and keeps its columns.` } };
    }
    checkReplacement(existing, sink, at);
    if (!isShared)
      session.warn?.(
        `${quoteName(name.text)} cannot be read until its new query has read its sources from the beginning.`,
      );
  }
  if (readsCapture(sources) && obstacle !== undefined && !(requested.partitions! > 1))
    session.warn?.(`${quoteName(name.text)} can show a part of a database transaction, because ${obstacle}.`);
  plan.into(sink);
  // Operators are stored as calls, which nest deeper. A text that servers could not parse must not be stored.
  parseStatement(select);
  const create = await planStorage(sink, session, {
    clause,
    newTopic: found ? undefined : { ...shape, isInherited: requested.replicas === undefined },
    inputs: sources,
    at,
  });
  const changeOf = (created: Source): CatalogChange => ({
    kind: "createQuery",
    query: {
      kind: "CREATE",
      statement: text,
      sink: created,
      ...definitionOf(select, sources, session),
      dialect: "standard",
      ...VIEW_SEMANTICS,
    },
    replaces: existing?.statement,
  });
  return { change: changeOf(sink), complete: async () => changeOf(await create()) };
}

/** The name of a column that the plan uses, and that has another type in the sources of the stored query, which it will keep. */
function retypedColumnOf(
  plan: ViewPlan,
  sources: readonly Source[],
  stored: readonly Source[],
  { followsWidening }: { followsWidening: boolean },
): string | undefined {
  for (const source of sources) {
    const former = stored.find(({ name }) => name === source.name)?.columns ?? [];
    const isRetyped = (column: Source["columns"][number]) =>
      former.some(
        (each) =>
          each.name === column.name &&
          JSON.stringify(each.type) !== JSON.stringify(column.type) &&
          !(followsWidening && isWider(column.type, each.type)),
      );
    const column = source.columns.find((each) => isRetyped(each) && plan.uses(source, each.name));
    if (column) return `${quoteName(source.name)}.${quoteName(column.name)}`;
  }
  return undefined;
}

/**
 * Whether running an unchanged statement again improves the view: it joins or leaves the shared graph, has a
 * corrected plan or input, or has more columns because `*` reads a source that has gained some.
 */
function hasGain(existing: Source, next: Source, isCorrected: boolean): boolean {
  const [before, after] = [columnsOf(existing, "value"), columnsOf(next, "value")];
  const keepsColumns =
    describeColumns([...columnsOf(existing, "key"), ...before]) ===
    describeColumns([...columnsOf(next, "key"), ...after.slice(0, before.length)]);
  if (!keepsColumns) return false;
  return isCorrected || after.length > before.length || existing.view!.isShared !== next.view!.isShared;
}

/** A captured table can have another name in the catalog than in its schema. */
function checkHidesNoTable({ text, at }: Name, { catalog }: Session): void {
  const table = catalog.sources.values().find((source) => {
    const origin = originOf(source);
    return origin !== undefined && qualifiedName([origin.schema, origin.table], at).text === text && text.includes(".");
  });
  if (table)
    throw new SqlError(`Table ${quoteName(text)} already exists. It is declared as ${quoteName(table.name)}.`, at);
}

function checkNoCycle({ name }: Source, sources: readonly Source[], { catalog }: Session, at: Span): void {
  const reader = dependentsOf(catalog, name).find(({ sink }) => sources.some(({ topic }) => topic === sink.topic));
  if (reader)
    throw new SqlError(`${quoteName(name)} cannot read ${quoteName(reader.sink.name)}, which depends on it.`, at);
}

function readsCapture(sources: readonly Source[]): boolean {
  return sources.some(({ changeFormat, view }) => changeFormat?.name === "DEBEZIUM" || view?.isShared);
}

/** Returns why the view cannot follow commits, as a clause for a warning. Following them needs one task that reads all sources. */
async function obstacleToCommits(
  sources: readonly Source[],
  partitions: number,
  { ports }: Session,
): Promise<string | undefined> {
  for (const source of sources) {
    const name = quoteName(source.name);
    if (source.kind === "STREAM") return `${name} is a stream`;
    const count = (await ports.topics.describe(source.topic))?.partitions ?? source.partitions;
    if (count > 1) return `the topic of ${name} has ${count} partitions`;
    if (source.view && !source.view.isShared) return `the view ${name} does not follow the database's commits`;
  }
  return partitions > 1 ? `its topic has ${partitions} partitions` : undefined;
}
