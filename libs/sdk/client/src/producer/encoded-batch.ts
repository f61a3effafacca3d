// A record batch that the program has encoded and compressed itself. It passes through the producer like one large record.
import { KafkaError } from "@moldau/base";
import {
  type BatchDraft,
  batchAttributes,
  checkCrc,
  compressionCodec,
  crc32c,
  Layout,
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  NO_SEQUENCE,
  readBatchHeader,
} from "@moldau/record-batch";
import { KafkaClientError } from "../client-error";
import type { BatchMemory } from "./batch-memory";

export class EncodedBatch {
  readonly recordCount: number;

  /** @throws KafkaClientError or CorruptBatchError unless `bytes` is one batch that a producer may send */
  constructor(readonly bytes: Uint8Array) {
    const header = readBatchHeader(bytes, 0);
    // The new checksum would hide earlier damage.
    if (header.sizeBytes !== bytes.length || !checkCrc(bytes, 0, header))
      throw new KafkaClientError("the batch does not match its length or checksum", KafkaError.INVALID_RECORD);
    const { attributes, recordCount, lastOffsetDelta } = header;
    const isPlain = attributes === batchAttributes({ codec: compressionCodec(attributes) });
    if (!isPlain || lastOffsetDelta !== recordCount - 1) {
      const what = "the batch has gaps in its offsets, or other attributes than a codec";
      throw new KafkaClientError(what, KafkaError.INVALID_RECORD);
    }
    if (!Number.isSafeInteger(header.baseTimestamp) || !Number.isSafeInteger(header.maxTimestamp))
      throw new KafkaClientError("a timestamp of the batch is not a time in milliseconds", KafkaError.INVALID_RECORD);
    this.recordCount = recordCount;
  }

  /** Returns a copy with the producer's fields. A socket may still be sending the copy for an earlier producer id. */
  copyFor(
    producer: Pick<BatchDraft, "producerId" | "producerEpoch" | "baseSequence">,
    memory: BatchMemory,
  ): Uint8Array {
    const copy = Buffer.from(memory.take(this.bytes.length).buffer, 0, this.bytes.length);
    copy.set(this.bytes);
    copy.writeBigInt64BE(0n, Layout.baseOffset);
    copy.writeBigInt64BE(BigInt(producer.producerId ?? NO_PRODUCER_ID), Layout.producerId);
    copy.writeInt16BE(producer.producerEpoch ?? NO_PRODUCER_EPOCH, Layout.producerEpoch);
    copy.writeInt32BE(producer.baseSequence ?? NO_SEQUENCE, Layout.baseSequence);
    copy.writeUint32BE(crc32c(copy, Layout.attributes), Layout.crc);
    return copy;
  }
}
