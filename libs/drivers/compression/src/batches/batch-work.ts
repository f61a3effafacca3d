import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import {
  Codec,
  compressionCodec,
  CorruptBatchError,
  crc32c,
  type Decompress,
  findRecord,
  type FoundRecord,
  HEADER_BYTES,
  isControl,
  Layout,
  LOG_OVERHEAD_BYTES,
  type RecordCursor,
  type RecordSearch,
  type RecordsSummary,
  rewriteBatch,
  validateForAppend,
  type AppendRules,
  type AppendVerdict,
  type BatchHeader,
} from "@moldau/record-batch";
import { free } from "../bytes";
import { compress, withDecompressor } from "../compression";
import { CompressionError } from "../compression-error";

/**
 * The work on the content of batches, as functions from data to data. They run on the event loop for small batches and in the
 * worker for all others.
 */

/** A producer's batch before its append. */
export interface AppendWork {
  bytes: Uint8Array;
  rules: AppendRules;
  /** The topic's own codec (`compression.type` other than `producer`), and its level. */
  codec?: number;
  level?: number;
  /** What a gateway has found in the records of a compressed batch. */
  summary?: RecordsSummary | undefined;
}

export type PreparedBatch =
  | Extract<AppendVerdict, { ok: false }>
  /** `bytes` is the batch to append: unchanged, or a new one in the topic's codec. */
  | { ok: true; header: BatchHeader; maxTimestamp?: number; bytes: Uint8Array };

/** Validates a batch, and compresses it again if the topic has a codec of its own. Decompresses it at most once. */
export function prepareBatch(work: AppendWork): PreparedBatch {
  return withDecompressor((decompress) => prepare(work, decompress));
}

/** Throws a CompressionError or CorruptBatchError. */
export function searchBatch(search: RecordSearch): FoundRecord | undefined {
  return withDecompressor((decompress) => findRecord(search, decompress));
}

/** Runs `rewriteBatch`, which copies the codec's output, and frees that output. */
export function rewriteRecords(
  records: RecordCursor,
  stays: Uint8Array,
  deleteHorizonMs: number | undefined,
): Uint8Array {
  let packed: Uint8Array | undefined;
  const batch = rewriteBatch(records, stays, {
    deleteHorizonMs,
    compress: (codec, plain) => (packed = compress(codec, plain)),
  });
  if (packed) free(packed);
  return batch;
}

function prepare({ bytes, rules, codec, level }: AppendWork, decompress: Decompress): PreparedBatch {
  let decompressed: Uint8Array | undefined;
  const unpack = (sourceCodec: number, body: Uint8Array, maxBytes: number) =>
    (decompressed = decompress(sourceCodec, body, maxBytes));
  // A batch that is stored uncompressed must not exceed the topic's limit; coordinators' batches have none.
  if (codec === Codec.none && !rules.allowControl)
    rules = { ...rules, maxDecompressedBytes: Math.min(rules.maxDecompressedBytes ?? Infinity, rules.maxMessageBytes) };
  const verdict = validateForAppend(bytes, rules, unpack);
  if (!verdict.ok) return verdict;
  const { header, maxTimestamp } = verdict;
  const sourceCodec = compressionCodec(header.attributes);
  if (codec === undefined || sourceCodec === codec || isControl(header.attributes)) {
    return { ok: true, header, maxTimestamp, bytes };
  }
  try {
    const packed = compress(codec, decompressed ?? bytes.subarray(HEADER_BYTES), level);
    return { ok: true, header, maxTimestamp, bytes: withBody(bytes, header, codec, packed) };
  } catch (error) {
    return { ok: false, ...refusalOf(error), recordErrors: [] };
  }
}

/** Returns a copy of the batch with `packed` as its records, which `codec` has compressed. Updates `header`. */
function withBody(bytes: Uint8Array, header: BatchHeader, codec: number, packed: Uint8Array): Uint8Array {
  const batch = new Uint8Array(HEADER_BYTES + packed.length);
  batch.set(bytes.subarray(0, HEADER_BYTES));
  batch.set(packed, HEADER_BYTES);
  const view = new DataView(batch.buffer);
  const codecBits = 0x07;
  header.attributes = (header.attributes & ~codecBits) | codec;
  header.batchLength = batch.length - LOG_OVERHEAD_BYTES;
  header.sizeBytes = batch.length;
  view.setInt32(Layout.batchLength, header.batchLength);
  view.setInt16(Layout.attributes, header.attributes);
  header.crc = crc32c(batch, Layout.attributes, batch.length);
  view.setUint32(Layout.crc, header.crc);
  return batch;
}

/** Kafka's error code and the message for an error of a codec or a reader of records. */
export function refusalOf(error: unknown): { error: KafkaErrorCode; message: string } {
  const isKnown = error instanceof CompressionError || error instanceof CorruptBatchError;
  return {
    error: isKnown ? error.code : KafkaError.CORRUPT_MESSAGE,
    message: error instanceof Error ? error.message : String(error),
  };
}
