import type { ProducerSnapshotEntry } from "../files/producer-snapshot";
import { createdNow, Segment } from "../segment/segment";
import { truncateSegment } from "../segment/segment-truncation";
import type { OpenLog } from "./open-log";

/** See PartitionLog.truncateTo. Nothing else may write to the log meanwhile. */
export async function truncateLog(log: OpenLog, offset: number): Promise<void> {
  const { bounds, environment, epochFile, epochs, segments } = log;
  if (offset >= bounds.logEndOffset) {
    // An epoch that begins at the end has no batch: its leader never wrote, and only this replica knows of it.
    if (epochs.truncateFromEnd(bounds.logEndOffset)) await epochFile.save();
    return;
  }
  log.isUntouched = false;
  const { all, first } = segments;
  if (offset < first.baseOffset) return restartLog(log, offset);
  const kept = all.filter((segment) => segment === first || segment.baseOffset <= offset);
  // Remove the last segment first: a crash in between leaves a shorter log, never one with a gap.
  await segments.remove(all.slice(kept.length).reverse(), kept);
  await endAt(log, await truncateSegment(environment, segments.active, offset));
}

/** See PartitionLog.truncateFullyAndStartAt. Nothing else may write to the log meanwhile. */
export async function restartLog(
  log: OpenLog,
  offset: number,
  producers: readonly ProducerSnapshotEntry[] = [],
): Promise<void> {
  const { bounds, environment, path, segments } = log;
  log.isUntouched = false;
  // The producers' state belongs to the deleted records.
  await log.snapshots.deleteAll();
  const next = Segment.fresh(path, offset, createdNow(environment, log.config()));
  await segments.remove([...segments.all].reverse(), [next]);
  log.epochs.clear();
  log.inventory.unindexed = undefined;
  bounds.logStartOffset = offset;
  // The snapshot is written first, so that no crash leaves the log without it.
  if (producers.length > 0) await log.snapshots.write(offset, producers);
  await segments.first.createFiles(environment);
  // A removed segment with this base offset has left its indexes.
  await segments.first.writeIndexes(environment, { sync: false });
  await endAt(log, offset);
}

/** Updates the log's offsets, caches and other files after its segments were truncated to `offset`. */
async function endAt(log: OpenLog, offset: number): Promise<void> {
  const { bounds } = log;
  bounds.logEndOffset = offset;
  log.writer.reset(offset);
  log.flusher.onTruncated(offset);
  bounds.highWatermark = Math.min(bounds.highWatermark, offset);
  bounds.logStartOffset = Math.min(bounds.logStartOffset, offset);
  log.tail.clear();
  log.reads.forgetPositions();
  log.epochs.truncateFromEnd(offset);
  await log.compaction?.reopenFrom(offset);
  await log.snapshots.deleteAbove(offset);
  await log.inventory.save();
  await log.epochFile.save();
  await log.environment.disk.syncDirectory(log.path);
  await log.flusher.syncName();
  await log.home.checkpoint();
}
