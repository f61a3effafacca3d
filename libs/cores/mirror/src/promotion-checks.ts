// A promotion makes this cluster the owner of mirrored topics without losing records. It pauses writes while the last records
// are copied, so it may begin only if each partition is nearly complete, and no producer still writes directly to the source. A
// batch without a producer id is unclaimed until a local gateway reports that it has forwarded the batch. Times are monotonic,
// and ages are in milliseconds.

import { assert } from "@moldau/base";

/** What the leader of a mirrored partition reports. */
export interface LeaderReport {
  readonly errorCode: number;
  readonly highWatermark: number;
  readonly lastStableOffset: number;
  /** How long ago the partition last had all records of the source, or -1 if this leader has not seen that. */
  readonly completeAgeMs: number;
  /** How long this leader has seen all new writes at the source. */
  readonly watchedMs: number;
  /** The age of the oldest batch whose writer is still unknown, or -1. */
  readonly unclaimedAgeMs: number;
  readonly problem: string;
  /** The producers that write to the source directly, each with the age of its last batch. */
  readonly writers: readonly { producerId: number; isTransactional: boolean; ageMs: number }[];
}

export type Obstacle =
  | { readonly kind: "no-leader" | "behind" | "unwatched" | "unclaimed" | "open-transaction" }
  /** `isCurrent` means that a writer has written after the promotion began, so waiting is useless. */
  | { readonly kind: "writers"; readonly writers: LeaderReport["writers"]; readonly isCurrent: boolean };

/** A partition that was complete this recently can be drained within the pause. */
const RECENT_MS = 2_500;

/** Examines the partitions of one promotion repeatedly. */
export class PromotionChecks {
  /** The time at which each partition first had the records that the source had when the promotion began. Later batches are new writes. */
  readonly #caughtUpMs = new Map<string, number>();

  /** `quietMs` is how long other producers must not have written to the source. It is undefined if they do not matter. */
  constructor(
    private readonly beganMs: number,
    private readonly quietMs: number | undefined,
  ) {}

  /** Returns what keeps a partition from being promoted now, or undefined if nothing does. */
  obstacleIn(partition: string, report: LeaderReport, nowMs: number): Obstacle | undefined {
    const { errorCode, completeAgeMs, watchedMs, unclaimedAgeMs } = report;
    if (errorCode !== 0) return { kind: "no-leader" };
    const isCaughtUp = completeAgeMs >= 0 && nowMs - completeAgeMs >= this.beganMs;
    if (isCaughtUp && !this.#caughtUpMs.has(partition)) this.#caughtUpMs.set(partition, nowMs);
    const caughtUpMs = this.#caughtUpMs.get(partition);
    const isNewWrite = (ageMs: number) => caughtUpMs !== undefined && ageMs < nowMs - caughtUpMs;

    const writers = this.#activeWriters(report, isNewWrite);
    if (writers.length > 0)
      return { kind: "writers", writers, isCurrent: writers.some(({ ageMs }) => isNewWrite(ageMs)) };
    if (!isCaughtUp || completeAgeMs > RECENT_MS) return { kind: "behind" };
    if (report.lastStableOffset < report.highWatermark) return { kind: "open-transaction" };
    if (this.quietMs === undefined) return undefined;
    assert(caughtUpMs !== undefined, "a partition is promoted before it has caught up");
    // The writer of a batch from before the partition caught up must be known first.
    if (unclaimedAgeMs > nowMs - caughtUpMs) return { kind: "unclaimed" };
    return watchedMs < this.quietMs ? { kind: "unwatched" } : undefined;
  }

  /** The producers that have written within the quiet period, or since the partition caught up. */
  #activeWriters(
    { writers, unclaimedAgeMs }: LeaderReport,
    isNewWrite: (ageMs: number) => boolean,
  ): LeaderReport["writers"] {
    if (this.quietMs === undefined) return [];
    // The quiet period has to end before the first batch whose writer is unknown.
    const periodMs = this.quietMs + Math.max(0, unclaimedAgeMs);
    return writers.filter(({ ageMs }) => ageMs < periodMs || isNewWrite(ageMs));
  }
}
