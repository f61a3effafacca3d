// Decodes the acquired records of one partition of a ShareFetch response. The broker sends whole batches, so a response
// also contains records that other members hold, and an acquired offset may have no record after compaction.
import {
  type BatchAt,
  batchesOf,
  checkCrc,
  CorruptBatchError,
  cursorOf,
  isControl,
  isLogAppendTime,
  lastOffset,
  type RecordCursor,
} from "@moldau/record-batch";
import type { ShareRecord } from "../api";
import { asBuffer, decompressToBuffer } from "../consumer/fetched-records";
import type { TopicPartition } from "../topic-partition";

export interface AcquiredRange {
  firstOffset: number;
  lastOffset: number;
  deliveryCount: number;
  interruptions?: number;
}

export interface AcquiredRecordsOptions {
  at: TopicPartition;
  bytes: Uint8Array;
  ranges: readonly AcquiredRange[];
  decompressedBytesMax: number | undefined;
}

/** Receives the acquired offsets for which `read` returns no record. */
export interface SkipListener {
  /** "gap" if the offsets have no record, and "release" if their batch cannot be read. */
  onSkipped(firstOffset: number, lastOffset: number, type: "gap" | "release"): void;
  onUnreadable(baseOffset: number, error: Error): void;
}

/** Records are copied if less than this part of the response is acquired, so that slow jobs do not retain it. */
const COPY_BELOW_SHARE = 1 / 4;

/** Batches are decompressed one at a time, when their first record is read. */
export class AcquiredRecords {
  /** The acquired offsets that were neither read nor skipped, in ascending order from `rangeIndex` on. */
  private readonly ranges: AcquiredRange[];
  private rangeIndex = 0;
  private readonly bytes: Buffer;
  private readonly batches: BatchAt[];
  private batchIndex = 0;
  private cursor: RecordCursor | undefined;
  private readonly isSparse: boolean;
  /** The number of offsets in `remainingRanges`. */
  remaining: number;
  /** How often a worker has crashed or frozen while it held the record that was read last. Only Moldau reports this. */
  interruptions = 0;

  constructor(
    private readonly options: AcquiredRecordsOptions,
    private readonly listener: SkipListener,
  ) {
    this.ranges = options.ranges.map((range) => ({ ...range })).sort((a, b) => a.firstOffset - b.firstOffset);
    this.remaining = this.ranges.reduce((sum, range) => sum + range.lastOffset - range.firstOffset + 1, 0);
    this.bytes = asBuffer(options.bytes);
    this.batches = [...batchesOf(this.bytes)];
    const sent = this.batches.reduce((sum, { header }) => sum + header.recordCount, 0);
    this.isSparse = this.remaining < sent * COPY_BELOW_SHARE;
  }

  get sizeBytes(): number {
    return this.bytes.length;
  }

  remainingRanges(): AcquiredRange[] {
    return this.ranges.slice(this.rangeIndex);
  }

  /** The next acquired record; undefined when `remaining` is 0. */
  read(): ShareRecord | undefined {
    while (this.remaining > 0) {
      const batch = this.batches[this.batchIndex];
      if (batch === undefined) {
        // The response does not show whether these offsets have records, and a gap would discard them.
        this.skipBelow(Infinity, "release");
        break;
      }
      const { header } = batch;
      try {
        const record = this.readFrom(batch);
        if (record !== undefined) return record;
        this.skipBelow(lastOffset(header) + 1, "gap");
      } catch (error) {
        this.skipBelow(lastOffset(header) + 1, "release");
        this.listener.onUnreadable(header.baseOffset, error as Error);
      }
      this.cursor = undefined;
      this.batchIndex++;
    }
    return undefined;
  }

  private readFrom({ header, position }: BatchAt): ShareRecord | undefined {
    if (this.ranges[this.rangeIndex]!.firstOffset > lastOffset(header)) return undefined;
    if (this.cursor === undefined) {
      if (!checkCrc(this.bytes, position, header)) throw new CorruptBatchError("it does not match its checksum");
      if (isControl(header.attributes)) return undefined;
      const limits = { decompress: decompressToBuffer, maxBytes: this.options.decompressedBytesMax };
      this.cursor = cursorOf(this.bytes, position, limits, header);
    }
    const { cursor } = this;
    while (this.remaining > 0 && cursor.next()) {
      const { offset } = cursor;
      this.skipBelow(offset, "gap");
      const range = this.ranges[this.rangeIndex];
      if (range?.firstOffset !== offset) continue;
      const record = this.recordAt(cursor, range.deliveryCount);
      this.interruptions = range.interruptions ?? 0;
      this.advance(range, offset);
      return record;
    }
    return undefined;
  }

  private recordAt(cursor: RecordCursor, deliveryCount: number): ShareRecord {
    const { topic, partition } = this.options.at;
    const { attributes, partitionLeaderEpoch } = cursor.header;
    return {
      topic,
      partition,
      offset: cursor.offset,
      timestampMs: cursor.timestamp,
      timestampType: isLogAppendTime(attributes) ? "LogAppendTime" : "CreateTime",
      leaderEpoch: partitionLeaderEpoch,
      key: this.copyIfSparse(cursor.key()),
      value: this.copyIfSparse(cursor.value()),
      headers:
        cursor.headerCount === 0
          ? []
          : cursor.headers().map((h) => ({ name: h.key, value: this.copyIfSparse(h.value) })),
      deliveryCount,
    };
  }

  private copyIfSparse(view: Uint8Array | null): Uint8Array | null {
    return this.isSparse && view !== null ? Buffer.from(view) : view;
  }

  /** Reports the unread acquired offsets below `offset` to the listener, and removes them. */
  private skipBelow(offset: number, type: "gap" | "release"): void {
    for (let range; (range = this.ranges[this.rangeIndex]) !== undefined && range.firstOffset < offset;) {
      const last = Math.min(range.lastOffset, offset - 1);
      this.listener.onSkipped(range.firstOffset, last, type);
      this.advance(range, last);
    }
  }

  private advance(range: AcquiredRange, throughOffset: number): void {
    this.remaining -= throughOffset - range.firstOffset + 1;
    range.firstOffset = throughOffset + 1;
    if (range.firstOffset > range.lastOffset) this.rangeIndex++;
  }
}
