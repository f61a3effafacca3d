// Compares a leader's log on its disk with the manifest, which lists the partition's segments in the bucket of tiered storage.
// For a compacted topic, the bucket has a copy of the whole log, and `cleanOffset` tells how far that copy was compacted.

import { epochAt, type Extent, type Manifest } from "./manifest";
import type { TierSettings } from "./settings";

export interface LocalSegment extends Extent {
  readonly modifiedMs: number;
}

/** The leader's log on its disk. */
export interface LocalLog {
  /** The local log start offset. */
  readonly logStartOffset: number;
  readonly highWatermark: number;
  readonly lastStableOffset: number;
  /** How far the log is compacted; 0 if it is not. */
  readonly cleanOffset: number;
  /** Oldest first. The last one is active, and ends at the log end offset. */
  readonly segments: readonly LocalSegment[];
}

/** Returns a local segment's age. A segment with timestamps in the future must not stay on the disk until then. */
export function localAgeOf({ maxTimestamp, modifiedMs }: LocalSegment, nowMs: number): number {
  return nowMs - (maxTimestamp >= 0 && maxTimestamp <= nowMs ? maxTimestamp : modifiedMs);
}

interface LogHistory {
  readonly logStartOffset: number;
  readonly logEndOffset: number;
  epochForOffset(offset: number): number | undefined;
}

/**
 * Whether the copy of a compacted log has records that the log has never had. Compaction may remove all batches of an
 * epoch from either side, so only a later epoch at an offset that the copy has uncompacted proves a divergence.
 */
export function isCopyAhead(manifest: Manifest, log: LogHistory): boolean {
  const relation = relationTo(manifest, log);
  if (relation !== "diverged") return relation === "behind";
  const last = manifest.endOffset - 1;
  return last >= manifest.cleanOffset && (log.epochForOffset(last) ?? -1) > (epochAt(manifest, last) ?? Infinity);
}

/**
 * How a new leader's log relates to the bucket. After a clean election it always `continues` the bucket's records,
 * because only committed records are uploaded.
 */
export function relationTo(manifest: Manifest, log: LogHistory): "continues" | "behind" | "diverged" {
  const { logStartOffset, endOffset } = manifest;
  if (log.logEndOffset < endOffset) return "behind";
  if (log.logStartOffset >= endOffset || logStartOffset === endOffset) return "continues";
  // A rebuilt manifest does not know the epoch of a lost segment.
  if (manifest.segments.at(-1)?.sizeBytes === 0) return "continues";
  return log.epochForOffset(endOffset - 1) === epochAt(manifest, endOffset - 1) ? "continues" : "diverged";
}

/**
 * Whether neither tier has the records between the manifest's end and the local log, as with an outdated copy of the
 * bucket. Turning tiering off and on again explains such a gap, and permits the deletion of the segments before it.
 */
export function hasGap(manifest: Manifest, localStartOffset: number, { deletesOnDisable }: TierSettings): boolean {
  return manifest.logStartOffset < manifest.endOffset && manifest.endOffset < localStartOffset && !deletesOnDisable;
}

/** Whether a later leader has written to the log at offsets for which the bucket has the records of an earlier one. */
export function hasReusedOffsets(manifest: Manifest, log: LogHistory): boolean {
  const last = Math.min(manifest.endOffset, log.logEndOffset) - 1;
  if (last < Math.max(manifest.cleanOffset, log.logStartOffset) || relationTo(manifest, log) === "continues")
    return false;
  return (log.epochForOffset(last) ?? -1) > (epochAt(manifest, last) ?? Infinity);
}
