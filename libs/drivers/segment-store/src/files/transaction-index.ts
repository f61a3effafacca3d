import { crc32c, readInt64, writeInt64 } from "@moldau/record-batch";
import { assert } from "@moldau/base";
import { IndexTable } from "./index-table";

export const TRANSACTION_INDEX_ENTRY_BYTES = 34;
const VERSION = 0;
/** The position of each field within an entry. */
const PRODUCER_ID_AT = 2;
const FIRST_OFFSET_AT = 10;
const LAST_OFFSET_AT = 18;
const LAST_STABLE_OFFSET_AT = 26;

/** An aborted transaction. Offsets are inclusive, the last one is its marker's; the last stable offset is exclusive. */
export interface AbortedTransaction {
  producerId: number;
  firstOffset: number;
  lastOffset: number;
  /** The last stable offset after this transaction ended: readers below it need no later entries. */
  lastStableOffset: number;
}

/**
 * The transactions whose abort markers are in a segment, in the order of the markers. An entry has int16 version 0, and as int64 the
 * producer id, the first, last and last stable offset. A transaction may have begun in an earlier segment.
 * Source: org.apache.kafka.storage.internals.log.TransactionIndex, AbortedTxn.
 */
export class TransactionIndex extends IndexTable {
  constructor(fileBytes?: Uint8Array) {
    super(TRANSACTION_INDEX_ENTRY_BYTES, fileBytes);
  }

  /** Returns undefined if there are no entries. */
  crc(): number | undefined {
    return this.count === 0 ? undefined : crc32c(this.bytes(), 0, this.sizeBytes);
  }

  entry(slot: number): AbortedTransaction {
    const at = this.at(slot);
    const { raw } = this;
    return {
      producerId: readInt64(raw, at + PRODUCER_ID_AT),
      firstOffset: readInt64(raw, at + FIRST_OFFSET_AT),
      lastOffset: readInt64(raw, at + LAST_OFFSET_AT),
      lastStableOffset: readInt64(raw, at + LAST_STABLE_OFFSET_AT),
    };
  }

  append({ producerId, firstOffset, lastOffset, lastStableOffset }: AbortedTransaction): void {
    const before = this.count === 0 ? -1 : this.entry(this.count - 1).lastOffset;
    assert(lastOffset > before, `the transaction that ends at ${lastOffset} follows the one that ends at ${before}`);
    const at = this.grow();
    const { raw } = this;
    raw[at] = 0;
    raw[at + 1] = VERSION;
    writeInt64(raw, at + PRODUCER_ID_AT, producerId);
    writeInt64(raw, at + FIRST_OFFSET_AT, firstOffset);
    writeInt64(raw, at + LAST_OFFSET_AT, lastOffset);
    writeInt64(raw, at + LAST_STABLE_OFFSET_AT, lastStableOffset);
  }

  /** Removes the transactions whose markers are at or above `offset`. */
  truncateTo(offset: number): void {
    this.shrinkTo(this.#lastBelow(offset) + 1);
  }

  /**
   * Adds the transactions with records in [from, to) to `found`. Returns true if later segments cannot have more of them, because all later
   * aborted transactions begin at or above `to`.
   */
  collect({ from, to }: { from: number; to: number }, found: AbortedTransaction[]): boolean {
    for (let slot = this.#lastBelow(from) + 1; slot < this.count; slot++) {
      const aborted = this.entry(slot);
      if (aborted.firstOffset < to) found.push(aborted);
      if (aborted.lastStableOffset >= to) return true;
    }
    return false;
  }

  /** Describes damaged content of a file for a segment of [baseOffset, endOffset); undefined if there is none. */
  defect(fileBytes: number, { baseOffset, endOffset }: { baseOffset: number; endOffset: number }): string | undefined {
    if (fileBytes % TRANSACTION_INDEX_ENTRY_BYTES !== 0) {
      return `the size of ${fileBytes} bytes is not a multiple of ${TRANSACTION_INDEX_ENTRY_BYTES}`;
    }
    let before = baseOffset - 1;
    for (let slot = 0; slot < this.count; slot++) {
      const at = this.at(slot);
      const version = this.raw[at]! * 256 + this.raw[at + 1]!;
      if (version !== VERSION) return `entry ${slot} has version ${version}`;
      const { firstOffset, lastOffset, lastStableOffset } = this.entry(slot);
      if (
        lastOffset <= before ||
        lastOffset >= endOffset ||
        firstOffset > lastOffset ||
        lastStableOffset > lastOffset + 1
      ) {
        return `entry ${slot} has offsets ${firstOffset} to ${lastOffset} and last stable offset ${lastStableOffset}`;
      }
      before = lastOffset;
    }
    return undefined;
  }

  /** The last slot whose transaction ended below `offset`; -1 if there is none. */
  #lastBelow(offset: number): number {
    const { raw } = this;
    return this.floorSlot(offset - 1, (at) => readInt64(raw, at + LAST_OFFSET_AT));
  }
}
