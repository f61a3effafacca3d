export interface RetentionSegment {
  baseOffset: number;
  sizeBytes: number;
  /** Largest timestamp of its records (ms); the file's modification time if they have none. */
  largestTimestamp: number;
}

export interface RetentionLimits {
  /** Whether cleanup.policy has `delete`. Segments below the log start offset are deleted in any case. */
  deleteByPolicy: boolean;
  /** In a tiered log, only the log start offset deletes segments, and it may delete the active segment too. */
  tiered?: boolean;
  /** -1 for no limit. */
  retentionMs: number;
  /** -1 for no limit. */
  retentionBytes: number;
}

export interface RetentionState {
  segments: readonly RetentionSegment[];
  logStartOffset: number;
  logEndOffset: number;
  highWatermark: number;
  nowMs: number;
}

export type RetentionReason = "time" | "size" | "logStart";

/**
 * How many of the oldest segments can be deleted, and why. Each must end at or below the high watermark. An empty last segment is kept. If
 * the result includes the active segment, the caller begins a new one first.
 * Source: UnifiedLog.deleteOldSegments.
 */
export function expiredSegments(
  state: RetentionState,
  limits: RetentionLimits,
): { count: number; reason: RetentionReason | undefined } {
  const { segments } = state;
  const endOf = (index: number): number => segments[index + 1]?.baseOffset ?? state.logEndOffset;
  const countOldest = (expired: (segment: RetentionSegment, index: number) => boolean): number => {
    let count = 0;
    for (const segment of segments) {
      const lastAndEmpty = count === segments.length - 1 && segment.sizeBytes === 0;
      if (lastAndEmpty || endOf(count) > state.highWatermark || !expired(segment, count)) break;
      count += 1;
    }
    return count;
  };
  const counts: Record<RetentionReason, number> = { time: 0, size: 0, logStart: 0 };
  const deletable = limits.tiered ? segments.length : segments.length - 1;
  counts.logStart = countOldest((_segment, index) => index < deletable && endOf(index) <= state.logStartOffset);
  const byPolicy = limits.deleteByPolicy && !limits.tiered;
  if (byPolicy && limits.retentionMs >= 0) {
    counts.time = countOldest((segment) => state.nowMs - segment.largestTimestamp > limits.retentionMs);
  }
  if (byPolicy && limits.retentionBytes >= 0) {
    let surplus = segments.reduce((sum, segment) => sum + segment.sizeBytes, 0) - limits.retentionBytes;
    counts.size = countOldest((segment) => {
      surplus -= segment.sizeBytes;
      return surplus >= 0;
    });
  }
  const count = Math.max(counts.time, counts.size, counts.logStart);
  const reasons: RetentionReason[] = ["time", "size", "logStart"];
  return { count, reason: count === 0 ? undefined : reasons.find((reason) => counts[reason] === count) };
}
