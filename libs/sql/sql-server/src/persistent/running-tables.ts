// Gives pull queries access to the state of persistent queries. A query either has a topology of its own with state stores, or
// is a view in the shared graph, in which the leader computes the views of captures together.
import { materializerOf } from "@moldau/sql";
import type { RunningTable } from "@moldau/sql-queries";
import type { RunningTopology, StoreSnapshot } from "@moldau/streams";
import type { StoreView } from "@moldau/topology";
import type { StoredQuery } from "../commands/service-state";
import type { SqlNode } from "../sql-node";

export function runningTableOf(
  { store: { state }, runner, sharedViews }: SqlNode,
  table: string,
): RunningTable | undefined {
  const id = materializerOf(state.catalog, table)?.id;
  const query = id === undefined ? undefined : state.queries.get(id);
  if (query === undefined) return undefined;
  if (query.sink.view?.isShared) return sharedViews.tableOf(query);
  const running = runner.queries.get(query.id)?.running;
  const { materialization, topology } = running?.logged ?? {};
  // The state of a replaced query has the columns of its earlier definition.
  if (!materialization || !topology || running!.query.sequence !== query.sequence) return undefined;
  const { wholeMark, store } = materialization;
  // A view that follows commits has the entry `wholeMark` in a store once its result is whole. Until then it has no snapshot.
  const wholeSnapshot = wholeMark && (() => (hasEntry(topology, wholeMark) ? topology.snapshot(store) : undefined));
  return { materialization, topology, applicationId: query.applicationId, wholeSnapshot };
}

function hasEntry(topology: RunningTopology, { store, key }: { store: string; key: string }): boolean {
  const snapshot: StoreSnapshot = topology.snapshot(store);
  const isPresent = (snapshot.store as Extract<StoreView<string>, { kind: "keyValue" }>).get(key) !== null;
  snapshot.close();
  return isPresent;
}

/**
 * Calls `read` when the views are at the same cut (the source offsets of one database commit), or after `waitMs`. The shared
 * graph and the topologies take their cuts separately, so they count as aligned only if they read different captures.
 */
export async function atOneCut<T>(
  node: SqlNode,
  applicationIds: readonly string[],
  waitMs: number,
  read: (isAligned: boolean) => T,
): Promise<T> {
  const { store, sharedViews, runtime } = node;
  const queries = [...store.state.queries.values()].filter(({ applicationId }) =>
    applicationIds.includes(applicationId),
  );
  const shared = queries.filter(({ sink }) => sink.view?.isShared);
  if (shared.length === 0) return runtime.atOneCut(applicationIds, waitMs, read);
  await sharedViews.untilAligned(shared, waitMs);
  const standalone = queries.filter((query) => !shared.includes(query));
  if (standalone.length === 0) return read(sharedViews.areAligned(shared));
  const ofShared = capturesOf(shared, node);
  const areRelated = [...capturesOf(standalone, node)].some((capture) => ofShared.has(capture));
  const ids = standalone.map(({ applicationId }) => applicationId);
  return runtime.atOneCut(ids, waitMs, (isAligned) => read(isAligned && !areRelated && sharedViews.areAligned(shared)));
}

/** The captures whose tables the views read, also through other views. */
function capturesOf(views: readonly StoredQuery[], { store: { state }, captures }: SqlNode): Set<string> {
  const topics = new Set(views.map(({ sink }) => sink.topic));
  for (const topic of topics)
    for (const { sink, sources } of state.queries.values())
      if (sink.topic === topic) for (const source of sources) topics.add(source.topic);
  return new Set([...topics].flatMap((topic) => captures.marks.markOf(topic)?.capture ?? []));
}
