// On the leader, repairs the tables of copies. A copy is a capture (a source connector) and a sink that writes its tables to
// another database. The sink lists the tables that need a repair in that database. A review reads the list and repairs them.
// It takes a thread, so it runs only after a change of the leader or of the writing cluster, during an incident, and at long
// intervals.
import { isCapture, SOURCE_CONNECTOR_KEY } from "@moldau/extensions";
import { type Copy, CopySchemas } from "./copy-schemas";
import { Reconciler } from "./reconciler";
import type { Services } from "./services";
import { unlessUnsupported } from "./standby-gate";

const POLL_MS = 5_000;
const RETRY_MS = 10_000;
/** Failed comparisons of large tables take at most a quarter of the time. */
const PAUSE_FACTOR = 3;
const REVIEW_MS = 600_000;
/** The interval of reviews if incidents cannot be read, as with Apache Kafka, which stores none. */
const REVIEW_WITHOUT_INCIDENTS_MS = 60_000;
/** The key of such an incident is this prefix, followed by the name of the source's table. */
const INCIDENT_PREFIX = "pending-repair:";

interface Review {
  readonly atMs: number;
  /**
   * When this cluster last became the one that writes to the copy, instead of its standby. A change makes another review due.
   * Undefined if reading the list has failed.
   */
  readonly sinceMs: number | undefined;
  /** The tables that have failed, or could not be compared yet. */
  readonly unfinished: readonly string[];
  readonly pauseMs: number;
}

export class CopyRepairs {
  /** The reviews, by sink. */
  private readonly reviews = new Map<string, Review>();
  private readonly reconciler: Reconciler;
  readonly schemas: CopySchemas;
  private running: { readonly copy: Copy; readonly cancel: AbortController } | undefined;
  private isStopped = false;

  constructor(private readonly services: Services) {
    const onError = ({ message }: Error) => services.log("warn", `cannot check the copies for repairs: ${message}`);
    this.reconciler = new Reconciler(() => this.reconcile(), onError);
    this.schemas = new CopySchemas(services, () => this.copies());
  }

  /** Call it when the connectors or the leader have changed. */
  update(): void {
    const { running } = this;
    if (running && !this.isCurrent(running.copy)) running.cancel.abort();
    this.reconciler.wake();
    this.schemas.update();
  }

  stop(): void {
    this.isStopped = true;
    this.reconciler.close();
    this.schemas.stop();
    this.running?.cancel.abort();
  }

  /** Returns the copies whose source and sink are both meant to run. Only the leader has any. */
  private copies(): Copy[] {
    const { group, store } = this.services;
    const { connectors } = store.config;
    if (!group.isLeader || this.isStopped) return [];
    return [...connectors.values()].flatMap((sink) => {
      const source = connectors.get(sink.config[SOURCE_CONNECTOR_KEY]?.trim() ?? "");
      const isStarted = source?.targetState === "STARTED" && sink.targetState === "STARTED";
      return isStarted && isCapture(source.config) ? { source, sink } : [];
    });
  }

  private isCurrent({ source, sink }: Copy): boolean {
    return this.copies().some(
      (each) => each.source.revision === source.revision && each.sink.revision === sink.revision,
    );
  }

  private async reconcile(): Promise<number | undefined> {
    const { store, settings, standbyGate } = this.services;
    const copies = this.copies();
    for (const name of this.reviews.keys())
      if (!copies.some(({ sink }) => sink.name === name)) this.reviews.delete(name);
    if (copies.length === 0) return undefined;
    if (!standbyGate.tryPass()) return POLL_MS;
    const topic = settings.topics.config.name;
    const sinceMs = (await store.admin.mirror({ action: "check", topic }).catch(unlessUnsupported)).term?.sinceMs ?? 0;
    const workloads = (await store.admin.describeWorkloads({ withIncidents: true }).catch(() => undefined))?.workloads;
    for (const copy of copies) {
      const reported = (workloads ?? [])
        .flatMap(({ kind, name, incidents }) => (kind === "connector" && name === copy.sink.name ? incidents : []))
        .flatMap(({ key }) => (key.startsWith(INCIDENT_PREFIX) ? key.slice(INCIDENT_PREFIX.length) : []));
      const last = this.reviews.get(copy.sink.name);
      const ageMs = performance.now() - (last?.atMs ?? -Infinity);
      const isDue =
        last?.sinceMs !== sinceMs ||
        ageMs > (workloads ? REVIEW_MS : REVIEW_WITHOUT_INCIDENTS_MS) ||
        [...reported, ...last.unfinished].some((table) => this.canCompare(copy, table));
      if (isDue && ageMs >= (last?.pauseMs ?? 0) && this.isCurrent(copy))
        this.reviews.set(copy.sink.name, await this.review(copy, { sinceMs, reported }));
    }
    return POLL_MS;
  }

  /** Whether the capture has finished the table's snapshot. A shortened status omits the tables that are in sync first. */
  private canCompare({ source }: Copy, table: string): boolean {
    const status = this.services.store.statuses.tables.get(source.name);
    const state = status?.tables.find(({ name }) => name === table)?.state;
    if (state === undefined) return status !== undefined && status.tables.length < status.table_count;
    return state !== "SNAPSHOTTING" && state !== "SKIPPED";
  }

  private async review(copy: Copy, { sinceMs, reported }: { sinceMs: number; reported: string[] }): Promise<Review> {
    const { services } = this;
    const beganMs = performance.now();
    const unfinished: string[] = [];
    let hasReadList = false;
    let hasFailed = false;
    const fail = (what: string, { message }: Error): void => {
      hasFailed = true;
      if (this.isCurrent(copy)) services.log("warn", `connector ${copy.sink.name}: ${what}: ${message}`);
    };
    try {
      const pending = await services.runtime.pendingRepairs(services.resolve(copy.sink.config));
      hasReadList = true;
      for (const table of new Set([...pending, ...reported])) {
        if (!this.canCompare(copy, table) || !this.isCurrent(copy)) unfinished.push(table);
        else
          await this.repair(copy, table).catch((error: Error) => {
            unfinished.push(table);
            fail(`the repair of ${table} has failed, and will be retried`, error);
          });
      }
    } catch (error) {
      fail("cannot read which tables need a repair", error as Error);
    }
    const atMs = performance.now();
    const pauseMs = hasFailed ? Math.max(RETRY_MS, PAUSE_FACTOR * (atMs - beganMs)) : 0;
    return { atMs, sinceMs: hasReadList ? sinceMs : undefined, unfinished, pauseMs };
  }

  private async repair(copy: Copy, table: string): Promise<void> {
    const { services } = this;
    const cancel = new AbortController();
    this.running = { copy, cancel };
    try {
      await services.runtime.verify(services.resolve(copy.source.config), {
        table,
        sink: services.resolve(copy.sink.config),
        repairs: "pending",
        signal: cancel.signal,
        onProgress() {},
      });
      services.log("info", `connector ${copy.sink.name}: ${table} has been compared with its copy`);
    } finally {
      this.running = undefined;
    }
  }
}
