import type { BufferPool } from "@moldau/base";
import {
  Codec,
  compressionCodec,
  CorruptBatchError,
  crc32c,
  HEADER_BYTES,
  Layout,
  LOG_OVERHEAD_BYTES,
  RecordCursor,
  writeInt32,
} from "@moldau/record-batch";
import type { BatchPart } from "@moldau/share-partition";
import type { StoredBatch } from "./read-page";

/** Smaller batches are sent whole. */
const CUT_FROM_BYTES = 4 * 1024;

/** The part of a batch that is sent: consecutive records, given as byte positions in the batch. */
interface Cut {
  readonly start: number;
  readonly end: number;
  readonly recordCount: number;
}

/**
 * Copies the batches for a share group's fetch into a buffer of the pool, so that a slow client keeps no cached read in
 * memory. Kafka always sends whole batches, so members that take one record each receive a batch of 500 records 500 times.
 * Here an uncompressed batch is cut to the acquired records, and looks as it would after compaction.
 */
export function copyBatches(parts: readonly BatchPart<StoredBatch>[], pool: BufferPool): Uint8Array {
  const cuts = parts.map(cutBatch);
  let sizeBytes = 0;
  cuts.forEach(
    (cut, i) => (sizeBytes += cut === undefined ? parts[i]!.batch.sizeBytes : HEADER_BYTES + cut.end - cut.start),
  );
  const target = pool.take(sizeBytes);
  let at = 0;
  cuts.forEach((cut, i) => {
    const { bytes } = parts[i]!.batch;
    if (cut === undefined) {
      target.set(bytes, at);
      at += bytes.length;
      return;
    }
    const length = HEADER_BYTES + cut.end - cut.start;
    target.set(bytes.subarray(0, HEADER_BYTES), at);
    target.set(bytes.subarray(cut.start, cut.end), at + HEADER_BYTES);
    writeInt32(target, at + Layout.batchLength, length - LOG_OVERHEAD_BYTES);
    writeInt32(target, at + Layout.recordCount, cut.recordCount);
    writeInt32(target, at + Layout.crc, crc32c(target, at + Layout.attributes, at + length));
    at += length;
  });
  return target.subarray(0, sizeBytes);
}

/** Returns undefined if the batch is to be sent whole. */
function cutBatch({ batch, firstOffset, lastOffset }: BatchPart<StoredBatch>): Cut | undefined {
  const { header, bytes } = batch;
  const isMinorPart = 2 * (lastOffset - firstOffset + 1) <= header.lastOffsetDelta + 1;
  if (!isMinorPart || bytes.length < CUT_FROM_BYTES || compressionCodec(header.attributes) !== Codec.none)
    return undefined;
  // A new checksum must not hide damage from the client.
  if (batch.cursor === undefined && crc32c(bytes, Layout.attributes) !== header.crc) return undefined;
  try {
    const cursor = (batch.cursor ??= new RecordCursor(header, bytes, HEADER_BYTES, bytes.length));
    // Fetches usually take a batch from front to back, so the search continues where the previous one ended.
    if (cursor.index >= 0 && cursor.offset >= firstOffset) cursor.rewind();
    let start = cursor.recordEnd;
    let end = start;
    let recordCount = 0;
    // The cursor's index is negative before the first record.
    while (cursor.index < 0 || cursor.offset < lastOffset) {
      if (!cursor.next() || cursor.offset > lastOffset) break;
      end = cursor.recordEnd;
      if (cursor.offset < firstOffset) start = end;
      else recordCount++;
    }
    return recordCount === 0 ? undefined : { start, end, recordCount };
  } catch (error) {
    if (!(error instanceof CorruptBatchError)) throw error;
    batch.cursor = undefined;
    return undefined;
  }
}
