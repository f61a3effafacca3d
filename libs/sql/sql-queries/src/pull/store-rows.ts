// Pull queries on a table that a persistent query materializes: each partition is read from the state store of the
// server that has its active task.
import { setTimeout as delay } from "node:timers/promises";
import { backoffMs, timerMs } from "@moldau/base";
import type { Row } from "@moldau/rows";
import { HttpError } from "@moldau/services-kit";
import { type Access, columnsOf, type Materialization, type Source } from "@moldau/sql";
import { StreamsRuntimeError } from "@moldau/streams";
import type { KeyValueEntry, StoreView, WindowEntry } from "@moldau/topology";
import type { QueryHost, RunningTable, ViewSnapshot } from "../host";
import type { QueryRequest, Services } from "../prepared-query";
import type { QueryRun } from "../running/query-run";
import { isReadable } from "./readable-views";
import type { RowScan, RowVisitor } from "./row-scan";
import { NOT_COMPUTED, whileReadable } from "./view-snapshots";

/** How long a query waits for partitions that are moving or being restored. */
const UNAVAILABLE_MS_MAX = 15_000;
/** A range of whole numbers up to this size is read by lookups. */
const RANGE_KEYS_MAX = 1_000;
const BACKOFF = { firstMs: 10, maxMs: 250 };

type Entry = KeyValueEntry<Row, unknown> & Partial<WindowEntry<Row, unknown>>;

/**
 * Retries while partitions are unavailable, except those of which some rows have been returned. Resolves with false if the table is a
 * view that has no whole result yet, or a wrong one. `done` collects the partitions that have been read, and that another call then omits.
 */
export async function readStores(
  scan: RowScan,
  request: QueryRequest,
  services: Services,
  run: QueryRun,
  visit: RowVisitor,
  done = new Set<number>(),
): Promise<boolean> {
  const { host, peers, pinned } = services;
  const { name } = scan.source;
  let isPartlyRead = false;
  const tracked: RowVisitor = (row) => {
    isPartlyRead = true;
    return visit(row);
  };
  const attempt = async (): Promise<void> => {
    const table = tableOf(name, host);
    const places = table.topology.queryMetadataForStore(table.materialization.store);
    // Only a view that follows commits has `wholeSnapshot`. If the query has pinned it at a commit, it is read where the pin
    // is.
    const remote = table.wholeSnapshot && pinned?.remote;
    for (const [partition, keys] of keysByPartition(table, keysOf(scan), places.length)) {
      if (done.has(partition) || run.isSatisfied) continue;
      const { isLocal, activeHost } = places[partition]!;
      if (remote) await peers.read({ url: remote.url, partition, pin: remote.id }, scan, request, run, tracked);
      else if (isLocal || pinned?.local?.has(name))
        await readPartition(table, { partition, keys, services }, scan, run, tracked);
      else if (activeHost === undefined) throw new HttpError(503, `partition ${partition} is moving`);
      else await peers.read({ url: activeHost, partition }, scan, request, run, tracked);
      done.add(partition);
      isPartlyRead = false;
    }
  };
  // A pin is the snapshot of a view that this query holds. If it is lost, a retry cannot get it back.
  const isPinned = scan.source.view?.isShared && (pinned?.remote ?? pinned?.local?.has(name));
  try {
    await retrying(name, run, attempt, () => !isPartlyRead && !isPinned);
    return true;
  } catch (error) {
    if (error instanceof HttpError && error.status === NOT_COMPUTED) return false;
    throw error;
  }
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
export function readLocalPartition(scan: RowScan, partition: number, services: Services, run: QueryRun) {
  return withHttpErrors(async () => {
    const table = tableOf(scan.source.name, services.host);
    const count = table.topology.queryMetadataForStore(table.materialization.store).length;
    const wanted = keysOf(scan);
    const keys = wanted && (keysByPartition(table, wanted, count).get(partition) ?? []);
    await readPartition(table, { partition, keys, services }, scan, run, (row) => run.emit(row));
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

/** The rows of a view that follows commits. Undefined unless they are a whole result without a fault. @throws if it runs elsewhere */
export function readableSnapshotOf(view: Source, host: QueryHost): ViewSnapshot | undefined {
  return host.whyUnreadable(view) === undefined ? tableOf(view.name, host).wholeSnapshot?.() : undefined;
}

/** The keys to look up; undefined for a scan. The store of a view has its keys as text, in which numbers have another order. */
function keysOf({ source, access: { keys, leadingRange } }: RowScan): readonly Row[] | undefined {
  const [column, other] = columnsOf(source, "key");
  if (keys || !source.view || other || !["INTEGER", "BIGINT", "DATE"].includes(column!.type.kind)) return keys;
  const { from, to } = leadingRange;
  if (typeof from !== "number" || typeof to !== "number" || to - from >= RANGE_KEYS_MAX) return undefined;
  return Array.from({ length: Math.max(0, to - from + 1) }, (_, index) => [from + index]);
}

/** The partitions to read, each with the keys to look up; undefined for a scan. */
function keysByPartition(
  { materialization, topology }: RunningTable,
  keys: readonly Row[] | undefined,
  count: number,
): Map<number, readonly Row[] | undefined> {
  if (keys === undefined || !materialization.isKeyRouted)
    return new Map(Array.from({ length: count }, (_, partition) => [partition, keys]));
  return Map.groupBy(keys, (key) => topology.queryMetadataForKey(materialization.store, key).partition);
}

/** Reads a local partition, by `keys` or with a scan. A view that follows commits is read from a snapshot. */
async function readPartition(
  table: RunningTable,
  { partition, keys, services }: { partition: number; keys: readonly Row[] | undefined; services: Services },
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
  const notComputed = () => new HttpError(NOT_COMPUTED, `${scan.source.name} is being computed`);
  if (table.wholeSnapshot) {
    const shared = services.pinned?.local?.get(scan.source.name);
    // Only the view's server knows its lag, and the view may have moved here since the query began.
    const stale = shared ? [] : services.host.checkFreshness(scan.source, true);
    const snapshot = shared ?? readableSnapshotOf(scan.source, services.host);
    if (snapshot === undefined) throw notComputed();
    run.warnOfStaleness(stale);
    const reading = keys
      ? run.forEach(
          whileReadable(snapshot, () => entriesOf(snapshot.store)),
          visitEntry,
        )
      : services.views.read(table, snapshot, scan, run, visit);
    return reading.finally(() => shared ?? snapshot.close());
  }
  if (!isReadable(scan.source, services.host)) throw notComputed();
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
