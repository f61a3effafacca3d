import type { PartitionReplica } from "@moldau/partition";
import { type BatchHeader, type ControlMarker, lastOffset } from "@moldau/record-batch";
import type { AppendPart } from "@moldau/segment-store";
import type { HostedPartition } from "./hosted-partition";

/** A batch that already has its offsets and its epoch. */
export interface ReplicatedBatch {
  bytes: Uint8Array;
  header: BatchHeader;
  marker: ControlMarker | undefined;
}

/** Applies a batch to the replica. Returns undefined if the replica does not accept the batch. */
export type TakeBatch = (
  replica: PartitionReplica,
  batch: ReplicatedBatch,
  nowMs: number,
) => Pick<AppendPart, "aborted"> | undefined;

export interface AppendedBatches {
  /**
   * Resolves when the batches are written; undefined if they are written already. Until it settles, the log may use the batches'
   * memory.
   */
  readonly written: Promise<void> | undefined;
  readonly sizeBytes: number;
}

/** Gives each batch to `take` and appends it to the log, until `take` declines one. */
export function appendUnchanged(
  { log, snapshots, replica }: HostedPartition,
  batches: readonly ReplicatedBatch[],
  take: TakeBatch,
  nowMs: number,
): AppendedBatches {
  let parts: AppendPart[] = [];
  /** The appends to earlier segments. */
  let earlier: Promise<unknown> | undefined;
  let sizeBytes = 0;
  let unwritten = 0;
  for (const batch of batches) {
    const { bytes, header } = batch;
    const { baseOffset, maxTimestamp, partitionLeaderEpoch: leaderEpoch } = header;
    const next = { sizeBytes: unwritten + bytes.length, maxTimestamp, lastOffset: lastOffset(header) };
    if (log.wouldRoll(next, nowMs)) {
      // Write the batches before it first: the snapshot is of the state at the beginning of the new segment.
      if (parts.length > 0) earlier = Promise.allSettled([earlier, log.append(parts, nowMs)]);
      parts = [];
      snapshots.beforeAppend(next, nowMs);
      unwritten = 0;
    }
    const taken = take(replica, batch, nowMs);
    // Any later batch would leave a gap in the log.
    if (!taken) break;
    unwritten += bytes.length;
    sizeBytes += bytes.length;
    parts.push({ bytes, baseOffset, lastOffset: next.lastOffset, maxTimestamp, leaderEpoch, aborted: taken.aborted });
  }
  if (sizeBytes === 0) return { written: undefined, sizeBytes };
  const last = log.append(parts, nowMs);
  snapshots.afterAppend(sizeBytes);
  // Even if the last append is rejected immediately, earlier appends may still use the memory.
  return { written: earlier === undefined ? last : afterEarlier(last, earlier), sizeBytes };
}

function afterEarlier(last: Promise<void> | undefined, earlier: Promise<unknown>): Promise<void> {
  return Promise.resolve(last).finally(() => earlier);
}
