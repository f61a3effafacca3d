import { FILES_AT_ONCE } from "@moldau/disk";
import type { RoleContext } from "@moldau/host";
import type { LogStore } from "@moldau/segment-store";
import { hasDemotions, hasFullDirectory } from "@moldau/metadata";
import { forEachLimited, repeatAligned, type Repetition } from "@moldau/timers";
import type { StrayLogs } from "../directories/stray-logs";
import type { HostedPartition } from "./hosted-partition";
import type { IsrChanges } from "../replication/isr-changes";
import type { SetAsideFiles } from "../replication/set-aside-files";
import type { Partitions } from "./partitions";

const TICK_MS = 1_000;
const EVERY_TICK = 0;
/** A tick may come slightly early, which must not delay a chore until the next one. */
const TICK_JITTER_MS = 50;
const SNAPSHOT_INTERVAL_MS = 60_000;
/** Replaying less than this after a crash is cheaper than a periodic snapshot. */
const SNAPSHOT_AFTER_BYTES = 64 * 1024;
/** How often the store frees half of its idle read buffers. */
const SHRINK_INTERVAL_MS = 10_000;
/** How often retention runs while a disk is full, or a tenant is at its limit. */
const FULL_DISK_RETENTION_MS = 2_000;

interface Chore {
  everyMs: () => number;
  lastMs: number;
  running?: Promise<void> | undefined;
  run: () => Promise<void> | void;
}

/**
 * All periodic work, driven by one timer: flushes, checkpoints, retention, file deletion, producer expiry, producer snapshots, and
 * followers that fell behind. A chore never overlaps with itself. It does not wait for the others, because a write may wait for the space
 * that retention frees.
 */
export class Housekeeping {
  readonly #context: RoleContext<"broker">;
  readonly #store: LogStore;
  readonly #partitions: Partitions;
  readonly #isrChanges: IsrChanges;
  readonly #chores: Chore[];
  /**
   * Whether any broker reported a full disk or a damaged replica at the last check. One more pass is needed after the last
   * report ends.
   */
  #hadDemotions = false;
  #isTenantFull = () => false;
  #timer: Repetition | undefined;

  constructor(
    context: RoleContext<"broker">,
    store: LogStore,
    partitions: Partitions,
    isrChanges: IsrChanges,
    setAside: SetAsideFiles,
    strays: StrayLogs,
  ) {
    this.#context = context;
    this.#store = store;
    this.#partitions = partitions;
    this.#isrChanges = isrChanges;
    const { config, clock } = context;
    const chore = (every: number | Chore["everyMs"], run: Chore["run"]): Chore => ({
      everyMs: typeof every === "number" ? () => every : every,
      lastMs: clock.monotonicMs(),
      run,
    });
    const retentionMs = config.number("log.retention.check.interval.ms");
    const isAnyFull = () => store.directories().some(({ isFull }) => isFull) || this.#isTenantFull();
    this.#chores = [
      chore(EVERY_TICK, () => store.checkSpace()),
      chore(EVERY_TICK, () => store.runFlushes(clock.nowMs())),
      chore(EVERY_TICK, () => store.runDeletions(clock.nowMs())),
      chore(config.number("replica.high.watermark.checkpoint.interval.ms"), () => store.writeCheckpoints()),
      chore(
        () => (isAnyFull() ? Math.min(retentionMs, FULL_DISK_RETENTION_MS) : retentionMs),
        () => this.retain(),
      ),
      chore(config.number("producer.id.expiration.check.interval.ms"), () => this.#expireProducers()),
      chore(retentionMs, () => setAside.expire()),
      chore(SHRINK_INTERVAL_MS, () => store.shrinkBuffers()),
      chore(SNAPSHOT_INTERVAL_MS, () => this.#shortenReplays()),
      chore(config.number("replica.lag.time.max.ms") / 2, () => this.#lookForLaggards()),
      chore(EVERY_TICK, () => this.#watchFullFollowers()),
      chore(EVERY_TICK, () => strays.review()),
    ];
  }

  /**
   * Makes retention run more often while a tenant is at its storage limit, because only retention frees the space of deleted
   * records.
   */
  followTenants(storage: { readonly isAnyAtLimit: boolean }): void {
    this.#isTenantFull = () => storage.isAnyAtLimit;
  }

  add(everyMs: number, run: Chore["run"]): void {
    this.#chores.push({ everyMs: () => everyMs, lastMs: this.#context.clock.monotonicMs(), run });
  }

  start(): void {
    this.#timer = repeatAligned(TICK_MS, () => this.#tick());
  }

  async stop(): Promise<void> {
    this.#timer?.stop();
    this.#timer = undefined;
    for (const { running } of this.#chores) await running;
  }

  /** Writes the producer snapshots of all partitions with appends since the last one, before a stop. */
  async writeSnapshots(): Promise<void> {
    await forEachLimited([...this.#partitions.all()], FILES_AT_ONCE, async (hosted) => {
      if (!hosted.isBusy) await hosted.snapshots.write();
      this.#context.onStopProgress?.();
    });
  }

  /** Writes the producer snapshots that shorten the replay after a crash. It writes one at a time, to leave the disk to appends. */
  async #shortenReplays(): Promise<void> {
    for (const { isBusy, snapshots } of this.#partitions.all()) {
      if (this.#timer === undefined) return;
      if (!isBusy && snapshots.replayBytes >= SNAPSHOT_AFTER_BYTES) await snapshots.write();
    }
  }

  /** Deletes expired segments, and updates the partitions' log start offsets. */
  async retain(): Promise<void> {
    await this.#store.runRetention(this.#context.clock.nowMs(), this.#partitions.retentionLimit);
    for (const hosted of this.#partitions.all()) {
      const { replica, log } = hosted;
      if (log.logStartOffset <= replica.logStartOffset) continue;
      replica.onLogStartOffset(log.logStartOffset);
      hosted.settle();
    }
  }

  #tick(): void {
    const nowMs = this.#context.clock.monotonicMs();
    for (const chore of this.#chores) {
      if (chore.running || nowMs - chore.lastMs < chore.everyMs() - TICK_JITTER_MS) continue;
      chore.lastMs = nowMs;
      chore.running = Promise.resolve()
        .then(chore.run)
        .catch((error: unknown) => this.#context.telemetry.log.error({ err: error }, "housekeeping failed"))
        .finally(() => (chore.running = undefined));
    }
  }

  #expireProducers(): void {
    const nowMs = this.#context.clock.nowMs();
    for (const { replica } of this.#partitions.all()) replica.expireProducers(nowMs);
  }

  /**
   * Tells the led partitions which followers have full disks. A follower without disk space would hold back all commits
   * until `replica.lag.time.max.ms` is over.
   */
  #watchFullFollowers(): void {
    const { image } = this.#context.observer;
    const hadDemotions = this.#hadDemotions;
    this.#hadDemotions = [...image.brokers.keys()].some((id) => hasDemotions(image, id));
    if (!hadDemotions && !this.#hadDemotions) return;
    for (const hosted of this.#partitions.all()) {
      const state = hosted.replica.isLeader && image.partition(hosted.topicId, hosted.partition);
      if (!state) continue;
      hosted.replica.onFullDisks((id) => hasFullDirectory(image, state, id));
      this.#isrChanges.note(hosted);
    }
  }

  #lookForLaggards(): void {
    const replicated = (hosted: HostedPartition) => hosted.replica.isLeader && hosted.replica.replicas.length > 1;
    for (const hosted of this.#partitions.all()) if (replicated(hosted)) this.#isrChanges.note(hosted);
  }
}
