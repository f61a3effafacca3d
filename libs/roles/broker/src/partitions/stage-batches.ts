import { type BatchHeader, type ControlMarker, lastOffset } from "@moldau/record-batch";
import type { AppendPart } from "@moldau/segment-store";
import type { HostedPartition } from "./hosted-partition";

/** A batch that already has its offsets and its epoch. */
export interface ReplicatedBatch {
  bytes: Uint8Array;
  header: BatchHeader;
  marker: ControlMarker | undefined;
}

export interface StagedBatches {
  /** The caller appends these to the log. */
  readonly parts: AppendPart[];
  /** The appends to earlier segments, which use the batches' memory until they settle. */
  readonly earlier: Promise<unknown>[];
  readonly sizeBytes: number;
}

/** Gives each batch to `take`, which applies it to the replica, until `take` declines one. */
export function stageBatches(
  { log, snapshots }: HostedPartition,
  batches: readonly ReplicatedBatch[],
  take: (batch: ReplicatedBatch) => Pick<AppendPart, "aborted"> | undefined,
): StagedBatches {
  const parts: AppendPart[] = [];
  const earlier: Promise<unknown>[] = [];
  let sizeBytes = 0;
  let unwritten = 0;
  for (const batch of batches) {
    const { bytes, header } = batch;
    const { baseOffset, maxTimestamp, partitionLeaderEpoch: leaderEpoch } = header;
    const next = { sizeBytes: unwritten + bytes.length, maxTimestamp, lastOffset: lastOffset(header) };
    if (log.wouldRoll(next)) {
      // Write the batches before it first: the snapshot is of the state at the beginning of the new segment.
      if (parts.length > 0) earlier.push(log.append(parts.splice(0)).catch(() => undefined));
      snapshots.beforeAppend(next);
      unwritten = 0;
    }
    const taken = take(batch);
    // Any later batch would leave a gap in the log.
    if (!taken) break;
    unwritten += bytes.length;
    sizeBytes += bytes.length;
    parts.push({ bytes, baseOffset, lastOffset: next.lastOffset, maxTimestamp, leaderEpoch, aborted: taken.aborted });
  }
  return { parts, earlier, sizeBytes };
}
