import { KafkaError } from "@moldau/base";
import type { ProducerSnapshotEntry } from "@moldau/partition";
import { StorageError } from "@moldau/segment-store";
import { encodeIndex, type IndexedSegment, objectName, SegmentIndexer } from "@moldau/tiering";
import type { HostedPartition } from "../partitions/hosted-partition";
import type { PartitionObjects } from "./partition-objects";
import type { SharedTiering } from "./shared";
import type { Deadline } from "./store";

/** The event loop checks and indexes this much at a time. */
const READ_BYTES = 1024 * 1024;
/** This much of a segment's end is read back. */
const VERIFIED_BYTES = 4096;

export interface SegmentUpload {
  readonly hosted: HostedPartition;
  readonly objects: PartitionObjects;
  readonly claimNumber: number;
  readonly from: number;
  readonly to: number;
  /** The state of the producers at `from`. */
  readonly producers: readonly ProducerSnapshotEntry[];
}

/** Uploads the batches in [from, to) and their index, and verifies both. No manifest references them yet. */
export async function uploadSegment(shared: SharedTiering, upload: SegmentUpload): Promise<IndexedSegment> {
  const { hosted, objects, claimNumber, from, to, producers } = upload;
  const { clock, random } = shared.context;
  const name = objectName({ baseOffset: from, claimNumber, random: random.next() });
  const { chunkBytes } = shared.sizes;
  const indexer = new SegmentIndexer({ name, baseOffset: from, producers, chunkBytes, nowMs: clock.nowMs() });
  // A power failure must not leave the log shorter than the bucket.
  await hosted.log.flushUpTo(to);
  // This is read first, because compaction removes an entry only together with its records.
  const aborted = await hosted.log.abortedTransactions({ from, to });
  let end: Uint8Array = new Uint8Array(0);

  async function* body(deadline: Deadline): AsyncGenerator<Uint8Array> {
    deadline.suspend();
    for await (const bytes of batchesIn(hosted, { from, to })) {
      const corruptOffset = indexer.add(bytes);
      if (corruptOffset !== undefined) throw corrupt(hosted, `the batch at offset ${corruptOffset} has a wrong CRC`);
      end = Buffer.from(bytes.subarray(-VERIFIED_BYTES));
      await shared.copyQuota.spend(bytes.length, deadline.signal);
      deadline.restart();
      yield bytes;
      deadline.suspend();
    }
    deadline.restart();
  }

  const key = objects.keyOf(name, "log");
  await objects.store.call(objects.signal, (store, deadline) =>
    store.put(key, body(deadline), { signal: deadline.signal }),
  );
  const isExpired = (producerId: number) => !hosted.replica.producers.has(producerId);
  const indexed = indexer.finish({ endOffset: to, aborted, isExpired });
  const { sizeBytes } = indexed.segment;
  if (sizeBytes > 0) await objects.verifyEnd(key, { position: sizeBytes - end.length, bytes: end });
  await objects.putDocument(name, "index", encodeIndex(indexed.index));
  return indexed;
}

/** Each part is valid until the next one is requested. */
async function* batchesIn(
  hosted: HostedPartition,
  { from, to }: { from: number; to: number },
): AsyncGenerator<Uint8Array> {
  for (let fetchOffset = from; fetchOffset < to;) {
    const { log } = hosted;
    const { replacements } = log;
    const read = await log.read({ fetchOffset, upToOffset: to, maxBytes: READ_BYTES, atLeastOne: true });
    try {
      if (read.sizeBytes === 0 && log.replacements !== replacements) continue;
      // Only compaction leaves offsets without batches.
      if (read.sizeBytes === 0) return;
      yield* read.chunks;
      fetchOffset = read.nextOffset;
    } finally {
      read.release();
    }
  }
}

function corrupt({ log }: HostedPartition, defect: string): StorageError {
  const remedy = "move the leadership to another replica, so that its copy is uploaded";
  return new StorageError(KafkaError.CORRUPT_MESSAGE, log.path, `${log.path}: ${defect}; ${remedy}`);
}
