import { KafkaError } from "@moldau/base";
import { Codec, compressionCodec, Layout, readBatchHeader, type BatchHeader } from "./batch-header";
import { CorruptBatchError } from "./corrupt-batch-error";
import { recordTooLarge, RecordCursor, type RecordHeader } from "./record-cursor";

/**
 * Decompresses the records of a batch (codec 1 to 4); throws if the result would exceed `maxBytes`. The package `compression`
 * has such a function. This package does not import it, so that reading headers needs no codecs.
 */
export type Decompress = (codec: number, bytes: Uint8Array, maxBytes: number) => Uint8Array;

/** One record. Key, value and header values are views of the batch, or of its decompressed content. */
export interface RecordView {
  offset: number;
  /** Milliseconds since the epoch; -1 if the producer set none. */
  timestamp: number;
  key: Uint8Array | null;
  value: Uint8Array | null;
  headers: RecordHeader[];
}

/** The limit for decompression if the caller gives none. */
export const DEFAULT_MAX_DECOMPRESSED_BYTES = 256 * 1024 * 1024;

export interface ReadOptions {
  decompress?: Decompress;
  /** The largest decompressed size of a batch; above it CorruptBatchError (or the codec's error) is thrown. */
  maxBytes?: number;
  /**
   * `max.decompressed.message.bytes`: the largest size of a record in a compressed batch, without its length field. Nothing is
   * decompressed beyond what records of that size can take. Uncompressed records are limited by their batch.
   */
  maxRecordBytes?: number;
}

/** The largest size of a record's length field. */
const LENGTH_BYTES_MAX = 5;

/** A cursor over the records of the whole batch at `position`; decompresses the batch if necessary. */
export function cursorOf(
  bytes: Uint8Array,
  position: number,
  options: ReadOptions = {},
  header?: BatchHeader,
): RecordCursor {
  const batch = header ?? readBatchHeader(bytes, position);
  const end = position + batch.sizeBytes;
  if (end > bytes.length) {
    throw new CorruptBatchError(
      `the batch has a length of ${batch.sizeBytes} bytes, but only ${bytes.length - position} are present`,
    );
  }
  const start = position + Layout.records;
  const codec = compressionCodec(batch.attributes);
  if (codec === Codec.none) return new RecordCursor(batch, bytes, start, end);
  if (codec > Codec.zstd) throw new CorruptBatchError(`compression codec ${codec} is unknown`);
  // A batch that the cleaner has emptied keeps its header with its codec, and has no content.
  if (start === end) return new RecordCursor(batch, bytes, start, end);
  if (!options.decompress) {
    throw new CorruptBatchError(`the batch is compressed (codec ${codec}) and no decompressor was given`);
  }
  const { maxBytes = DEFAULT_MAX_DECOMPRESSED_BYTES, maxRecordBytes = Infinity } = options;
  // The size of the content if every record had the largest allowed size.
  const recordsFill = Math.max(1, batch.recordCount) * (maxRecordBytes + LENGTH_BYTES_MAX);
  let inside: Uint8Array;
  try {
    inside = options.decompress(codec, bytes.subarray(start, end), Math.min(maxBytes, recordsFill));
  } catch (error) {
    if (recordsFill >= maxBytes || (error as { code?: unknown }).code !== KafkaError.MESSAGE_TOO_LARGE) throw error;
    throw recordTooLarge(`one of ${batch.recordCount} records is larger than the topic allows`, maxRecordBytes, error);
  }
  return new RecordCursor(batch, inside, 0, inside.length, maxRecordBytes);
}

/** The records of the batch at `position`, one at a time. */
export function* recordsOf(
  bytes: Uint8Array,
  position = 0,
  options: ReadOptions = {},
): Generator<RecordView, void, undefined> {
  const cursor = cursorOf(bytes, position, options);
  while (cursor.next()) yield viewOf(cursor);
}

/**
 * Reads the records of the batch at `position`. Throws CorruptBatchError if the content is inconsistent, or contradicts the
 * header.
 */
export function readRecords(bytes: Uint8Array, position = 0, decompress?: Decompress, maxBytes?: number): RecordView[] {
  const cursor = cursorOf(bytes, position, { decompress, maxBytes });
  const records: RecordView[] = [];
  while (cursor.next()) records.push(viewOf(cursor));
  return records;
}

function viewOf(cursor: RecordCursor): RecordView {
  return {
    offset: cursor.offset,
    timestamp: cursor.timestamp,
    key: cursor.key(),
    value: cursor.value(),
    headers: cursor.headers(),
  };
}
