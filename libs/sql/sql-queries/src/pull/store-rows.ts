// Pull queries on a table that a persistent query materializes: each partition is read from the state store of the
// server that has its active task.
import { setTimeout as delay } from "node:timers/promises";
import { backoffMs, groupBy, timerMs } from "@moldau/base";
import type { Row } from "@moldau/rows";
import { HttpError } from "@moldau/services-kit";
import type { Access, Materialization } from "@moldau/sql";
import { StreamsRuntimeError } from "@moldau/streams";
import type { KeyValueEntry, StoreView, WindowEntry } from "@moldau/topology";
import type { QueryHost, RunningTable } from "../host";
import type { QueryRequest, Services } from "../prepared-query";
import type { QueryRun } from "../running/query-run";
import type { RowScan, RowVisitor } from "./row-scan";
import { NOT_COMPUTED, type Pinned, snapshotOf, whileReadable } from "./view-snapshots";

/** How long a query waits for partitions that are moving or being restored. */
const UNAVAILABLE_MS_MAX = 15_000;
/** Long enough for a small view that was just created. */
const NOT_COMPUTED_MS_MAX = 1_000;
const BACKOFF = { firstMs: 10, maxMs: 250 };

type Entry = KeyValueEntry<Row, unknown> & Partial<WindowEntry<Row, unknown>>;

/**
 * Retries while partitions are unavailable, except those of which some rows have been returned. Resolves with false, before any row, if
 * the table is a view that has no whole result yet.
 */
export async function readStores(
  scan: RowScan,
  request: QueryRequest,
  { host, peers, pinned }: Services,
  run: QueryRun,
  visit: RowVisitor,
): Promise<boolean> {
  const { name } = scan.source;
  const done = new Set<number>();
  let isPartlyRead = false;
  const tracked: RowVisitor = (row) => {
    isPartlyRead = true;
    return visit(row);
  };
  const attempt = async (): Promise<void> => {
    const table = tableOf(name, host);
    const places = table.topology.queryMetadataForStore(table.materialization.store);
    const remote = table.materialization.wholeMark && pinned?.remote;
    for (const [partition, keys] of keysByPartition(table, scan.access, places.length)) {
      if (done.has(partition) || run.isSatisfied) continue;
      const { isLocal, activeHost } = places[partition]!;
      if (remote) await peers.read({ url: remote.url, partition, pin: remote.id }, scan, request, run, tracked);
      else if (isLocal || pinned?.local?.has(name))
        await readPartition(table, { partition, keys, pinned }, scan, run, tracked);
      else if (activeHost === undefined) throw new HttpError(503, `partition ${partition} is moving`);
      else await peers.read({ url: activeHost, partition }, scan, request, run, tracked);
      done.add(partition);
      isPartlyRead = false;
    }
  };
  // A pinned snapshot does not return once it is lost.
  const mayRetry = () => !isPartlyRead && !(pinned && scan.source.view?.followsCommits);
  for (let waitedMs = 0; waitedMs <= NOT_COMPUTED_MS_MAX; waitedMs += BACKOFF.maxMs) {
    if (waitedMs > 0) await delay(timerMs(BACKOFF.maxMs), undefined, { signal: run.signal });
    try {
      await retrying(name, run, attempt, mayRetry);
      return true;
    } catch (error) {
      if (!(error instanceof HttpError) || error.status !== NOT_COMPUTED) throw error;
    }
  }
  return false;
}

/** Repeats `attempt` while the tasks of the tables are moving or being restored. */
export async function retrying<T>(
  tables: string,
  run: QueryRun,
  attempt: () => Promise<T>,
  mayRetry = () => true,
): Promise<T> {
  for (let waitedMs = 0, retries = 0; ; retries++) {
    try {
      return await attempt();
    } catch (error) {
      if (!isUnavailable(error) || run.signal.aborted) throw error;
      if (!mayRetry() || waitedMs >= UNAVAILABLE_MS_MAX) {
        throw new HttpError(503, `Table ${tables} is unavailable; try again. Cause: ${error.message}`);
      }
    }
    const waitMs = backoffMs(BACKOFF, retries, Math.random());
    waitedMs += waitMs;
    await delay(timerMs(waitMs), undefined, { signal: run.signal });
  }
}

/** Serves one partition to another server. */
export function readLocalPartition(scan: RowScan, partition: number, { host, pinned }: Services, run: QueryRun) {
  return withHttpErrors(async () => {
    const table = tableOf(scan.source.name, host);
    const count = table.topology.queryMetadataForStore(table.materialization.store).length;
    const keys = scan.access.keys && (keysByPartition(table, scan.access, count).get(partition) ?? []);
    await readPartition(table, { partition, keys, pinned }, scan, run, (row) => run.emit(row));
  });
}

/** For a request of another server, which retries after the status 503. */
export async function withHttpErrors<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw isUnavailable(error) ? new HttpError(503, error.message) : error;
  }
}

function isUnavailable(error: unknown): error is Error {
  if (error instanceof StreamsRuntimeError) return error.code === "STORE_UNAVAILABLE";
  return error instanceof HttpError && error.status === 503;
}

export function tableOf(name: string, host: QueryHost): RunningTable {
  const table = host.runningQueryOf(name);
  if (table === undefined) throw new HttpError(503, `the query that writes ${name} is not running`);
  return table;
}

/** The partitions to read, each with the keys to look up; undefined for a scan. */
function keysByPartition(
  { materialization, topology }: RunningTable,
  { keys }: Access,
  count: number,
): Map<number, readonly Row[] | undefined> {
  if (keys === undefined || !materialization.isKeyRouted)
    return new Map(Array.from({ length: count }, (_, partition) => [partition, keys]));
  return groupBy(keys, (key) => topology.queryMetadataForKey(materialization.store, key).partition);
}

async function readPartition(
  table: RunningTable,
  { partition, keys, pinned }: { partition: number; keys: readonly Row[] | undefined; pinned: Pinned | undefined },
  scan: RowScan,
  run: QueryRun,
  visit: RowVisitor,
): Promise<void> {
  const { materialization, topology } = table;
  const entriesOf = (view: StoreView) =>
    keys
      ? lookUp(view as StoreView<Row>, keys, scan.access)
      : scanStore(view as StoreView<Row>, materialization, scan.access);
  const visitEntry = (entry: Entry) => {
    const row = materialization.rowOf(entry.key, entry.value, entry.timestampMs, entry.window);
    return row !== null && scan.matches(row) ? visit(row) : undefined;
  };
  if (materialization.wholeMark) {
    const shared = pinned?.local?.get(scan.source.name);
    const snapshot = shared ?? snapshotOf(table);
    if (snapshot === undefined) throw new HttpError(NOT_COMPUTED, `${scan.source.name} is being computed`);
    const entries = whileReadable(snapshot, () => entriesOf(snapshot.store));
    return run.forEach(entries, visitEntry).finally(() => shared ?? snapshot.close());
  }
  await run.forEach(entriesOf(topology.store(materialization.store, { partition })), visitEntry);
  if (keys === undefined && !topology.queryMetadataForStore(materialization.store)[partition]?.isLocal) {
    throw new HttpError(503, `partition ${partition} has moved during the scan`);
  }
}

function* lookUp(view: StoreView<Row>, keys: readonly Row[], { windowStart }: Access): Iterable<Entry> {
  for (const key of keys) {
    if (view.kind === "window") yield* view.fetch(key, { fromMs: windowStart.from, toMs: windowStart.to });
    else if (view.kind === "session") yield* view.fetch(key);
    else {
      const found = view.kind === "keyValue" ? view.getTimestamped(key) : view.get(key);
      if (found !== null) yield { key, ...found };
    }
  }
}

function scanStore(
  view: StoreView<Row>,
  { hasPlainKeys }: Materialization,
  { keyRange, windowStart }: Access,
): Iterable<Entry> {
  if (view.kind === "window") return view.fetchAll({ fromMs: windowStart.from, toMs: windowStart.to });
  if (view.kind !== "keyValue" || keyRange === undefined || !hasPlainKeys) return view.all();
  // The store orders strings by their UTF-8, which agrees with SQL for bounds without characters from U+D800 on.
  const boundOf = (text: string | undefined) => (text === undefined || /[\ud800-\uffff]/.test(text) ? null : [text]);
  return view.range(boundOf(keyRange.from), boundOf(keyRange.to));
}
