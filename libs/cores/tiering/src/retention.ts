/** Retention of a tiered partition. Source: UnifiedLog.deleteOldSegments, RemoteLogManager.RLMExpirationTask. */
import { localAgeOf, type LocalLog } from "./local-log";
import { type Manifest, type RemoteSegment, remoteSizeOf, sizeOf } from "./manifest";
import type { RetentionLimits } from "./settings";

interface Candidate {
  readonly endOffset: number;
  readonly sizeBytes: number;
  readonly ageMs: number;
}

/** The local log start offset after `local.retention.*`. It never passes the end of the manifest. */
export function localStartAfterRetention(
  manifest: Manifest,
  log: LocalLog,
  { limits, nowMs }: { limits: RetentionLimits; nowMs: number },
): number {
  const uploaded = log.segments
    .filter(({ endOffset, sizeBytes }) => sizeBytes > 0 && endOffset <= Math.min(manifest.endOffset, log.highWatermark))
    .map((segment) => ({ ageMs: localAgeOf(segment, nowMs), ...segment }));
  return Math.max(log.logStartOffset, endOfExpired(uploaded, sizeOf(log.segments), limits));
}

/**
 * The log start offset after `retention.*`, which covers both tiers.
 * @param oldest the segments of the manifest's first page, or its own if it has no pages
 */
export function logStartAfterRetention(
  manifest: Manifest,
  log: LocalLog,
  { oldest, limits, nowMs }: { oldest: readonly RemoteSegment[]; limits: RetentionLimits; nowMs: number },
): number {
  const remote = oldest
    .filter(({ endOffset }) => endOffset > manifest.logStartOffset)
    .map((segment) => ({
      ageMs: nowMs - (segment.maxTimestamp >= 0 ? segment.maxTimestamp : segment.uploadedMs),
      ...segment,
    }));
  const onlyLocal = log.segments
    .filter(({ endOffset, sizeBytes }) => sizeBytes > 0 && endOffset > manifest.endOffset)
    .map(({ baseOffset, endOffset, sizeBytes, maxTimestamp, modifiedMs }) => ({
      endOffset,
      // A part of this segment is counted in the manifest. Counting it twice would delete records too early.
      sizeBytes: baseOffset < manifest.endOffset ? 0 : sizeBytes,
      ageMs: nowMs - (maxTimestamp >= 0 ? maxTimestamp : modifiedMs),
    }));
  const committed = onlyLocal.filter(({ endOffset }) => endOffset <= log.highWatermark);
  const candidates = manifest.pages.length > 0 ? remote : [...remote, ...committed];
  const totalBytes = remoteSizeOf(manifest) + sizeOf(onlyLocal);
  return Math.max(manifest.logStartOffset, endOfExpired(candidates, totalBytes, limits));
}

/** The end of the leading candidates that are too old, or without which the log still has `retentionBytes`. */
function endOfExpired(candidates: readonly Candidate[], totalBytes: number, limits: RetentionLimits): number {
  const { retentionMs, retentionBytes } = limits;
  let endOffset = 0;
  let remainingBytes = totalBytes;
  for (const candidate of candidates) {
    remainingBytes -= candidate.sizeBytes;
    const isTooOld = retentionMs >= 0 && candidate.ageMs > retentionMs;
    const isSurplus = retentionBytes >= 0 && remainingBytes >= retentionBytes;
    if (!isTooOld && !isSurplus) break;
    endOffset = candidate.endOffset;
  }
  return endOffset;
}
