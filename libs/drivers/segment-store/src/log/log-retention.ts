import { expiredSegments, type RetentionReason } from "@moldau/segments";
import { confirmLargestTimestamp } from "../damage/confirm-timestamp";
import type { Segment } from "../segment/segment";
import { isMissing } from "../storage-error";
import type { LogAppends } from "./log-appends";
import type { OpenLog } from "./open-log";

/**
 * Applies retention: deletes the oldest segments by age, size or log start offset, and returns their number. `limit`
 * receives the log start offset that would result, and may return a lower one.
 *
 * The log can change during each `await`. Every change makes a new array of segments, so this function compares the arrays
 * after each wait, and leaves the work to the next call if they differ.
 */
export async function deleteExpired(
  log: OpenLog,
  appends: LogAppends,
  nowMs: number,
  limit?: (offset: number) => number,
): Promise<number> {
  const { bounds, environment, io, writer } = log;
  io.throwIfRefused();
  if (isBusy(log)) return 0;
  const segments = log.segments.all;
  const facts = await io.run("Reading", log.path, () =>
    Promise.all(
      segments.map(async (segment) => {
        const { timestamp } = await segment.largestTimestamp(environment);
        const largestTimestamp = timestamp >= 0 ? timestamp : segment.modifiedMs;
        return { baseOffset: segment.baseOffset, sizeBytes: segment.sizeBytes, largestTimestamp };
      }),
    ),
  );
  if (segments !== log.segments.all || isBusy(log)) return 0;
  const { count: expired, reason } = expiredSegments({ ...bounds, segments: facts, nowMs }, log.config());
  const startAfter = (deleted: number) => segments[deleted]?.baseOffset ?? bounds.logEndOffset;
  let count = expired;
  if (limit && count > 0 && startAfter(count) > bounds.logStartOffset) {
    const offsetMax = Math.max(bounds.logStartOffset, limit(startAfter(count)));
    while (count > 0 && startAfter(count) > offsetMax) count--;
  }
  if (count === 0 || !reason) return 0;
  if (reason === "time") {
    const { logEndOffset } = bounds;
    for (const segment of segments.slice(0, count)) if (!(await hasRightAge(log, segment))) return 0;
    if (segments !== log.segments.all || isBusy(log)) return 0;
    if (count === segments.length && logEndOffset !== bounds.logEndOffset) return 0;
  }
  // If even the active segment has expired, an empty one must take its place.
  if (count === segments.length) {
    const { logEndOffset } = bounds;
    await writer.idle();
    if (segments !== log.segments.all || logEndOffset !== bounds.logEndOffset || log.isBlocked()) return 0;
    appends.roll(bounds.logEndOffset, "retention");
  }
  await deleteFirst(log, appends, count, reason);
  return count;
}

/** Whether the segment's batches confirm the largest timestamp by which it has expired. */
function hasRightAge({ environment, io }: OpenLog, segment: Segment): Promise<boolean> {
  return io.run("Reading", segment.logPath, () =>
    confirmLargestTimestamp(environment, segment).catch((error: unknown) => {
      if (!isMissing(error)) throw error;
      return true;
    }),
  );
}

async function deleteFirst(log: OpenLog, appends: LogAppends, count: number, reason: RetentionReason): Promise<void> {
  const { bounds, epochs, segments, snapshots } = log;
  const before = segments.all;
  log.io.throwIfRefused();
  // The first remaining segment needs a file, whose name then tells where the log continues.
  if (before[count]!.isNew) await segments.anchor(before[count]!);
  await appends.rollsHandled;
  if (before !== segments.all || isBusy(log)) return;
  const expired = segments.all.slice(0, count);
  const kept = segments.all.slice(count);
  bounds.logStartOffset = Math.max(bounds.logStartOffset, kept[0]!.baseOffset);
  log.environment.emit({
    type: "segmentsExpired",
    path: log.path,
    baseOffsets: expired.map((segment) => segment.baseOffset),
    reason,
    sizeBytes: expired.reduce((sum, segment) => sum + segment.sizeBytes, 0),
  });
  await segments.remove(expired, kept);
  if (epochs.truncateFromStart(bounds.logStartOffset)) await log.epochFile.save();
  await log.io.run("Deleting producer snapshots", log.path, () => snapshots.deleteBelow(bounds.logStartOffset));
}

/** Whether retention must wait, because a truncation, the close or a compaction is changing the segments. */
function isBusy(log: OpenLog): boolean {
  return log.isBlocked() || (log.compaction?.isRunning ?? false);
}
