import {
  batchAttributes,
  Codec,
  compressionCodec,
  hasDeleteHorizon,
  HEADER_BYTES,
  isControl,
  isLogAppendTime,
  isTransactional,
  Layout,
  LOG_OVERHEAD_BYTES,
  NO_TIMESTAMP,
  type BatchHeader,
} from "./batch-header";
import type { Compress } from "./build-batch";
import { crc32c } from "./crc32c";
import type { RecordCursor } from "./record-cursor";
import { varintSize, writeInt16, writeInt32, writeInt64, writeVarint } from "./integers";

/**
 * Returns a copy of a batch with only some of its records, at least one. The offsets, the producer, the sequence and the
 * last offset do not change, because readers and the state of producers depend on them.
 *
 * `records` is a cursor over the batch. `stays` has a byte for each record, and 0 removes the record. `deleteHorizonMs` is
 * the time after which tombstones and markers may be removed. It becomes the base timestamp, unless the batch already has a
 * delete horizon. A compressed batch needs `compress`.
 * Source: MemoryRecords.buildRetainedRecordsInto, MemoryRecordsBuilder; KIP-534.
 */
export function rewriteBatch(
  records: RecordCursor,
  stays: Uint8Array,
  options: { deleteHorizonMs?: number; compress?: Compress },
): Uint8Array {
  const { header } = records;
  const known = hasDeleteHorizon(header.attributes) ? header.baseTimestamp : undefined;
  const deleteHorizonMs = known ?? options.deleteHorizonMs;
  let baseTimestamp = deleteHorizonMs;
  let bodyBytes = 0;
  let recordCount = 0;
  let maxTimestamp = NO_TIMESTAMP;
  const sizeOf = (base: number): number => {
    const { timestamp, offsetDelta, recordEnd, tailStart } = records;
    return 1 + varintSize(timestamp - base) + varintSize(offsetDelta) + recordEnd - tailStart;
  };
  records.rewind();
  while (records.next()) {
    if (stays[records.index] === 0) continue;
    const { timestamp } = records;
    baseTimestamp ??= timestamp;
    if (timestamp > maxTimestamp) maxTimestamp = timestamp;
    const size = sizeOf(baseTimestamp);
    bodyBytes += varintSize(size) + size;
    recordCount++;
  }
  if (baseTimestamp === undefined) throw new RangeError("no record stays");
  let batch = new Uint8Array(HEADER_BYTES + bodyBytes);
  let at = HEADER_BYTES as number;
  records.rewind();
  while (records.next()) {
    if (stays[records.index] === 0) continue;
    const { timestamp, offsetDelta, recordEnd, tailStart } = records;
    at = writeVarint(batch, at, sizeOf(baseTimestamp));
    batch[at++] = 0;
    at = writeVarint(batch, at, timestamp - baseTimestamp);
    at = writeVarint(batch, at, offsetDelta);
    batch.set(records.bytes.subarray(tailStart, recordEnd), at);
    at += recordEnd - tailStart;
  }
  const codec = compressionCodec(header.attributes);
  if (codec !== Codec.none) {
    if (!options.compress) throw new RangeError(`codec ${codec} without a compressor`);
    const packed = options.compress(codec, batch.subarray(HEADER_BYTES));
    const whole = new Uint8Array(HEADER_BYTES + packed.length);
    whole.set(packed, HEADER_BYTES);
    batch = whole;
  }
  const logAppendTime = isLogAppendTime(header.attributes);
  writeHeader(batch, header, {
    codec,
    deleteHorizon: deleteHorizonMs !== undefined,
    baseTimestamp,
    maxTimestamp: logAppendTime ? header.maxTimestamp : maxTimestamp,
    recordCount,
  });
  return batch;
}

/**
 * A batch without its records: it keeps the range of offsets, and what the state of its producer depends on. Source:
 * DefaultRecordBatch.writeEmptyHeader.
 */
export function emptiedBatch(header: BatchHeader): Uint8Array {
  const batch = new Uint8Array(HEADER_BYTES);
  const { maxTimestamp } = header;
  const facts = { codec: Codec.none, deleteHorizon: false, baseTimestamp: NO_TIMESTAMP, maxTimestamp, recordCount: 0 };
  writeHeader(batch, header, facts);
  return batch;
}

/** A batch without records or a producer, which moves a reader or the end of a log past this offset. */
export function emptyBatchAt(baseOffset: number, partitionLeaderEpoch: number): Uint8Array {
  const withoutProducer = { producerId: -1, producerEpoch: -1, baseSequence: -1 };
  const header = { baseOffset, partitionLeaderEpoch, attributes: 0, lastOffsetDelta: 0, maxTimestamp: NO_TIMESTAMP };
  return emptiedBatch({ ...header, ...withoutProducer } as BatchHeader);
}

function writeHeader(
  batch: Uint8Array,
  from: BatchHeader,
  facts: { codec: number; deleteHorizon: boolean; baseTimestamp: number; maxTimestamp: number; recordCount: number },
): void {
  const { attributes } = from;
  const { codec, deleteHorizon } = facts;
  writeInt64(batch, Layout.baseOffset, from.baseOffset);
  writeInt32(batch, Layout.batchLength, batch.length - LOG_OVERHEAD_BYTES);
  writeInt32(batch, Layout.partitionLeaderEpoch, from.partitionLeaderEpoch);
  batch[Layout.magic] = 2;
  writeInt16(
    batch,
    Layout.attributes,
    batchAttributes({
      codec,
      deleteHorizon,
      logAppendTime: isLogAppendTime(attributes),
      transactional: isTransactional(attributes),
      control: isControl(attributes),
    }),
  );
  writeInt32(batch, Layout.lastOffsetDelta, from.lastOffsetDelta);
  writeInt64(batch, Layout.baseTimestamp, facts.baseTimestamp);
  writeInt64(batch, Layout.maxTimestamp, facts.maxTimestamp);
  writeInt64(batch, Layout.producerId, from.producerId);
  writeInt16(batch, Layout.producerEpoch, from.producerEpoch);
  writeInt32(batch, Layout.baseSequence, from.baseSequence);
  writeInt32(batch, Layout.recordCount, facts.recordCount);
  writeInt32(batch, Layout.crc, crc32c(batch, Layout.attributes));
}
