import type { Clock } from "@moldau/base";
import { lastOffset } from "@moldau/record-batch";
import type { AppendPart } from "@moldau/segment-store";
import type { HostedPartition } from "../partitions/hosted-partition";
import { reportWritten } from "../partitions/report-written";
import type { ReplicatedBatch } from "../replication/append-replicated";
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
  const parts: AppendPart[] = [];
  const earlier: Promise<unknown>[] = [];
  let unwritten = 0;
  for (const { bytes, header, marker } of batches) {
    const { baseOffset, maxTimestamp, partitionLeaderEpoch: leaderEpoch } = header;
    const next = { sizeBytes: unwritten + bytes.length, maxTimestamp, lastOffset: lastOffset(header) };
    if (log.wouldRoll(next)) {
      // The snapshot is of the state at the beginning of the new segment.
      if (parts.length > 0) earlier.push(log.append(parts.splice(0)).catch(() => undefined));
      snapshots.beforeAppend(next);
      unwritten = 0;
    }
    const { aborted } = replica.appendMirrored(header, marker, nowMs);
    unwritten += bytes.length;
    parts.push({ bytes, baseOffset, lastOffset: next.lastOffset, maxTimestamp, leaderEpoch, aborted });
  }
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
