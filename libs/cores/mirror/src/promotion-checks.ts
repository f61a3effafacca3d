// Whether a promotion may hold the writes. Times are monotonic, and ages are in milliseconds.

/** What the leader of a mirrored partition reports. */
export interface LeaderReport {
  readonly errorCode: number;
  readonly highWatermark: number;
  readonly lastStableOffset: number;
  readonly completeAgeMs: number;
  readonly watchedMs: number;
  /** The writers of this last period may be missing from `writers`; -1 if none is. */
  readonly unclaimedAgeMs: number;
  readonly problem: string;
  readonly writers: readonly { producerId: number; isTransactional: boolean; ageMs: number }[];
}

export type Obstacle =
  | { readonly kind: "no-leader" | "behind" | "unwatched" | "unclaimed" | "open-transaction" }
  /** `isCurrent`: they have written after the promotion began, so waiting is useless. */
  | { readonly kind: "writers"; readonly writers: LeaderReport["writers"]; readonly isCurrent: boolean };

/** A partition that was complete this recently can be drained within the pause. */
const RECENT_MS = 2_500;

/** Examines the partitions of one promotion repeatedly. */
export class PromotionChecks {
  /** When each partition first had all that the source had at the beginning. Later batches are new writes. */
  readonly #caughtUpMs = new Map<string, number>();

  /** `quietMs` is undefined if other writers do not matter. */
  constructor(
    private readonly beganMs: number,
    private readonly quietMs: number | undefined,
  ) {}

  obstacleIn(partition: string, report: LeaderReport, nowMs: number): Obstacle | undefined {
    const { errorCode, completeAgeMs, watchedMs, unclaimedAgeMs } = report;
    if (errorCode !== 0) return { kind: "no-leader" };
    const isCaughtUp = completeAgeMs >= 0 && nowMs - completeAgeMs >= this.beganMs;
    if (isCaughtUp && !this.#caughtUpMs.has(partition)) this.#caughtUpMs.set(partition, nowMs);
    const sinceMs = nowMs - (this.#caughtUpMs.get(partition) ?? Infinity);
    const { quietMs } = this;
    if (quietMs !== undefined) {
      // The quiet period has to end before the first batch whose writer is unknown.
      const periodMs = Math.max(quietMs + Math.max(0, unclaimedAgeMs), sinceMs);
      const writers = report.writers.filter(({ ageMs }) => ageMs < periodMs);
      const isCurrent = writers.some(({ ageMs }) => ageMs < sinceMs);
      if (writers.length > 0) return { kind: "writers", writers, isCurrent };
    }
    if (!isCaughtUp || completeAgeMs > RECENT_MS) return { kind: "behind" };
    if (report.lastStableOffset < report.highWatermark) return { kind: "open-transaction" };
    if (quietMs !== undefined && unclaimedAgeMs > sinceMs) return { kind: "unclaimed" };
    return watchedMs < (quietMs ?? 0) ? { kind: "unwatched" } : undefined;
  }
}
