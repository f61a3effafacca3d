import { CompressionError, unpack } from "@moldau/compression";
import { murmur2 } from "@moldau/base";
import { JOB_DELAY_HEADER, readJobDelayMs } from "@moldau/extensions";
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
import type { LogBatch, LogPage, RecordDelay } from "@moldau/share-partition";
import type { HostedPartition } from "../partitions/hosted-partition";
import { readLogPatiently } from "../partitions/read-log";

/** A page with keys covers at most this many offsets: a small compressed batch can have millions of records. */
const KEYS_MAX = 16_384;
/** For the same reason, a page ends after this many different delays. */
const DELAYS_MAX = 16_384;
/** Keeps sums of times exact, whatever timestamp a producer has chosen. */
const NOT_BEFORE_MS_MAX = 2 ** 50;
const DELAY_HEADER_BYTES = Buffer.from(JOB_DELAY_HEADER);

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
  /** If set, the page has the delays of its records. */
  readonly onMalformedDelay?: (offset: number) => void;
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
  const details = await openRecords(batches, request, endOffset);
  return { firstOffset: offset, batches, ...details, sizeBytes: read.sizeBytes, release: read.release };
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

/** Reads the keys and delays that the request needs. It may end the page before `endOffset`. */
async function openRecords(
  batches: readonly StoredBatch[],
  { offset: firstOffset, withKeys, onMalformedDelay }: PageRequest,
  endOffset: number,
): Promise<Pick<Page, "keys" | "delays" | "endOffset">> {
  if (!withKeys && onMalformedDelay === undefined) return { endOffset };
  const within = batches.filter(({ isDeliverable, baseOffset }) => isDeliverable && baseOffset < endOffset);
  const keys = withKeys ? new Float64Array(within.length === 0 ? 0 : endOffset - firstOffset).fill(NaN) : undefined;
  const page = { keys, delays: [] as RecordDelay[], endOffset };
  let hasDelays = false;
  // A search of the bytes costs far less than decoding the headers.
  const isWanted = ({ buffer, byteOffset, length }: Uint8Array): boolean =>
    (hasDelays = Buffer.from(buffer, byteOffset, length).includes(DELAY_HEADER_BYTES)) || withKeys;
  const visit = (record: RecordCursor): void => {
    const { offset } = record;
    if (offset < firstOffset || offset >= page.endOffset) return;
    if (keys !== undefined && record.keyLength >= 0) keys[offset - firstOffset] = murmur2(record.key()!);
    const header = hasDelays ? record.headers().findLast(({ key }) => key === JOB_DELAY_HEADER) : undefined;
    if (header === undefined) return;
    const delayMs = readJobDelayMs(header.value);
    if (delayMs === undefined) return onMalformedDelay?.(offset);
    const notBeforeMs = Math.min(record.timestamp + delayMs, NOT_BEFORE_MS_MAX);
    const last = page.delays.at(-1);
    if (last?.lastOffset === offset - 1 && last.notBeforeMs === notBeforeMs) last.lastOffset = offset;
    else if (page.delays.length === DELAYS_MAX) page.endOffset = offset;
    else page.delays.push({ firstOffset: offset, lastOffset: offset, notBeforeMs });
  };
  for (const batch of within) {
    const isPlain = compressionCodec(batch.header.attributes) === Codec.none;
    if (batch.baseOffset < page.endOffset && (!isPlain || isWanted(batch.bytes)))
      await visitRecords(batch, visit, isWanted);
  }
  return page;
}

/**
 * Calls `visit` for each record; a large batch is decompressed in a worker. The records of a damaged batch are not visited: no
 * consumer can read them either, and they must still be able to fail.
 */
export async function visitRecords(
  { header, bytes }: Pick<StoredBatch, "header" | "bytes">,
  visit: (record: RecordCursor) => void,
  isWanted?: (records: Uint8Array) => boolean,
): Promise<void> {
  try {
    const codec = compressionCodec(header.attributes);
    const stored = bytes.subarray(HEADER_BYTES);
    const records = codec === Codec.none ? stored : await unpack(codec, stored, DEFAULT_MAX_DECOMPRESSED_BYTES);
    if (isWanted?.(records) === false) return;
    const cursor = new RecordCursor(header, records, 0, records.length);
    while (cursor.next()) visit(cursor);
  } catch (error) {
    if (!(error instanceof CorruptBatchError || error instanceof CompressionError)) throw error;
  }
}
