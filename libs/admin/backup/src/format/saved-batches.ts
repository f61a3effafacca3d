// The record batches of a backup. They have no producer and no attributes but their codec, and their records keep the offsets that
// they had in the cluster. Records are copied between batches as bytes, because an object for each costs more than all the rest.
import type { IncomingRecord } from "@moldau/client";
import { compress, decompress, withDecompressor } from "@moldau/compression";
import {
  buildBatch,
  Codec,
  compressionCodec,
  cursorOf,
  DEFAULT_MAX_DECOMPRESSED_BYTES,
  finishBatch,
  HEADER_BYTES,
  isLogAppendTime,
  readBatchHeader,
  type RecordCursor,
  varintSize,
  writeVarint,
} from "@moldau/record-batch";

export type SavedRecord = Pick<IncomingRecord, "offset" | "timestampMs" | "key" | "value" | "headers">;

/** `from` is inclusive, and `to` exclusive. */
export interface Range {
  readonly from: number;
  readonly to: number;
}

export interface SavedBatch {
  readonly bytes: Uint8Array;
  /** `Number.MAX_SAFE_INTEGER` if no record has a timestamp. */
  readonly oldestTimestampMs: number;
}

/** The limit of a batch before compression. Only a single record makes a larger batch. */
const BATCH_BYTES_MAX = 512 * 1024;
/** More than the length, attributes, time and offset of a record can take. It also limits the number of records in a batch. */
const OVERHEAD_BYTES = 32;
const OFFSET_DELTA_MAX = 2 ** 31 - 1;
const FIRST_BYTES = 4096;

/** Builds batches from the records of other batches. */
export class BatchBuilder {
  private buffer = new Uint8Array(FIRST_BYTES);
  private end: number = HEADER_BYTES;
  private count = 0;
  private countedBytes = 0;
  private baseOffset = 0;
  private lastOffset = 0;
  private baseTimestamp = 0;
  private maxTimestamp = 0;
  private oldestTimestampMs = 0;

  get isEmpty(): boolean {
    return this.count === 0;
  }

  /** Whether the cursor's record may join those that were added. */
  hasRoomFor({ offset, tailStart, recordEnd }: RecordCursor): boolean {
    const bytes = this.countedBytes + OVERHEAD_BYTES + recordEnd - tailStart;
    return this.isEmpty || (bytes <= BATCH_BYTES_MAX && offset - this.baseOffset <= OFFSET_DELTA_MAX);
  }

  /** Adds a copy of the cursor's record. @throws CorruptBatchError */
  add(cursor: RecordCursor, offset: number): void {
    const { timestamp, bytes, tailStart, recordEnd } = cursor;
    if (cursor.headerCount > 0) cursor.checkHeaders();
    if (this.isEmpty) {
      this.baseOffset = offset;
      this.baseTimestamp = this.maxTimestamp = timestamp;
      this.oldestTimestampMs = Number.MAX_SAFE_INTEGER;
    }
    const tailBytes = recordEnd - tailStart;
    const buffer = this.withRoom(OVERHEAD_BYTES + tailBytes);
    const deltaMs = timestamp - this.baseTimestamp;
    const offsetDelta = offset - this.baseOffset;
    let at = writeVarint(buffer, this.end, 1 + varintSize(deltaMs) + varintSize(offsetDelta) + tailBytes);
    // A record's attributes are unused.
    buffer[at++] = 0;
    at = writeVarint(buffer, writeVarint(buffer, at, deltaMs), offsetDelta);
    buffer.set(bytes.subarray(tailStart, recordEnd), at);
    this.end = at + tailBytes;
    this.count++;
    this.countedBytes += OVERHEAD_BYTES + tailBytes;
    this.lastOffset = offset;
    if (timestamp > this.maxTimestamp) this.maxTimestamp = timestamp;
    if (timestamp >= 0 && timestamp < this.oldestTimestampMs) this.oldestTimestampMs = timestamp;
  }

  /** Returns the records, at least one, as a batch, and begins the next. `codec` must compress, or both would share their memory. */
  finish(codec: number = Codec.lz4): SavedBatch {
    const { count, baseOffset, baseTimestamp, maxTimestamp, oldestTimestampMs } = this;
    const facts = { count, last: this.lastOffset - baseOffset, baseTimestamp, maxTimestamp };
    const bytes = finishBatch(this.buffer.subarray(0, this.end), { baseOffset, codec, compress }, facts);
    this.end = HEADER_BYTES;
    this.count = this.countedBytes = 0;
    return { bytes, oldestTimestampMs };
  }

  private withRoom(bytes: number): Uint8Array {
    if (this.end + bytes > this.buffer.length) {
      const larger = new Uint8Array(Math.max(this.end + bytes, 2 * this.buffer.length));
      larger.set(this.buffer.subarray(0, this.end));
      this.buffer = larger;
    }
    return this.buffer;
  }
}

export function countOf(batch: Uint8Array): number {
  return readBatchHeader(batch, 0).recordCount;
}

/** Works like `countOf`, and reads every record. @throws CorruptBatchError or CompressionError */
export function checkedCountOf(batch: Uint8Array): number {
  return withDecompressor((decompress) => {
    const cursor = cursorOf(batch, 0, { decompress });
    while (cursor.next()) cursor.checkHeaders();
    return cursor.index + 1;
  });
}

/** The records of a saved batch at these indexes, as a batch without gaps. It is the same batch if nothing has to change. */
export function partOf(batch: Uint8Array, { from, to }: Range, codec: number = Codec.lz4): Uint8Array {
  const { recordCount, lastOffsetDelta, attributes } = readBatchHeader(batch, 0);
  const isWhole = from === 0 && to >= recordCount;
  if (isWhole && lastOffsetDelta === recordCount - 1 && compressionCodec(attributes) === codec) return batch;
  return withDecompressor((decompress) => {
    const builder = new BatchBuilder();
    for (const cursor = cursorOf(batch, 0, { decompress }); cursor.next() && cursor.index < to;)
      if (cursor.index >= from) builder.add(cursor, cursor.index);
    return builder.finish(codec).bytes;
  });
}

/**
 * Whether two batches have the same records at the same distances from their base offsets, encoded in the same way. Codecs and
 * producers may differ.
 */
export function isSameBatch(a: Uint8Array, b: Uint8Array): boolean {
  const [x, y] = [readBatchHeader(a, 0), readBatchHeader(b, 0)];
  if (x.recordCount !== y.recordCount || x.baseTimestamp !== y.baseTimestamp) return false;
  if (isLogAppendTime(x.attributes) || isLogAppendTime(y.attributes)) return false;
  const [codecX, codecY] = [compressionCodec(x.attributes), compressionCodec(y.attributes)];
  const [bodyX, bodyY] = [a.subarray(HEADER_BYTES), b.subarray(HEADER_BYTES)];
  if (codecX === codecY && Buffer.compare(bodyX, bodyY) === 0) return true;
  return withDecompressor((decompress) => {
    const limit = DEFAULT_MAX_DECOMPRESSED_BYTES;
    return Buffer.compare(decompress(codecX, bodyX, limit), decompress(codecY, bodyY, limit)) === 0;
  });
}

export function recordAt(cursor: RecordCursor): SavedRecord {
  const headers = cursor.headers().map(({ key, value }) => ({ name: key, value }));
  return { offset: cursor.offset, timestampMs: cursor.timestamp, key: cursor.key(), value: cursor.value(), headers };
}

/** Decodes the records of a batch at these offsets. */
export function recordsOf(batch: Uint8Array, { from, to }: Range = { from: 0, to: Infinity }): SavedRecord[] {
  const records = [];
  for (const cursor = cursorOf(batch, 0, { decompress }); cursor.next();)
    if (cursor.offset >= from && cursor.offset < to) records.push(recordAt(cursor));
  return records;
}

export function batchOf(records: readonly SavedRecord[], codec: number): Uint8Array {
  const baseOffset = records[0]!.offset;
  const drafts = records.map(({ offset, timestampMs, key, value, headers }) => ({
    key,
    value,
    headers: headers.map(({ name, value }) => ({ key: name, value })),
    timestamp: timestampMs,
    offsetDelta: offset - baseOffset,
  }));
  return buildBatch({ baseOffset, codec, compress, records: drafts });
}
