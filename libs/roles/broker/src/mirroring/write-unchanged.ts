import { appendUnchanged, type ReplicatedBatch, type TakeBatch } from "../partitions/append-unchanged";
import type { HostedPartition } from "../partitions/hosted-partition";
import { reportWritten, type WriteSettings } from "../partitions/report-written";
import { PushedBatch } from "../replication/stream/pushed-batch";

const takeAsLeader: TakeBatch = (replica, { header, marker }, nowMs) => replica.appendMirrored(header, marker, nowMs);

/**
 * A leader writes batches that already have their offsets and epochs. They lie one after another in `bytes`. Resolves
 * when they are written or the disk has failed, and that memory is no longer used.
 */
export async function writeUnchanged(
  settings: WriteSettings,
  hosted: HostedPartition,
  { bytes, batches }: { bytes: Uint8Array; batches: readonly ReplicatedBatch[] },
): Promise<void> {
  const { replica } = hosted;
  const nowMs = settings.clock.nowMs();
  const fromOffset = replica.assignedEndOffset;
  const { written, sizeBytes } = appendUnchanged(hosted, batches, takeAsLeader, nowMs);
  const endOffset = replica.assignedEndOffset;
  const pushed = replica.replicas.length > 1 ? new PushedBatch(bytes, fromOffset, endOffset) : undefined;
  await reportWritten(settings, hosted, { written, endOffset, sizeBytes, pushed, nowMs });
  if (pushed?.isBorrowed) await new Promise<void>((resolve) => pushed.whenFree(resolve));
}
