import { timerMs, type Uuid } from "@moldau/base";
import type { RoleContext } from "@moldau/host";
import {
  CleaningAborted,
  IoThrottle,
  StorageError,
  type CleaningStats,
  type Dirtiness,
  type LogStore,
  type PartitionLog,
  type PurgeLimit,
} from "@moldau/segment-store";
import { CleanerPace } from "./cleaner-pace";
import { PurgeLimits } from "./purge-limits";
import type { HostedPartition } from "../partitions/hosted-partition";
import type { Partitions } from "../partitions/partitions";
import type { TopicSettings } from "../partitions/topic-settings";

/** One round uses no more memory than this. */
const MEMORY_MAX_BYTES = 2 ** 31 - 1;
const CHUNK_MIN_BYTES = 4 * 1024;
/** How long the cleaner skips a log after its compaction ran out of disk space. */
const NO_SPACE_BACKOFF_MS = 60_000;

/** A log that may be cleaned next. */
export interface Candidate {
  hosted: HostedPartition;
  dirtiness: Dirtiness;
  /** Whether the log was truncated, repaired or moved since `dirtiness` was computed. */
  hasChanged: () => boolean;
}

/**
 * Returns the candidate with the highest dirty ratio among those that are due. Source:
 * LogCleanerManager.grabFilthiestCompactedLog.
 */
export function dirtiestOf<C extends { dirtiness: Dirtiness }>(candidates: readonly C[]): C | undefined {
  let best: C | undefined;
  for (const one of candidates) {
    if (one.dirtiness.isDue && one.dirtiness.ratio > (best?.dirtiness.ratio ?? -1)) best = one;
  }
  return best;
}

/** The cleaner's state for its metrics. */
export interface CleanerReport {
  /** Partitions that cannot be cleaned, by log directory. */
  uncleanable: ReadonlyMap<string, { partitions: number; bytes: number }>;
  /** The highest dirty ratio, as of the last check of all logs. */
  dirtiestRatio: number;
  maxDelayMs: number;
  lastRunMs: number;
  lastRound: (CleaningStats & { elapsedMs: number }) | undefined;
}

/**
 * Compacts the logs of compacted topics, of leaders and followers alike: cleans the dirtiest log that is due, and checks again. If none is
 * due, it waits for log.cleaner.backoff.ms. At most log.cleaner.threads logs are cleaned at a time. A log that cannot be cleaned is
 * reported and skipped until the broker restarts, as in Kafka, or the topic's configuration changes.
 * Source: LogCleaner.CleanerThread, LogCleanerManager.
 */
export class LogCleaner {
  readonly #context: RoleContext<"broker">;
  readonly #store: LogStore;
  readonly #partitions: Partitions;
  readonly #throttle = new IoThrottle(Infinity);
  /** Logs that could not be cleaned, with the size of their cleanable part. */
  readonly #uncleanable = new Map<PartitionLog, { bytes: number; settings?: TopicSettings }>();
  /** When each log that ran out of disk space is tried again (monotonic ms). */
  readonly #notBeforeMs = new WeakMap<PartitionLog, number>();
  /** The compactions in progress. A round compacts one log once. */
  readonly #rounds = new Set<Promise<void>>();
  readonly #purgeLimits: PurgeLimits;
  readonly #stopping = new AbortController();
  #timer: NodeJS.Timeout | undefined;
  #checking: Promise<void> | undefined;
  #stopped = false;
  #dirtiestRatio = 0;
  #maxDelayMs = 0;
  #lastRunMs: number;
  #lastRound: CleanerReport["lastRound"];

  constructor(context: RoleContext<"broker">, store: LogStore, partitions: Partitions) {
    this.#context = context;
    this.#store = store;
    this.#purgeLimits = new PurgeLimits(context);
    this.#partitions = partitions;
    this.#lastRunMs = context.clock.nowMs();
  }

  /** Does nothing if log.cleaner.enable is false. */
  start(): void {
    if (this.#context.config.boolean("log.cleaner.enable")) this.#sleep();
  }

  /** Does not wait for rounds in progress: they end when their logs are closed. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#stopping.abort();
    clearTimeout(this.#timer);
    await this.#checking;
  }

  /** Checks all logs now, and starts the rounds that are due. Resolves when none is left to start. */
  check(): Promise<void> {
    this.#checking ??= this.#check()
      .catch((error: unknown) => this.#context.telemetry.log.error({ err: error }, "the log cleaner failed"))
      .finally(() => (this.#checking = undefined));
    return this.#checking;
  }

  /** Resolves when no round is in progress. */
  async idle(): Promise<void> {
    await this.#checking;
    while (this.#rounds.size > 0) {
      await Promise.all(this.#rounds);
      await this.#checking;
    }
  }

  report(): CleanerReport {
    const uncleanable = new Map<string, { partitions: number; bytes: number }>();
    for (const { path } of this.#store.directories()) uncleanable.set(path, { partitions: 0, bytes: 0 });
    for (const [log, { bytes }] of this.#uncleanable) {
      const sum = uncleanable.get(log.directory);
      if (!sum) continue;
      sum.partitions++;
      sum.bytes += bytes;
    }
    return {
      uncleanable,
      dirtiestRatio: this.#dirtiestRatio,
      maxDelayMs: this.#maxDelayMs,
      lastRunMs: this.#lastRunMs,
      lastRound: this.#lastRound,
    };
  }

  #sleep(): void {
    if (this.#stopped) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(
      () => {
        void this.check().then(() => this.#sleep());
      },
      timerMs(this.#context.config.number("log.cleaner.backoff.ms")),
    );
    this.#timer.unref();
  }

  async #check(): Promise<void> {
    const { config, clock } = this.#context;
    while (!this.#stopped && this.#rounds.size < config.number("log.cleaner.threads")) {
      const candidates = await this.#candidates();
      this.#lastRunMs = clock.nowMs();
      this.#dirtiestRatio = Math.max(0, ...candidates.map(({ dirtiness }) => dirtiness.ratio));
      this.#maxDelayMs = Math.max(0, ...candidates.map(({ dirtiness }) => dirtiness.delayMs));
      const next = dirtiestOf(candidates);
      // The purge limit keeps the tombstones and transaction markers that other replicas may still need.
      const purgeLimit = next && (await this.#purgeLimits.of(next.hosted.log, this.#stopping.signal));
      if (!next || this.#stopped || next.hosted.isRemoved || next.hosted.log.isBeingCleaned) return;
      // A move to another directory began while the other logs were checked.
      if (this.#isMoving(next.hosted.topicId, next.hosted.partition) || next.hasChanged()) continue;
      const round: Promise<void> = this.#clean(next, purgeLimit).then((cleaned) => {
        this.#rounds.delete(round);
        // Another log may be due too.
        if (cleaned && !this.#stopped) void this.check();
      });
      this.#rounds.add(round);
    }
  }

  async #candidates(): Promise<Candidate[]> {
    const known = new Set<PartitionLog>();
    const candidates: Candidate[] = [];
    for (const hosted of [...this.#partitions.all()]) {
      const { log, replica, settings, topicId, partition } = hosted;
      known.add(log);
      if (!settings.compacted || hosted.isRemoved || log.isBeingCleaned) continue;
      if (this.#context.clock.monotonicMs() < (this.#notBeforeMs.get(log) ?? -Infinity)) continue;
      // A log that failed is tried again when its topic's configuration has changed.
      if (this.#uncleanable.get(log)?.settings === settings) continue;
      this.#uncleanable.delete(log);
      if (this.#isMoving(topicId, partition)) continue;
      try {
        const generation = hosted.generation;
        const replacements = log.replacements;
        const hasChanged = () =>
          hosted.log !== log || hosted.generation !== generation || log.replacements !== replacements;
        const dirtiness = await log.dirtiness(replica.lastStableOffset, this.#context.clock.nowMs());
        if (log.needsRepair) this.#uncleanable.set(log, { bytes: dirtiness.cleanableBytes });
        else candidates.push({ hosted, dirtiness, hasChanged });
      } catch (error) {
        // The directory is offline, or the log was deleted: both are reported elsewhere.
        if (!(error instanceof StorageError)) throw error;
      }
    }
    for (const log of [...this.#uncleanable.keys()]) if (!known.has(log)) this.#uncleanable.delete(log);
    return candidates;
  }

  /** Whether the log is being copied to another directory. Compaction would make the two copies differ. */
  #isMoving(topicId: Uuid, partition: number): boolean {
    return this.#store.futureLog(topicId, partition) !== undefined;
  }

  /** Returns whether the round was completed. */
  async #clean({ hosted, dirtiness }: Candidate, purgeLimit: PurgeLimit | undefined): Promise<boolean> {
    const { config, clock, telemetry } = this.#context;
    const { log, name, settings } = hosted;
    const threads = Math.max(1, config.number("log.cleaner.threads"));
    this.#throttle.bytesPerSecond = config.number("log.cleaner.io.max.bytes.per.second");
    const startedMs = clock.monotonicMs();
    try {
      const stats = await log.clean({
        firstDirtyOffset: dirtiness.firstDirtyOffset,
        endOffset: dirtiness.firstUncleanableOffset,
        nowMs: clock.nowMs(),
        memoryBytes: Math.min(config.number("log.cleaner.dedupe.buffer.size") / threads, MEMORY_MAX_BYTES),
        loadFactor: config.number("log.cleaner.io.buffer.load.factor"),
        chunkBytes: Math.max(CHUNK_MIN_BYTES, config.number("log.cleaner.io.buffer.size") / threads / 2),
        producers: () => hosted.replica.exportProducers(),
        purgeLimit,
        pace: new CleanerPace(clock, this.#throttle, () => log.isCleaningAborted),
      });
      const elapsedMs = Math.round(clock.monotonicMs() - startedMs);
      this.#lastRound = { ...stats, elapsedMs };
      telemetry.log.info({ partition: name, ...stats, elapsedMs }, "a log was compacted");
      return true;
    } catch (error) {
      if (error instanceof CleaningAborted && !log.hasSpaceFor("client")) {
        this.#notBeforeMs.set(log, clock.monotonicMs() + NO_SPACE_BACKOFF_MS);
        telemetry.log.warn({ partition: name }, "the disk has no space to compact a log; trying again in a minute");
        return false;
      }
      if (error instanceof CleaningAborted || hosted.isRemoved || this.#stopped || this.#isOffline(log)) {
        telemetry.log.debug({ err: error, partition: name }, "the compaction of a log was aborted");
        return false;
      }
      const { replacements } = log;
      // Compaction continues after the repair. The store reports a check that fails.
      if (error instanceof StorageError) await log.check().catch(() => undefined);
      if (log.needsRepair || log.replacements !== replacements) return false;
      this.#uncleanable.set(log, { bytes: dirtiness.cleanableBytes, settings });
      telemetry.log.error(
        { err: error, partition: name },
        "cannot compact a log; it is skipped until the broker restarts or the topic's configuration changes",
      );
      return false;
    }
  }

  #isOffline(log: PartitionLog): boolean {
    return this.#store.directories().some(({ path, offline }) => path === log.directory && offline !== undefined);
  }
}
