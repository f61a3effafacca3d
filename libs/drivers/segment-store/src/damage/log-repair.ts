import { KafkaError } from "@moldau/base";
import type { LogAppends } from "../log/log-appends";
import type { LogCompaction } from "../log/log-compaction";
import type { OpenLog } from "../log/open-log";
import { rebuildTransactionIndexes } from "../recovery/transaction-recovery";
import { floorSegment } from "../segment/segment-list";
import { StorageError } from "../storage-error";
import { CleaningAborted } from "../cleaner/cleaning-aborted";
import { canImprove, repairSegment, type RepairSource } from "./repair-segment";

/**
 * Rewrites each damaged segment that `source`, another copy of the log, can improve. A repair replaces segments as
 * compaction does, so it aborts a running compaction, and first closes the segment if it is the active one.
 */
export async function repairLog(
  log: OpenLog,
  { appends, compaction }: { appends: LogAppends; compaction: LogCompaction },
  source: RepairSource,
): Promise<void> {
  const { bounds, flusher, segments } = log;
  for (const segment of segments.all.filter(({ damage }) => damage.length > 0)) {
    if (!(await canImprove(log, segment, source))) continue;
    await compaction.abort();
    try {
      await compaction.rewrite("Repairing", async () => {
        if (segment.removed || segment.damage.length === 0) return;
        if (segment === segments.active) appends.roll(bounds.logEndOffset, "forced");
        const next = segments.all[segments.all.indexOf(segment) + 1]!;
        // An accepted loss may leave no batch that shows where the log continues.
        await segments.anchor(next);
        await flusher.flushUpTo(next.baseOffset);
        if (compaction.isAborted) throw new CleaningAborted(log.path);
        await repairSegment(log, segment, source);
      });
    } catch (error) {
      if (error instanceof StorageError && error.code === KafkaError.CORRUPT_MESSAGE) await log.checks().check(segment);
      throw error;
    }
  }
}

/**
 * Rebuilds the transaction indexes that were built while batches were missing (`inventory.unindexed`). Returns false if
 * damage remains. Nothing else may write to the log meanwhile.
 */
export async function rebuildTransactions(log: OpenLog): Promise<boolean> {
  const { environment, inventory, snapshots } = log;
  const segments = log.segments.all;
  if (!inventory.unindexed) return true;
  const unknown = new Set(segments.slice(floorSegment(segments, inventory.unindexed.from)));
  const skipped = await rebuildTransactionIndexes(environment, { segments, snapshots }, unknown);
  await environment.disk.syncDirectory(log.path);
  if (skipped) return false;
  inventory.unindexed = undefined;
  await inventory.save();
  return true;
}
