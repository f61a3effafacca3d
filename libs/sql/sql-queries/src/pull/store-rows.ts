// Pull queries on a table that a persistent query materializes: each partition is read from the state store of the
// server that has its active task.
import { setTimeout as delay } from "node:timers/promises";
import { backoffMs, timerMs } from "@moldau/base";
import type { Row } from "@moldau/rows";
import { HttpError } from "@moldau/services-kit";
import type { Access, Materialization, Source } from "@moldau/sql";
import { StreamsRuntimeError } from "@moldau/streams";
import type { KeyValueEntry, StoreView, WindowEntry } from "@moldau/topology";
import type { QueryHost, RunningTable } from "../host";
import type { QueryRequest, Services } from "../prepared-query";
import type { QueryRun } from "../running/query-run";
import type { RowScan, RowVisitor } from "./row-scan";

/** How long a query waits for partitions that are moving or being restored. */
const UNAVAILABLE_MS_MAX = 15_000;
const BACKOFF = { firstMs: 10, maxMs: 250 };

type Entry = KeyValueEntry<Row, unknown> & Partial<WindowEntry<Row, unknown>>;

/** Retries while partitions are unavailable, except those of which some rows have been returned. */
export async function readStores(
  scan: RowScan,
  request: QueryRequest,
  { host, peers }: Services,
  run: QueryRun,
  visit: RowVisitor,
): Promise<void> {
  const done = new Set<number>();
  let isPartlyRead = false;
  const tracked: RowVisitor = (row) => {
    isPartlyRead = true;
    return visit(row);
  };
  const attempt = async (): Promise<void> => {
    const table = tableOf(scan.source, host);
    const places = table.topology.queryMetadataForStore(table.materialization.store);
    for (const [partition, keys] of keysByPartition(table, scan.access, places.length)) {
      if (done.has(partition) || run.isSatisfied) continue;
      const { isLocal, activeHost } = places[partition]!;
      if (isLocal) await readPartition(table, partition, keys, scan, run, tracked);
      else if (activeHost === undefined) throw new HttpError(503, `partition ${partition} is moving`);
      else await peers.read({ url: activeHost, partition }, scan, request, run, tracked);
      done.add(partition);
      isPartlyRead = false;
    }
  };
  for (let waitedMs = 0, retries = 0; ; retries++) {
    try {
      return await attempt();
    } catch (error) {
      if (!isUnavailable(error) || run.signal.aborted) throw error;
      if (isPartlyRead || waitedMs >= UNAVAILABLE_MS_MAX) {
        throw new HttpError(503, `Table ${scan.source.name} is unavailable; try again. Cause: ${error.message}`);
      }
    }
    const waitMs = backoffMs(BACKOFF, retries, Math.random());
    waitedMs += waitMs;
    await delay(timerMs(waitMs), undefined, { signal: run.signal });
  }
}

/** Serves one partition to another server. */
export async function readLocalPartition(scan: RowScan, partition: number, host: QueryHost, run: QueryRun) {
  try {
    const table = tableOf(scan.source, host);
    const count = table.topology.queryMetadataForStore(table.materialization.store).length;
    const keys = scan.access.keys && (keysByPartition(table, scan.access, count).get(partition) ?? []);
    await readPartition(table, partition, keys, scan, run, (row) => run.emit(row));
  } catch (error) {
    throw isUnavailable(error) ? new HttpError(503, error.message) : error;
  }
}

function isUnavailable(error: unknown): error is Error {
  if (error instanceof StreamsRuntimeError) return error.code === "STORE_UNAVAILABLE";
  return error instanceof HttpError && error.status === 503;
}

function tableOf({ name }: Source, host: QueryHost): RunningTable {
  const table = host.runningQueryOf(name);
  if (table === undefined) throw new HttpError(503, `the query that writes ${name} is not running`);
  return table;
}

/** The partitions to read, each with the keys to look up; undefined for a scan. */
function keysByPartition({ materialization, topology }: RunningTable, { keys }: Access, count: number) {
  const routes = new Map<number, readonly Row[] | undefined>();
  if (keys === undefined || !materialization.isKeyRouted) {
    for (let partition = 0; partition < count; partition++) routes.set(partition, keys);
    return routes;
  }
  for (const key of keys) {
    const { partition } = topology.queryMetadataForKey(materialization.store, key);
    if (!(routes.get(partition) as Row[] | undefined)?.push(key)) routes.set(partition, [key]);
  }
  return routes;
}

async function readPartition(
  { materialization, topology }: RunningTable,
  partition: number,
  keys: readonly Row[] | undefined,
  scan: RowScan,
  run: QueryRun,
  visit: RowVisitor,
): Promise<void> {
  const view = topology.store(materialization.store, { partition }) as StoreView<Row>;
  await run.forEach(keys ? lookUp(view, keys, scan.access) : scanStore(view, materialization, scan.access), (entry) => {
    const row = materialization.rowOf(entry.key, entry.value, entry.timestampMs, entry.window);
    return row !== null && scan.matches(row) ? visit(row) : undefined;
  });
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
