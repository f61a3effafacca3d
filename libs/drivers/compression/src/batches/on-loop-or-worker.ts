import { KafkaError } from "@moldau/base";
import {
  Codec,
  compressionCodec,
  DEFAULT_MAX_DECOMPRESSED_BYTES,
  type FoundRecord,
  HEADER_BYTES,
  Layout,
  readInt32,
  type RecordCursor,
  type RecordSearch,
  validateSkimmed,
} from "@moldau/record-batch";
import { free } from "../bytes";
import { CompressionError } from "../compression-error";
import { decompress } from "../compression";
import { prepareBatch, rewriteRecords, searchBatch, type AppendWork, type PreparedBatch } from "./batch-work";
import { inWorker } from "./batch-worker";

/**
 * The most decompressed data that the event loop processes at a time: a few milliseconds' work. Clients choose the size of
 * batches, and a small one may decompress to megabytes, so whatever exceeds this goes to the worker. librdkafka's batches have
 * up to 1,000,000 bytes by default.
 */
const LOOP_BYTES = 1024 * 1024;
/** These replace `LOOP_BYTES` for compressing. Some levels search long for matches, and compress 1 MB per second. */
const LOOP_BYTES_COMPRESSED = 512 * 1024;
const LOOP_BYTES_SLOW = 16 * 1024;
/** Reading this many records takes about 5 ms. */
const LOOP_RECORDS = 100_000;

/** Runs `prepareBatch`: synchronously for a small batch, and otherwise in the worker. */
export function prepareForAppend(work: AppendWork): PreparedBatch | Promise<PreparedBatch> {
  const { bytes, rules, codec, level, summary } = work;
  // A batch that exceeds the topic's limit, or is too short to be one, is rejected without decompressing it.
  if (bytes.length > rules.maxMessageBytes || bytes.length < HEADER_BYTES) return prepareBatch(work);
  // The codec is in the low byte of the int16 attributes.
  const from = compressionCodec(bytes[Layout.attributes + 1]!);
  const repacks = codec !== undefined && codec !== from;
  const loopBytes = repacks ? compressedOnLoop(codec, level) : LOOP_BYTES;
  if (from === Codec.none) {
    const isSmall = recordCount(bytes) <= LOOP_RECORDS && (!repacks || bytes.length <= loopBytes);
    return isSmall ? prepareBatch(work) : prepareInWorker(work);
  }
  const verdict = summary && !repacks ? validateSkimmed(bytes, rules, summary) : undefined;
  if (verdict)
    return verdict.ok ? { ok: true, header: verdict.header, maxTimestamp: verdict.maxTimestamp, bytes } : verdict;
  const maxBytes = rules.maxDecompressedBytes ?? DEFAULT_MAX_DECOMPRESSED_BYTES;
  if (bytes.length > loopBytes) return prepareInWorker(work);
  // The decompressed size is unknown, so the loop tries with a low limit. If only that limit was exceeded, the worker repeats
  // the work.
  const prepared = prepareBatch({ ...work, rules: { ...rules, maxDecompressedBytes: Math.min(loopBytes, maxBytes) } });
  const isLarge = !prepared.ok && prepared.error === KafkaError.MESSAGE_TOO_LARGE && maxBytes > loopBytes;
  return isLarge ? prepareInWorker(work) : prepared;
}

async function prepareInWorker(work: AppendWork): Promise<PreparedBatch> {
  const prepared = (await inWorker({ ...work, kind: "prepare" })) as PreparedBatch;
  if (prepared.ok) prepared.bytes ??= work.bytes;
  return prepared;
}

/**
 * Runs `findRecord`: synchronously for a small batch, and otherwise in the worker. Throws, or rejects with, a CompressionError or
 * CorruptBatchError.
 */
export function findInBatch(work: RecordSearch): FoundRecord | undefined | Promise<FoundRecord | undefined> {
  const { bytes, maxBytes = DEFAULT_MAX_DECOMPRESSED_BYTES } = work;
  const find = () => inWorker({ ...work, kind: "find" }) as Promise<FoundRecord | undefined>;
  if (recordCount(bytes) > LOOP_RECORDS) return find();
  if (compressionCodec(bytes[Layout.attributes + 1]!) === Codec.none) return searchBatch(work);
  return smallFirst(bytes, maxBytes, (limit) => searchBatch({ ...work, maxBytes: limit }), find);
}

/** Runs `decompress`: synchronously if the result is small, and otherwise in the worker. */
export function unpack(codec: number, bytes: Uint8Array, maxBytes: number): Uint8Array | Promise<Uint8Array> {
  return smallFirst(
    bytes,
    maxBytes,
    (limit) => decompress(codec, bytes, limit),
    () => inWorker({ kind: "unpack", codec, bytes, maxBytes }) as Promise<Uint8Array>,
  );
}

/** Gives `read` the result of `unpack`, and frees it when `read` has ended. `read` must keep no view of it. The codec is not 0. */
export function withUnpacked<T>(
  { codec, bytes, maxBytes }: { codec: number; bytes: Uint8Array; maxBytes: number },
  read: (records: Uint8Array) => T | Promise<T>,
): T | Promise<T> {
  const readAndFree = (records: Uint8Array): T | Promise<T> => {
    const result = read(records);
    if (result instanceof Promise) return result.finally(() => free(records));
    free(records);
    return result;
  };
  const records = unpack(codec, bytes, maxBytes);
  return records instanceof Promise ? records.then(readAndFree) : readAndFree(records);
}

/**
 * Runs `rewriteBatch`, which keeps the records that `stays` marks, for compaction. It runs synchronously for a small batch, and
 * otherwise in the worker. The cursor must not be used afterwards.
 */
export function rewrite(
  records: RecordCursor,
  stays: Uint8Array,
  deleteHorizonMs: number | undefined,
): Uint8Array | Promise<Uint8Array> {
  const { header, bytes } = records;
  // Uncompressed records lie in their batch, which is no larger than a message.
  const isSmall = compressionCodec(header.attributes) === Codec.none || bytes.length <= LOOP_BYTES_COMPRESSED;
  if (isSmall) return rewriteRecords(records, stays, deleteHorizonMs);
  // Only the worker's results are no Buffers.
  const isOwned = !Buffer.isBuffer(bytes) && bytes.byteLength === bytes.buffer.byteLength;
  return inWorker({ kind: "rewrite", header, bytes, stays, deleteHorizonMs }, isOwned) as Promise<Uint8Array>;
}

/** Tries the work on the event loop with at most `LOOP_BYTES` of output, and repeats it `elsewhere` if that is too little. */
function smallFirst<T>(
  bytes: Uint8Array,
  maxBytes: number,
  onLoop: (maxBytes: number) => T,
  elsewhere: () => Promise<T>,
): T | Promise<T> {
  if (bytes.length > LOOP_BYTES) return elsewhere();
  try {
    return onLoop(Math.min(LOOP_BYTES, maxBytes));
  } catch (error) {
    const isLarge = error instanceof CompressionError && error.code === KafkaError.MESSAGE_TOO_LARGE;
    if (!isLarge || maxBytes <= LOOP_BYTES) throw error;
    return elsewhere();
  }
}

function recordCount(bytes: Uint8Array): number {
  return readInt32(bytes, Layout.recordCount);
}

function compressedOnLoop(codec: number, level: number | undefined): number {
  return isSlow(codec, level) ? LOOP_BYTES_SLOW : LOOP_BYTES_COMPRESSED;
}

/** Whether the level is slower than the codec's default. For LZ4, that is every level except 9. */
function isSlow(codec: number, level: number | undefined): boolean {
  if (level === undefined) return false;
  if (codec === Codec.lz4) return level !== 9;
  return codec === Codec.gzip ? level > 6 : codec === Codec.zstd && level > 3;
}
