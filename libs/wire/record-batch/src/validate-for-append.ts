import { assert, KafkaError, type KafkaErrorCode } from "@moldau/base";
import {
  batchSizeAt,
  Codec,
  compressionCodec,
  hasDeleteHorizon,
  isControl,
  isLogAppendTime,
  isTransactional,
  Layout,
  NO_TIMESTAMP,
  readBatchHeader,
  type BatchHeader,
} from "./batch-header";
import { CorruptBatchError } from "./corrupt-batch-error";
import { computeBatchCrc } from "./crc32c";
import { cursorOf, DEFAULT_MAX_DECOMPRESSED_BYTES, type Decompress } from "./read-records";
import type { RecordCursor } from "./record-cursor";
import { type RecordsSummary, skimRecords } from "./skim-records";

/** The limits of a topic and a request. Times in milliseconds. */
export interface AppendRules {
  /** Version of the Produce request; zstd needs 7. Absent for appends that do not come from a client. */
  produceVersion?: number;
  /** `max.message.bytes`, for the whole batch as it was sent, compressed. */
  maxMessageBytes: number;
  /** Whether `cleanup.policy` contains compact: then every record needs a key. */
  compacted: boolean;
  /** `message.timestamp.type` is LogAppendTime: the client's timestamps are ignored. */
  logAppendTime: boolean;
  /** `message.timestamp.before.max.ms`; Infinity or Long.MAX for no limit. */
  timestampBeforeMaxMs: number;
  /** `message.timestamp.after.max.ms`. */
  timestampAfterMaxMs: number;
  nowMs: number;
  /**
   * Allows control batches, and a producer's batches without a sequence. It is true for coordinators and brokers, never for
   * clients.
   */
  allowControl?: boolean;
  /** The largest decompressed size of a batch. */
  maxDecompressedBytes?: number;
  /** `max.decompressed.message.bytes`; absent if it sets no limit. */
  maxRecordBytes?: number;
}

/** One rejected record, for Produce v8+. */
export interface RecordError {
  batchIndex: number;
  message: string;
}

export type AppendVerdict =
  /** `maxTimestamp` is set if the header's value is wrong. Pass it to patchBatch, which corrects it as Kafka does. */
  | { ok: true; header: BatchHeader; maxTimestamp?: number }
  | { ok: false; error: KafkaErrorCode; message: string; recordErrors: RecordError[] };

/** The most rejected records in a response, so that a malicious batch cannot make it grow. */
const RECORD_ERRORS_MAX = 100;

/**
 * Decides whether the records for one partition in a produce request may be appended unchanged. Never copies or changes a byte.
 *
 * Checks of the header: exactly one complete v2 batch; base offset 0; size; CRC; record count and last offset delta match; not a
 * control batch; producer id, epoch and sequence match; codec known and allowed by the request's version; no LogAppendTime from a
 * client.
 * Checks of the records, without reading their content: lengths, record count, offset deltas 0, 1, 2 …, each timestamp, and keys
 * for a compacted topic. A compressed batch is decompressed once, with `decompress`, and then checked in the same way.
 *
 * Errors: INVALID_RECORD (rule broken, no or several batches, magic 0/1, not in its codec), CORRUPT_MESSAGE (CRC, lengths),
 * MESSAGE_TOO_LARGE, INVALID_TIMESTAMP, UNSUPPORTED_COMPRESSION_TYPE.
 * Source: ProduceRequest.validateRecords, UnifiedLog.analyzeAndValidateRecords, LogValidator (4.0); KIP-467, KIP-937.
 */
export function validateForAppend(bytes: Uint8Array, rules: AppendRules, decompress?: Decompress): AppendVerdict {
  const verdict = checkWithoutRecords(bytes, rules);
  return verdict.ok ? checkContent(bytes, verdict.header, rules, decompress) : verdict;
}

/**
 * Returns the verdict of `validateForAppend` for a compressed batch whose records the caller has skimmed, without decompressing
 * it. Returns undefined if the records must be read, because one of them may break a rule.
 */
export function validateSkimmed(
  bytes: Uint8Array,
  rules: AppendRules,
  summary: RecordsSummary,
): AppendVerdict | undefined {
  const { maxDecompressedBytes = DEFAULT_MAX_DECOMPRESSED_BYTES, maxRecordBytes = Infinity } = rules;
  if (summary.sizeBytes > Math.min(maxDecompressedBytes, maxRecordBytes)) return undefined;
  const verdict = checkWithoutRecords(bytes, rules);
  return verdict.ok ? acceptSummary(summary, verdict.header, rules) : verdict;
}

function checkWithoutRecords(bytes: Uint8Array, rules: AppendRules): AppendVerdict {
  if (bytes.length <= Layout.magic)
    return refuse(KafkaError.INVALID_RECORD, "a partition's records must be one record batch");
  const magic = (bytes[Layout.magic]! << 24) >> 24;
  if (magic === 0 || magic === 1) {
    return refuse(
      KafkaError.INVALID_RECORD,
      `records have message format ${magic}; Produce v3 and above carries format 2 only`,
    );
  }
  const sizeBytes = batchSizeAt(bytes, 0);
  if (magic !== 2 || sizeBytes === undefined) {
    return refuse(KafkaError.CORRUPT_MESSAGE, `no record batch: magic ${magic}, ${bytes.length} bytes`);
  }
  if (sizeBytes > bytes.length) {
    return refuse(
      KafkaError.INVALID_RECORD,
      `the batch has a length of ${sizeBytes} bytes, but ${bytes.length} were received`,
    );
  }
  if (sizeBytes < bytes.length) {
    return refuse(
      KafkaError.INVALID_RECORD,
      `a partition's records must be exactly one batch: ${bytes.length - sizeBytes} bytes follow it`,
    );
  }
  if (sizeBytes > rules.maxMessageBytes) {
    return refuse(
      KafkaError.MESSAGE_TOO_LARGE,
      `the batch is ${sizeBytes} bytes; max.message.bytes is ${rules.maxMessageBytes}`,
    );
  }
  let header: BatchHeader;
  try {
    header = readBatchHeader(bytes, 0);
  } catch (error) {
    if (error instanceof CorruptBatchError) return refuse(KafkaError.CORRUPT_MESSAGE, error.message);
    throw error;
  }
  const crc = computeBatchCrc(bytes, 0, header);
  if (crc !== header.crc) {
    return refuse(
      KafkaError.CORRUPT_MESSAGE,
      `the batch is corrupt: its stored CRC is ${header.crc}, but the computed CRC is ${crc}`,
    );
  }
  return checkHeader(header, rules) ?? { ok: true, header };
}

function checkHeader(header: BatchHeader, rules: AppendRules): AppendVerdict | undefined {
  const { attributes, recordCount, lastOffsetDelta } = header;
  const invalid = (message: string): AppendVerdict => refuse(KafkaError.INVALID_RECORD, message);
  if (header.baseOffset !== 0) return invalid(`base offset ${header.baseOffset}; a producer's batch starts at 0`);
  if (recordCount <= 0) return invalid(`record count ${recordCount}`);
  if (lastOffsetDelta !== recordCount - 1) {
    return invalid(`${recordCount} records, but the last offset delta is ${lastOffsetDelta}`);
  }
  const control = isControl(attributes);
  if (control && !rules.allowControl) return invalid("clients may not write control records");
  if (hasDeleteHorizon(attributes)) return invalid("only the log cleaner may set a delete horizon");

  const idempotent = header.producerId >= 0;
  if (!idempotent && isTransactional(attributes)) return invalid("a transactional batch without a producer id");
  if (idempotent && header.producerEpoch < 0) return invalid(`producer epoch ${header.producerEpoch}`);
  if (idempotent && header.baseSequence < 0 && !control && !rules.allowControl) {
    return invalid(`sequence ${header.baseSequence} of producer ${header.producerId} (epoch ${header.producerEpoch})`);
  }

  const codec = compressionCodec(attributes);
  if (codec > Codec.zstd)
    return refuse(KafkaError.UNSUPPORTED_COMPRESSION_TYPE, `compression codec ${codec} is unknown`);
  if (codec === Codec.zstd && (rules.produceVersion ?? Infinity) < 7) {
    return refuse(
      KafkaError.UNSUPPORTED_COMPRESSION_TYPE,
      `zstd needs Produce v7; the request is v${rules.produceVersion}`,
    );
  }

  if (isLogAppendTime(attributes) && !rules.allowControl) {
    return refuse(KafkaError.INVALID_TIMESTAMP, "a producer may not set the timestamp type to LogAppendTime");
  }
  if (rules.logAppendTime || control) return undefined;
  if (!Number.isSafeInteger(header.baseTimestamp)) {
    return refuse(KafkaError.INVALID_TIMESTAMP, `base timestamp ${header.baseTimestamp} is beyond 2^53`);
  }
  return undefined;
}

function checkContent(
  bytes: Uint8Array,
  header: BatchHeader,
  rules: AppendRules,
  decompress: Decompress | undefined,
): AppendVerdict {
  if (compressionCodec(header.attributes) === Codec.none)
    return acceptUsual(bytes, Layout.records, header, rules) ?? checkEach(cursorOf(bytes, 0, {}, header), rules);
  assert(decompress, "a compressed batch needs a decompressor");
  const { maxDecompressedBytes: maxBytes, maxRecordBytes } = rules;
  let cursor: RecordCursor;
  try {
    cursor = cursorOf(bytes, 0, { decompress, maxBytes, maxRecordBytes }, header);
  } catch (failure) {
    const { code, message } = failure as Error & { code?: unknown };
    if (code === KafkaError.MESSAGE_TOO_LARGE || code === KafkaError.UNSUPPORTED_COMPRESSION_TYPE)
      return refuse(code, message);
    // The CRC is right, so the producer has made these bytes. It would repeat them in vain after CORRUPT_MESSAGE.
    return refuse(KafkaError.INVALID_RECORD, code === KafkaError.INVALID_RECORD ? message : unreadable(message));
  }
  const mayHaveLargeRecord = cursor.bytes.length > (maxRecordBytes ?? Infinity);
  return (mayHaveLargeRecord ? undefined : acceptUsual(cursor.bytes, 0, header, rules)) ?? checkEach(cursor, rules);
}

function unreadable(cause: string): string {
  return `the batch cannot be decompressed (${cause}); check the producer's compression library`;
}

/** Accepts the records from `start` on if a quick look finds nothing unusual. All others are left to `checkEach`. */
function acceptUsual(
  bytes: Uint8Array,
  start: number,
  header: BatchHeader,
  rules: AppendRules,
): AppendVerdict | undefined {
  const summary = skimRecords(bytes, start, header.recordCount);
  return summary && acceptSummary(summary, header, rules);
}

function acceptSummary(summary: RecordsSummary, header: BatchHeader, rules: AppendRules): AppendVerdict | undefined {
  if (rules.compacted && !summary.hasAllKeys) return undefined;
  if (rules.logAppendTime) return { ok: true, header };
  const { earliest, latest } = timeBounds(rules);
  const oldest = header.baseTimestamp + summary.leastTimestampDelta;
  const newest = header.baseTimestamp + summary.mostTimestampDelta;
  const isInBounds = oldest >= Math.max(0, earliest) && newest <= Math.min(latest, Number.MAX_SAFE_INTEGER);
  if (!isInBounds) return undefined;
  return newest === header.maxTimestamp ? { ok: true, header } : { ok: true, header, maxTimestamp: newest };
}

/** Checks each record, and names those that are rejected. */
function checkEach(cursor: RecordCursor, rules: AppendRules): AppendVerdict {
  const { header } = cursor;
  const control = isControl(header.attributes);
  const needsKeys = rules.compacted && !control;
  const checkTimes = !rules.logAppendTime && !control;
  const { earliest, latest } = timeBounds(rules);

  let recordErrors: RecordError[] | undefined;
  let error: KafkaErrorCode = KafkaError.NONE;
  let refused = 0;
  let maxTimestamp = NO_TIMESTAMP;
  try {
    while (cursor.next()) {
      cursor.checkHeaders();
      if (cursor.offsetDelta !== cursor.index) {
        return refuse(KafkaError.INVALID_RECORD, `record ${cursor.index} has offset delta ${cursor.offsetDelta}`);
      }
      const timestamp = header.baseTimestamp + cursor.timestampDelta;
      if (timestamp > maxTimestamp) maxTimestamp = timestamp;
      const keyless = needsKeys && cursor.keyLength < 0;
      if (!keyless && !(checkTimes && outOfBounds(timestamp, earliest, latest))) continue;
      // As in Kafka, the first rejected record determines the error of the batch.
      if (refused++ === 0) error = keyless ? KafkaError.INVALID_RECORD : KafkaError.INVALID_TIMESTAMP;
      recordErrors ??= [];
      if (recordErrors.length < RECORD_ERRORS_MAX) {
        recordErrors.push({
          batchIndex: cursor.index,
          message: keyless
            ? "a compacted topic does not accept records without a key"
            : timestampMessage(timestamp, rules),
        });
      }
    }
  } catch (failure) {
    if (!(failure instanceof CorruptBatchError)) throw failure;
    return refuse(failure.code, failure.message);
  }
  if (recordErrors) {
    const reason = error === KafkaError.INVALID_TIMESTAMP ? "their timestamps" : recordErrors[0]!.message;
    return {
      ok: false,
      error,
      message: `${refused} of ${header.recordCount} records rejected: ${reason}`,
      recordErrors,
    };
  }
  const misstated = !rules.logAppendTime && maxTimestamp !== header.maxTimestamp;
  return misstated ? { ok: true, header, maxTimestamp } : { ok: true, header };
}

function timeBounds({ nowMs, timestampBeforeMaxMs, timestampAfterMaxMs }: AppendRules): {
  earliest: number;
  latest: number;
} {
  return { earliest: nowMs - timestampBeforeMaxMs, latest: nowMs + timestampAfterMaxMs };
}

function outOfBounds(timestamp: number, earliest: number, latest: number): boolean {
  if (timestamp === NO_TIMESTAMP) return false;
  return !Number.isSafeInteger(timestamp) || timestamp < NO_TIMESTAMP || timestamp < earliest || timestamp > latest;
}

function timestampMessage(timestamp: number, rules: AppendRules): string {
  const { earliest, latest } = timeBounds(rules);
  return `timestamp ${timestamp} is out of range; the topic accepts ${Math.max(0, earliest)} to ${latest}`;
}

function refuse(error: KafkaErrorCode, message: string): AppendVerdict {
  return { ok: false, error, message, recordErrors: [] };
}
