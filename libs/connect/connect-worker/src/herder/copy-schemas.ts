/**
 * Runs on the leading worker, and applies the schema changes of source tables to their copies in other databases. It polls the
 * status of each capture (a source connector for a database), in which a table gets a new `revision` when its definition
 * changes. It also reads the incidents of each sink, which name the tables that the sink has left to the worker. A job then
 * adapts the due tables of one copy. A new leader remembers no attempts, so it checks all tables once.
 */
import { addTo } from "@moldau/base";
import type { TableStatus } from "@moldau/connect";
import type { SchemaRequest } from "@moldau/connect-tasks";
import type { StoredConnector } from "../state/config-state";
import { Reconciler } from "./reconciler";
import type { Services } from "./services";

/** A capture, and the sink that writes its tables to another database. */
export type Copy = Readonly<Record<"source" | "sink", StoredConnector>>;

const POLL_MS = 1_000;
const INCIDENTS_MS = 10_000;
const RETRY_MS = { min: 5_000, max: 120_000 };
/** The pause after a failed attempt is at least this multiple of its duration, because a rebuild can fail after a long time. */
const PAUSE_FACTOR = 3;
const JOBS_MAX = 4;
/** A snapshot that has read nothing for this long waits for a locked table. */
const STALLED_MS = 10_000;
/** Matches the keys of the incidents that ask for a job, and captures the name of the source table. */
const INCIDENT_KEY = /^(?:rebuilding-copy|outdated-columns):(.*)/s;

interface Attempt {
  readonly revision: number | undefined;
  /** Set if the attempt has failed. */
  readonly retry?: { readonly atMs: number; readonly pauseMs: number };
  readonly endedMs: number;
}

/** What the leader remembers about one copy. */
interface Watch {
  readonly copy: Copy;
  /** The attempts, by table. */
  readonly attempts: Map<string, Attempt>;
  /** The tables that are due whatever the last attempt has found. */
  readonly requested: Set<string>;
  /** The messages of the open incidents of the sink, by table. */
  reported: SchemaRequest["reported"];
  /** How far the capture's snapshots are, and since when. */
  snapshots?: { readonly progress: string; readonly sinceMs: number };
  running: AbortController | undefined;
}

export class CopySchemas {
  /** The watches, by sink. */
  private readonly watches = new Map<string, Watch>();
  private readonly reconciler: Reconciler;
  private incidentsDueMs = 0;

  /** `copies` returns the copies for which this worker is currently responsible. */
  constructor(
    private readonly services: Services,
    private readonly copies: () => readonly Copy[],
  ) {
    const onError = ({ message }: Error) => services.log("warn", `cannot check the schemas of copies: ${message}`);
    this.reconciler = new Reconciler(() => this.reconcile(), onError);
  }

  update(): void {
    this.reconciler.wake();
  }

  /** Makes a table due again after a failed resync, which may have saved rows without storing their incident. */
  review({ sink, table }: Record<"sink" | "table", string>): void {
    this.watches.get(sink)?.requested.add(table);
  }

  stop(): void {
    this.reconciler.close();
    for (const { running } of this.watches.values()) running?.abort();
  }

  private async reconcile(): Promise<number | undefined> {
    this.watchCurrent();
    if (this.watches.size === 0) return undefined;
    if (!this.services.standbyGate.tryPass()) return INCIDENTS_MS;
    if (performance.now() >= this.incidentsDueMs) await this.readIncidents();
    this.watchCurrent();
    const watches = [...this.watches.values()];
    for (const watch of watches) {
      if (watch.running || watches.filter(({ running }) => running).length >= JOBS_MAX) continue;
      const due = this.dueTables(watch);
      const gone = this.goneTables(watch);
      if (due.length + gone.length > 0) void this.run(watch, { due, gone });
    }
    return POLL_MS;
  }

  private watchCurrent(): void {
    const copies = new Map(this.copies().map((copy) => [copy.sink.name, copy]));
    for (const [name, { copy, running }] of this.watches) {
      const { source, sink } = copies.get(name) ?? {};
      if (source?.revision === copy.source.revision && sink?.revision === copy.sink.revision) continue;
      running?.abort();
      this.watches.delete(name);
    }
    for (const [name, copy] of copies)
      if (!this.watches.has(name))
        this.watches.set(name, {
          copy,
          attempts: new Map(),
          requested: new Set(),
          reported: new Map(),
          running: undefined,
        });
  }

  private async readIncidents(): Promise<void> {
    this.incidentsDueMs = performance.now() + INCIDENTS_MS;
    const described = await this.services.store.admin.describeWorkloads({ withIncidents: true }).catch(() => undefined);
    for (const { kind, name, incidents } of described?.workloads ?? []) {
      const watch = kind === "connector" ? this.watches.get(name) : undefined;
      const reported = new Map<string, string[]>();
      for (const { key, message } of incidents) {
        const table = INCIDENT_KEY.exec(key)?.[1];
        if (table !== undefined) addTo(reported, table, message);
      }
      if (watch) watch.reported = reported;
    }
  }

  /**
   * Returns the tables that need a job. A table that is being read, compared or repaired waits, because its topic still has
   * rows in the old types.
   */
  private dueTables(watch: Watch): TableStatus[] {
    const { copy, attempts, requested, reported } = watch;
    const tables = this.services.store.statuses.tables.get(copy.source.name)?.tables ?? [];
    const names = new Set(tables.map(({ name }) => name));
    for (const name of attempts.keys()) if (!names.has(name)) attempts.delete(name);
    for (const name of requested) attempts.delete(name);
    requested.clear();
    const isSnapshotting = isSnapshotAdvancing(watch, tables);
    return tables.filter(({ name, state, revision }) => {
      if (state !== "IN_SYNC" && state !== "STALE") return false;
      if (isSnapshotting && !reported.has(name)) return false;
      const last = attempts.get(name);
      if (last === undefined || last.revision !== revision) return true;
      if (last.retry) return performance.now() >= last.retry.atMs;
      return reported.has(name) && performance.now() >= last.endedMs + INCIDENTS_MS;
    });
  }

  /** Returns the tables that have an incident, but that the capture no longer lists. */
  private goneTables({ copy, reported }: Watch): string[] {
    const status = this.services.store.statuses.tables.get(copy.source.name);
    if (status === undefined || status.tables.length < status.table_count) return [];
    return [...reported.keys()].filter((name) => !status.tables.some((table) => table.name === name));
  }

  private async run(
    watch: Watch,
    { due, gone }: { due: readonly TableStatus[]; gone: readonly string[] },
  ): Promise<void> {
    const { services } = this;
    const { copy, attempts } = watch;
    watch.running = new AbortController();
    const { signal } = watch.running;
    const tables = due.map(({ name }) => name);
    const beganMs = performance.now();
    let unfinished = new Set(tables);
    try {
      const request = { tables, gone, reported: watch.reported, sink: services.resolve(copy.sink.config), signal };
      unfinished = new Set(await services.runtime.followSchemas(services.resolve(copy.source.config), request));
    } catch (error) {
      if (!signal.aborted)
        services.log(
          "info",
          `connector ${copy.sink.name}: the schemas will be checked again: ${(error as Error).message}`,
        );
    }
    const nowMs = performance.now();
    for (const { name, revision } of due) {
      const pauseMs = Math.min(RETRY_MS.max, 2 * (attempts.get(name)?.retry?.pauseMs ?? RETRY_MS.min / 2));
      const retry = { pauseMs, atMs: nowMs + Math.max(pauseMs, (PAUSE_FACTOR * (nowMs - beganMs)) / due.length) };
      attempts.set(name, unfinished.has(name) ? { revision, endedMs: nowMs, retry } : { revision, endedMs: nowMs });
    }
    watch.reported = new Map();
    if (unfinished.size > 0) this.incidentsDueMs = 0;
    watch.running = undefined;
  }
}

/** Whether a snapshot has read rows recently. Jobs wait for such a snapshot, because its events create most tables anyway. */
function isSnapshotAdvancing(watch: Watch, tables: readonly TableStatus[]): boolean {
  const progress = tables.flatMap(({ state, rows }) => (state === "SNAPSHOTTING" ? (rows ?? 0) : [])).join();
  if (watch.snapshots?.progress !== progress) watch.snapshots = { progress, sinceMs: performance.now() };
  return progress !== "" && performance.now() < watch.snapshots.sinceMs + STALLED_MS;
}
