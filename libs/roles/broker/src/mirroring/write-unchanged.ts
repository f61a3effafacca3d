import type { Clock } from "@moldau/base";
import type { HostedPartition } from "../partitions/hosted-partition";
import { reportWritten } from "../partitions/report-written";
import { type ReplicatedBatch, stageBatches } from "../partitions/stage-batches";
import { PushedBatch } from "../replication/stream/pushed-batch";

export interface WriteSettings {
  readonly fsync: boolean;
  readonly clock: Clock;
}

/**
 * A leader writes batches that already have their offsets and epochs. They lie one after another in `bytes`. Resolves
 * when they are written or the disk has failed, and that memory is no longer used.
 */
export async function writeUnchanged(
  settings: WriteSettings,
  hosted: HostedPartition,
  { bytes: all, batches }: { bytes: Uint8Array; batches: readonly ReplicatedBatch[] },
): Promise<void> {
  const { replica, log, snapshots } = hosted;
  const nowMs = settings.clock.nowMs();
  const fromOffset = replica.assignedEndOffset;
  const { parts, earlier } = stageBatches(hosted, batches, ({ header, marker }) =>
    replica.appendMirrored(header, marker, nowMs),
  );
  const written = log.append(parts);
  snapshots.afterAppend(all.length);
  const endOffset = replica.assignedEndOffset;
  const pushed = replica.replicas.length > 1 ? new PushedBatch(all, fromOffset, endOffset) : undefined;
  await new Promise<void>((resolve) => {
    const afterwards = () => (pushed ? pushed.whenFree(resolve) : resolve());
    reportWritten(settings, hosted, written, endOffset, all.length, afterwards, pushed);
  });
  await Promise.all(earlier);
}
