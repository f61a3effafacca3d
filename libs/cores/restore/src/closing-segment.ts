// Builds the segment that a restore appends to a compacted partition: transaction markers, then corrections.
import type { AbortedTransaction } from "@moldau/partition";
import type { EncodedRecord } from "@moldau/protocol";
import { buildBatch, buildControlBatch } from "@moldau/record-batch";
import { type Manifest, openTransactionsOf, type SegmentIndex } from "@moldau/tiering";

export interface ClosingSegment {
  readonly batches: readonly Uint8Array[];
  readonly endOffset: number;
  readonly aborted: readonly AbortedTransaction[];
}

interface Stamp {
  readonly manifest: Pick<Manifest, "epochs">;
  readonly nowMs: number;
}

/** The size of a batch, which is well below `message.max.bytes`. */
const BATCH_BYTES = 64 * 1024;

/** Ends the transactions that are open at the end of the bucket's log, each with the outcome that it had in the former cluster. */
export function markersAfter(
  index: SegmentIndex | undefined,
  stamp: Stamp & { manifest: Pick<Manifest, "endOffset"> },
): ClosingSegment {
  const open = index ? openTransactionsOf(index) : [];
  const { endOffset } = stamp.manifest;
  const batches = open.map(({ producer: { producerId, producerEpoch, coordinatorEpoch }, outcome: kind }, count) => {
    const marker = { kind, producerId, producerEpoch, coordinatorEpoch: Math.max(0, coordinatorEpoch) };
    return buildControlBatch({
      marker,
      timestamp: stamp.nowMs,
      baseOffset: endOffset + count,
      partitionLeaderEpoch: lastEpochOf(stamp),
    });
  });
  const aborted = open.flatMap(({ producer: { producerId, currentTxnFirstOffset: firstOffset }, outcome }, count) =>
    // The lowest possible stable offset is always correct: a reader only looks further than it needs to.
    outcome === "abort" ? { producerId, firstOffset, lastOffset: endOffset + count, lastStableOffset: 0 } : [],
  );
  return { batches, endOffset: endOffset + open.length, aborted };
}

export function withRecords(segment: ClosingSegment, records: readonly EncodedRecord[], stamp: Stamp): ClosingSegment {
  const batches = [...segment.batches];
  let { endOffset } = segment;
  for (const group of inBatches(records)) {
    const stamped = group.map((each) => ({ ...each, timestamp: stamp.nowMs }));
    batches.push(buildBatch({ records: stamped, baseOffset: endOffset, partitionLeaderEpoch: lastEpochOf(stamp) }));
    endOffset += group.length;
  }
  return { ...segment, batches, endOffset };
}

function lastEpochOf({ manifest }: Stamp): number {
  return manifest.epochs.at(-1)?.epoch ?? 0;
}

function* inBatches(records: readonly EncodedRecord[]): Generator<EncodedRecord[]> {
  let [batch, sizeBytes]: [EncodedRecord[], number] = [[], 0];
  for (const each of records) {
    batch.push(each);
    sizeBytes += each.key.length + (each.value?.length ?? 0);
    if (sizeBytes < BATCH_BYTES) continue;
    yield batch;
    [batch, sizeBytes] = [[], 0];
  }
  if (batch.length > 0) yield batch;
}
