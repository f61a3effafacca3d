/** A log, as far as the decision to compact it depends on it. Times in milliseconds. */
export interface CompactedLog {
  /** All segments, oldest first; the last is the active one. */
  segments: readonly CompactedSegment[];
  logStartOffset: number;
  logEndOffset: number;
  /** Exclusive: below it there are no open transactions, and everything is committed. */
  lastStableOffset: number;
  /** The end of the last round, from the checkpoint; undefined if there was none. */
  cleanOffset: number | undefined;
}

export interface CompactedSegment {
  baseOffset: number;
  sizeBytes: number;
  /** -1 for none. */
  largestTimestamp: number;
  /** Largest timestamp of the first batch, -1 for none. */
  firstBatchTimestamp: number;
}

export interface CompactionLimits {
  minCleanableRatio: number;
  minCompactionLagMs: number;
  maxCompactionLagMs: number;
}

/** How dirty a log is, and which part of it a round would clean. */
export interface Dirtiness {
  /** Keys are collected from here on. */
  firstDirtyOffset: number;
  /** Exclusive: the base offset of a segment. */
  firstUncleanableOffset: number;
  cleanBytes: number;
  cleanableBytes: number;
  /** The share of cleanableBytes in everything that a round reads; 0 if it reads nothing. */
  ratio: number;
  /** How far the oldest uncompacted record exceeds max.compaction.lag.ms; 0 if it does not. */
  delayMs: number;
  /** The checkpoint has an offset that the log does not have, and must be set to `firstDirtyOffset`. */
  isReset: boolean;
  /** Whether a round is due. */
  isDue: boolean;
}

/**
 * Decides which part of a log can be compacted, and whether a round is due. Only whole segments are compacted, never the active one,
 * nothing beyond the last stable offset, and nothing from the first segment on with a record younger than min.compaction.lag.ms. Source:
 * LogCleanerManager.cleanableOffsets, calculateCleanableBytes, maxCompactionDelay; KIP-58, KIP-354.
 */
export function dirtinessOf(log: CompactedLog, limits: CompactionLimits, nowMs: number): Dirtiness {
  const { segments, logStartOffset, logEndOffset } = log;
  const checkpoint = log.cleanOffset ?? logStartOffset;
  const isReset = checkpoint < logStartOffset || checkpoint > logEndOffset;
  const firstDirtyOffset = isReset ? logStartOffset : checkpoint;

  const active = segments.at(-1)!;
  const endOf = (i: number): number => segments[i + 1]?.baseOffset ?? logEndOffset;
  const dirty = segments.filter((segment, i) => segment !== active && endOf(i) > firstDirtyOffset);
  const young =
    limits.minCompactionLagMs > 0
      ? dirty.find(({ largestTimestamp }) => largestTimestamp > nowMs - limits.minCompactionLagMs)
      : undefined;
  const bound = Math.max(
    firstDirtyOffset,
    Math.min(log.lastStableOffset, active.baseOffset, young?.baseOffset ?? Infinity),
  );
  // The segment that contains the bound is not compacted.
  const first = segments.findIndex((_, i) => endOf(i) > bound);
  const firstUncleanableOffset = (segments[first] ?? active).baseOffset;

  let cleanBytes = 0;
  let cleanableBytes = 0;
  for (const [i, segment] of segments.entries()) {
    // As in Kafka, a partly dirty segment counts both as clean and as dirty.
    if (segment.baseOffset < firstDirtyOffset) cleanBytes += segment.sizeBytes;
    const isDirty = endOf(i) > firstDirtyOffset && segment.baseOffset < firstUncleanableOffset;
    if (isDirty) cleanableBytes += segment.sizeBytes;
  }
  const totalBytes = cleanBytes + cleanableBytes;
  const ratio = totalBytes === 0 ? 0 : cleanableBytes / totalBytes;
  const delayMs = compactionDelay(dirty, limits, nowMs);
  const isDue = cleanableBytes > 0 && (delayMs > 0 || ratio > limits.minCleanableRatio);
  return { firstDirtyOffset, firstUncleanableOffset, cleanBytes, cleanableBytes, ratio, delayMs, isReset, isDue };
}

function compactionDelay(dirty: readonly CompactedSegment[], limits: CompactionLimits, nowMs: number): number {
  let earliest = Infinity;
  for (const { firstBatchTimestamp } of dirty) {
    if (firstBatchTimestamp > 0) earliest = Math.min(earliest, firstBatchTimestamp);
  }
  return Math.max(0, nowMs - Math.max(0, limits.maxCompactionLagMs) - earliest);
}
