import { readInt32, readInt64, writeInt32, writeInt64 } from "@moldau/record-batch";
import { assert } from "@moldau/base";
import { IndexTable } from "./index-table";

export const TIME_INDEX_ENTRY_BYTES = 12;

export interface TimestampOffset {
  /** Milliseconds since the epoch; -1 for none. */
  timestamp: number;
  offset: number;
}

/**
 * A segment's sparse map from timestamps to offsets: entries of int64 timestamp and int32 relative offset. An entry has the largest
 * timestamp up to that point, and the last offset of the batch with it. Timestamps rise strictly.
 * Source: org.apache.kafka.storage.internals.log.TimeIndex.
 */
export class TimeIndex extends IndexTable {
  readonly baseOffset: number;

  constructor(baseOffset: number, fileBytes?: Uint8Array) {
    super(TIME_INDEX_ENTRY_BYTES, fileBytes);
    this.baseOffset = baseOffset;
  }

  /** One entry is reserved for the one that is appended when the segment is closed. */
  isFull(maxIndexBytes: number): boolean {
    return this.count >= Math.floor(maxIndexBytes / TIME_INDEX_ENTRY_BYTES) - 1;
  }

  entry(slot: number): TimestampOffset {
    const at = this.at(slot);
    const raw = this.raw;
    return { timestamp: readInt64(raw, at), offset: this.baseOffset + readInt32(raw, at + 8) };
  }

  last(): TimestampOffset {
    return this.count === 0 ? { timestamp: -1, offset: this.baseOffset } : this.entry(this.count - 1);
  }

  /** Appends an entry if the timestamp is larger than the last one. Returns whether it did. */
  maybeAppend(timestamp: number, offset: number): boolean {
    const last = this.last();
    if (timestamp <= last.timestamp) return false;
    assert(this.count === 0 || offset >= last.offset, `time index offset ${offset} falls below ${last.offset}`);
    const at = this.grow();
    writeInt64(this.raw, at, timestamp);
    writeInt32(this.raw, at + 8, offset - this.baseOffset);
    return true;
  }

  /** The last entry with a timestamp at or below `timestamp`; (-1, base offset) if there is none. */
  lookup(timestamp: number): TimestampOffset {
    const raw = this.raw;
    const slot = this.floorSlot(timestamp, (at) => readInt64(raw, at));
    return slot < 0 ? { timestamp: -1, offset: this.baseOffset } : this.entry(slot);
  }

  /** Removes the entries at or above `offset`. */
  truncateTo(offset: number): void {
    const raw = this.raw;
    const slot = this.floorSlot(offset - this.baseOffset, (at) => readInt32(raw, at + 8));
    if (slot < 0) return this.shrinkTo(0);
    // No two entries have the same offset, so one step back is enough.
    this.shrinkTo(this.entry(slot).offset === offset ? slot : slot + 1);
  }

  /** Describes damaged content; undefined if there is none. */
  defect(fileBytes: number): string | undefined {
    if (fileBytes % TIME_INDEX_ENTRY_BYTES !== 0) return `the size of ${fileBytes} bytes is not a multiple of 12`;
    if (this.count === 0) return undefined;
    const first = this.entry(0);
    const last = this.last();
    if (last.timestamp < first.timestamp)
      return `last timestamp ${last.timestamp} is below the first, ${first.timestamp}`;
    if (last.offset < this.baseOffset) return `last offset ${last.offset} is below the base offset`;
    return undefined;
  }
}
