// Gives pull queries access to the state of persistent queries. A query either has a topology of its own with state stores, or
// is a view in the shared graph, in which the leader computes the views of captures together.
import { materializerOf } from "@moldau/sql";
import type { RunningTable } from "@moldau/sql-queries";
import type { SqlNode } from "../sql-node";

export function runningTableOf(
  { store: { state }, runner, sharedViews }: SqlNode,
  table: string,
): RunningTable | undefined {
  const id = materializerOf(state.catalog, table)?.id;
  const query = id === undefined ? undefined : state.queries.get(id);
  if (query === undefined) return undefined;
  if (query.sink.view?.isShared) return sharedViews.tableOf(query);
  const hosted = runner.queries.get(query.id);
  const running = hosted?.running;
  const { materialization, topology } = running?.logged ?? {};
  // The state of a replaced query has the columns of its earlier definition.
  if (!materialization || !topology || running!.query.sequence !== query.sequence) return undefined;
  const hasInvalidRows = query.kind === "SOURCE" && hosted!.hasIncident("invalid_row");
  return { materialization, topology, applicationId: query.applicationId, hasInvalidRows };
}

/** Calls `read` as soon as these shared views show the same commit of their database, or with false after `waitMs`. */
export async function atOneCut<T>(
  { store, sharedViews }: SqlNode,
  applicationIds: readonly string[],
  waitMs: number,
  read: (isAligned: boolean) => T,
): Promise<T> {
  const queries = [...store.state.queries.values()].filter(({ applicationId }) =>
    applicationIds.includes(applicationId),
  );
  await sharedViews.untilAligned(queries, waitMs);
  return read(sharedViews.areAligned(queries));
}
