import { CompressionError, unpack } from "@moldau/compression";
import { murmur2 } from "@moldau/base";
import {
  type BatchHeader,
  batchesOf,
  Codec,
  compressionCodec,
  CorruptBatchError,
  DEFAULT_MAX_DECOMPRESSED_BYTES,
  HEADER_BYTES,
  isControl,
  isTransactional,
  lastOffset,
  RecordCursor,
} from "@moldau/record-batch";
import type { AbortedTransaction } from "@moldau/segment-store";
import type { LogBatch, LogPage } from "@moldau/share-partition";
import type { HostedPartition } from "../partitions/hosted-partition";
import { readLogPatiently } from "../partitions/read-log";

/** A page with keys covers at most this many offsets: a small compressed batch can have millions of records. */
const KEYS_MAX = 16_384;

export interface StoredBatch extends LogBatch {
  readonly header: BatchHeader;
  /** A view, valid until the page is released. */
  readonly bytes: Uint8Array;
  /** Where `cutBatch` continues its search for records. */
  cursor: RecordCursor | undefined;
}

export interface Page extends LogPage<StoredBatch> {
  readonly sizeBytes: number;
  release(): void;
}

export interface PageRequest {
  readonly offset: number;
  readonly maxBytes: number;
  readonly readCommitted: boolean;
  readonly withKeys: boolean;
}

export function readableOffset({ replica }: HostedPartition, readCommitted: boolean): number {
  return replica.readable(readCommitted ? "committed" : "uncommitted");
}

/**
 * Reads the batches from `offset` on. Undefined if there is none yet. This is the only place where share groups read the log.
 * @throws StorageError
 */
export async function readPage(hosted: HostedPartition, request: PageRequest): Promise<Page | undefined> {
  const { offset, maxBytes, readCommitted } = request;
  const wanted = { fetchOffset: offset, upToOffset: readableOffset(hosted, readCommitted), maxBytes, atLeastOne: true };
  const { read, skipped } = await readLogPatiently(hosted, wanted, readCommitted);
  if (read.sizeBytes === 0) return undefined;
  const batches: StoredBatch[] = [];
  for (const chunk of read.chunks) {
    for (const { header, position } of batchesOf(chunk)) {
      const { baseOffset, sizeBytes, maxTimestamp } = header;
      batches.push({
        baseOffset,
        lastOffset: lastOffset(header),
        sizeBytes,
        maxTimestamp,
        isDeliverable: header.recordCount > 0 && !isControl(header.attributes) && !isAborted(header, skipped),
        header,
        bytes: chunk.subarray(position, position + sizeBytes),
        cursor: undefined,
      });
    }
  }
  const endOffset = request.withKeys ? endForKeys(offset, read) : read.nextOffset;
  const keys = request.withKeys ? await hashKeys(batches, offset, endOffset) : undefined;
  return { firstOffset: offset, endOffset, batches, keys, sizeBytes: read.sizeBytes, release: read.release };
}

function endForKeys(offset: number, { baseOffset, nextOffset }: { baseOffset: number; nextOffset: number }): number {
  // Compaction may have removed any number of offsets before the first batch. A page without records covers them at once.
  return Math.min(nextOffset, Math.max(offset + KEYS_MAX, baseOffset));
}

/** A share consumer gets no list of aborted transactions, so the broker omits their batches. */
function isAborted(
  { attributes, producerId, baseOffset }: BatchHeader,
  aborted: readonly AbortedTransaction[],
): boolean {
  return (
    isTransactional(attributes) &&
    aborted.some(
      (each) => each.producerId === producerId && each.firstOffset <= baseOffset && baseOffset <= each.lastOffset,
    )
  );
}

async function hashKeys(
  batches: readonly StoredBatch[],
  firstOffset: number,
  endOffset: number,
): Promise<Float64Array> {
  const within = batches.filter(({ isDeliverable, baseOffset }) => isDeliverable && baseOffset < endOffset);
  const keys = new Float64Array(within.length === 0 ? 0 : endOffset - firstOffset).fill(NaN);
  for (const batch of within) {
    await visitRecords(batch, (record) => {
      const key = record.offset >= firstOffset && record.offset < endOffset ? record.key() : null;
      if (key !== null) keys[record.offset - firstOffset] = murmur2(key);
    });
  }
  return keys;
}

/**
 * Calls `visit` for each record; a large batch is decompressed in a worker. The records of a damaged batch are not visited: no
 * consumer can read them either, and they must still be able to fail.
 */
export async function visitRecords(
  { header, bytes }: StoredBatch,
  visit: (record: RecordCursor) => void,
): Promise<void> {
  try {
    const codec = compressionCodec(header.attributes);
    const stored = bytes.subarray(HEADER_BYTES);
    const records = codec === Codec.none ? stored : await unpack(codec, stored, DEFAULT_MAX_DECOMPRESSED_BYTES);
    const cursor = new RecordCursor(header, records, 0, records.length);
    while (cursor.next()) visit(cursor);
  } catch (error) {
    if (!(error instanceof CorruptBatchError || error instanceof CompressionError)) throw error;
  }
}
