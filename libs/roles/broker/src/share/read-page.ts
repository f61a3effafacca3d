// Reads the log for share groups. A page is the batches of one read, with the details that delivery needs: hashes of the keys
// for ordering by key, the delays from the records' headers, and hashes of their job ids. A job is a record of a queue.
import { CompressionError, unpack } from "@moldau/compression";
import { KafkaError, murmur2 } from "@moldau/base";
import { JOB_DELAY_HEADER, JOB_ID_HEADER, readJobDelayMs } from "@moldau/extensions";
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
/** For the same reason, a page ends after this many different delays, or ids. */
const DELAYS_MAX = 16_384;
const IDS_MAX = 16_384;
/** Keeps sums of times exact, whatever timestamp a producer has chosen. */
const NOT_BEFORE_MS_MAX = 2 ** 50;
const DELAY_HEADER_BYTES = Buffer.from(JOB_DELAY_HEADER);
const ID_HEADER_BYTES = Buffer.from(JOB_ID_HEADER);
const JOB_FACTS_BYTES = 256 * 1024;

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
  readonly withIds?: boolean | undefined;
  /** The page ends here at the latest, so that the headers of later records in its batches are not decoded. */
  readonly endOffset?: number | undefined;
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
  const endOffset = Math.min(
    request.withKeys ? endForKeys(offset, read) : read.nextOffset,
    request.endOffset ?? Infinity,
  );
  const details = await readRecordDetails(batches, request, endOffset);
  return { firstOffset: offset, batches, ...details, sizeBytes: read.sizeBytes, release: read.release };
}

/**
 * What the log shows about the jobs from `offset` on, without their bytes. A batch that has lost records, to compaction or to schema
 * validation, appears as one batch for each run of its remaining records.
 * @throws StorageError
 */
export async function readJobFacts(
  hosted: HostedPartition,
  request: Pick<PageRequest, "offset" | "readCommitted" | "withIds" | "endOffset"> & { maxBytes?: number | undefined },
): Promise<Omit<Page, "release"> | undefined> {
  const maxBytes = request.maxBytes ?? JOB_FACTS_BYTES;
  // Fetches report malformed delays.
  const page = await readPage(hosted, { ...request, maxBytes, withKeys: false, onMalformedDelay() {} });
  if (page === undefined) return undefined;
  try {
    const batches: StoredBatch[] = [];
    for (const batch of page.batches) {
      const hasGaps = batch.isDeliverable && batch.header.recordCount <= batch.header.lastOffsetDelta;
      for (const run of hasGaps ? await runsOf(batch) : [batch]) batches.push(run);
    }
    return { ...page, batches };
  } finally {
    page.release();
  }
}

async function runsOf(batch: StoredBatch): Promise<StoredBatch[]> {
  const runs: { baseOffset: number; lastOffset: number }[] = [];
  await visitRecords(batch, ({ offset }) => {
    const last = runs.at(-1);
    if (last?.lastOffset === offset - 1) last.lastOffset = offset;
    else if (runs.length <= DELAYS_MAX) runs.push({ baseOffset: offset, lastOffset: offset });
  });
  // The records of a damaged batch must still be able to fail.
  return runs.length === 0 || runs.length > DELAYS_MAX ? [batch] : runs.map((run) => ({ ...batch, ...run }));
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

/** Reads the keys, delays and ids that the request needs. It may end the page before `endOffset`. */
async function readRecordDetails(
  batches: readonly StoredBatch[],
  { offset: firstOffset, withKeys, withIds = false, onMalformedDelay }: PageRequest,
  endOffset: number,
): Promise<Pick<Page, "keys" | "delays" | "ids" | "endOffset">> {
  if (!withKeys && onMalformedDelay === undefined) return { endOffset };
  const within = batches.filter(({ isDeliverable, baseOffset }) => isDeliverable && baseOffset < endOffset);
  // `keys` has a hash for each offset of the page, and NaN where there is no key.
  const keys = withKeys ? new Float64Array(within.length === 0 ? 0 : endOffset - firstOffset).fill(NaN) : undefined;
  const page = { keys, delays: [] as RecordDelay[], ids: [] as { offset: number; hash: number }[], endOffset };
  let hasHeaders = false;
  // A search of the bytes costs far less than decoding the headers.
  const isWanted = ({ buffer, byteOffset, length }: Uint8Array): boolean => {
    const bytes = Buffer.from(buffer, byteOffset, length);
    hasHeaders = bytes.includes(DELAY_HEADER_BYTES) || (withIds && bytes.includes(ID_HEADER_BYTES));
    return hasHeaders || withKeys;
  };
  const visit = (record: RecordCursor): void => {
    const { offset } = record;
    if (offset < firstOffset || offset >= page.endOffset) return;
    if (keys !== undefined && record.keyLength >= 0) keys[offset - firstOffset] = murmur2(record.key()!);
    if (!hasHeaders) return;
    const headers = record.headers();
    const id = withIds ? headers.findLast(({ key }) => key === JOB_ID_HEADER)?.value : undefined;
    if (id) page.ids.push({ offset, hash: murmur2(id) >>> 0 });
    if (page.ids.length === IDS_MAX) page.endOffset = offset + 1;
    const header = headers.findLast(({ key }) => key === JOB_DELAY_HEADER);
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
    // A codec that cannot be loaded says nothing about the batch.
    const isUndecodable = error instanceof CompressionError && error.code !== KafkaError.UNSUPPORTED_COMPRESSION_TYPE;
    if (!(error instanceof CorruptBatchError || isUndecodable)) throw error;
  }
}
