import { assert } from "@moldau/base";
import { type Dirtiness, dirtinessOf } from "@moldau/segments";
import { needsRepair } from "../damage/inventory-file";
import type { LogInventory } from "../damage/log-inventory";
import type { TailOfLog } from "../caches/tail-cache";
import { cleanLog, type CleaningRound, type CleaningStats } from "../cleaner/clean-log";
import { CleaningAborted } from "../cleaner/cleaning-aborted";
import type { Environment, LogHome } from "../environment";
import type { SegmentList } from "../segment/segment-list";
import type { LogConfig } from "./log-config";
import type { LogFlusher } from "./log-flusher";
import type { LogIo } from "./log-io";
import type { LogBounds, LogReads } from "./log-reads";

/** What compaction needs of its log. */
interface CompactionOptions {
  environment: Environment;
  home: LogHome;
  io: LogIo;
  path: string;
  bounds: Readonly<LogBounds>;
  segments: SegmentList;
  reads: LogReads;
  tail: TailOfLog;
  config: () => LogConfig;
  /** The log is being truncated or closed. */
  isBlocked: () => boolean;
  flusher: LogFlusher;
  inventory: LogInventory;
}

/** Compaction of one log: how much there is to do, and one round at a time, which other operations can abort. */
export class LogCompaction {
  /** The end offset (exclusive) of the last round; undefined if there was none. It is stored in `cleaner-offset-checkpoint`. */
  cleanOffset: number | undefined;
  readonly #log: CompactionOptions;
  /** Settles when the present round is over; undefined if there is none. */
  #running: Promise<void> | undefined;
  /** The number of callers of `abort` that wait for the end of the round. */
  #aborting = 0;

  constructor(log: CompactionOptions) {
    this.#log = log;
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** Whether the current round has to end soon. */
  get isAborted(): boolean {
    return this.#log.isBlocked() || this.#aborting > 0 || this.#log.io.refusal() !== undefined;
  }

  /** Resolves when no round is in progress; does not abort it. */
  async idle(): Promise<void> {
    await this.#running;
  }

  async abort(): Promise<void> {
    this.#aborting++;
    try {
      await this.#running;
    } finally {
      this.#aborting--;
    }
  }

  /** The records from `endOffset` on were removed or replaced, so they are not clean. */
  async reopenFrom(endOffset: number): Promise<void> {
    if (this.cleanOffset === undefined || this.cleanOffset <= endOffset) return;
    this.cleanOffset = endOffset;
    await this.#log.home.checkpointCleaner();
  }

  /** Measures the part of the log that has not been compacted yet, and whether a round is due. */
  async dirtiness(lastStableOffset: number, nowMs: number): Promise<Dirtiness> {
    const { environment, home, io, path, bounds } = this.#log;
    io.throwIfRefused();
    const config = this.#log.config();
    const { minCompactionLagMs, maxCompactionLagMs } = config;
    const { all } = this.#log.segments;
    const segments = await io.run("Reading", path, () =>
      Promise.all(
        all.map(async (segment) => {
          const needsNoAge = maxCompactionLagMs === Infinity || segment === all.at(-1);
          return {
            baseOffset: segment.baseOffset,
            sizeBytes: segment.sizeBytes,
            largestTimestamp: minCompactionLagMs > 0 ? (await segment.largestTimestamp(environment)).timestamp : -1,
            firstBatchTimestamp: needsNoAge ? -1 : ((await segment.firstTimestamp(environment)) ?? -1),
          };
        }),
      ),
    );
    const { logStartOffset, logEndOffset } = bounds;
    const { cleanOffset } = this;
    const log = { segments, logStartOffset, logEndOffset, lastStableOffset, cleanOffset };
    const dirtiness = dirtinessOf(log, this.#log.config(), nowMs);
    if (dirtiness.isReset) {
      this.cleanOffset = dirtiness.firstDirtyOffset;
      await home.checkpointCleaner();
    }
    return dirtiness;
  }

  async clean(round: CleaningRound): Promise<CleaningStats> {
    const { io, path, segments } = this.#log;
    io.throwIfRefused();
    assert(
      round.endOffset <= segments.active.baseOffset,
      `${path}: a compaction up to ${round.endOffset} reaches the active segment`,
    );
    if (this.#needsRepair) throw new CleaningAborted(path);
    return this.rewrite("Compacting", () => this.#clean(round));
  }

  /** A damaged log is not compacted, because its lost offsets would then look like an ordinary gap. */
  get #needsRepair(): boolean {
    return needsRepair(this.#log.segments.all, this.#log.inventory);
  }

  /** Runs work that replaces segments. Retention pauses meanwhile, and the work must end soon after `isAborted`. */
  async rewrite<T>(doing: string, work: () => Promise<T>): Promise<T> {
    const { io, path } = this.#log;
    io.throwIfRefused();
    assert(!this.#running, `${path} is being compacted`);
    if (this.#log.isBlocked()) throw new CleaningAborted(path);
    const cleaning = io.run(doing, path, work);
    const over = cleaning.then(
      () => undefined,
      () => undefined,
    );
    this.#running = over;
    try {
      return await cleaning;
    } finally {
      if (this.#running === over) this.#running = undefined;
    }
  }

  async #clean(round: CleaningRound): Promise<CleaningStats> {
    const { environment, home, path, segments, reads, tail, inventory } = this.#log;
    // The recovery point must first move beyond the part to be compacted. Otherwise a recovery would take its gaps for lost
    // records.
    await this.#log.flusher.flushUpTo(round.endOffset);
    await home.checkpoint();
    const stats = await cleanLog(
      environment,
      {
        path,
        config: this.#log.config(),
        segments: () => segments.all,
        isAborted: () => this.isAborted || !home.reserve.hasSpaceFor("system"),
        onPurged: (offset) => (inventory.purgedOffset = Math.max(inventory.purgedOffset ?? 0, offset + 1)),
        abortedTransactions: async (range) => reads.abortedTransactions(range),
        replace: async (cleaned, kinds, sources) => {
          const steps = {
            mayGoOn: () => !this.isAborted && !this.#needsRepair,
            onReplaced: () => tail.dropBelow(round.endOffset),
          };
          if (!(await segments.replace(cleaned, kinds, sources, steps))) throw new CleaningAborted(path);
          environment.emit({
            type: "segmentsCleaned",
            path,
            baseOffsets: sources.map(({ baseOffset }) => baseOffset),
            sizeBytesBefore: sources.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
            sizeBytes: cleaned.sizeBytes,
          });
        },
      },
      round,
    );
    if (this.isAborted) throw new CleaningAborted(path);
    this.cleanOffset = stats.endOffset;
    await home.checkpointCleaner();
    return stats;
  }
}
