import { readInt32, writeInt32 } from "@moldau/record-batch";
import { assert } from "@moldau/base";
import { IndexTable } from "./index-table";

export const OFFSET_INDEX_ENTRY_BYTES = 8;

export interface OffsetPosition {
  offset: number;
  /** Byte position in the `.log` file. */
  position: number;
}

/** Whether an offset fits the signed 32 bits of an index entry. */
export function fitsRelativeOffset(baseOffset: number, offset: number): boolean {
  return offset >= baseOffset && offset - baseOffset <= 0x7fff_ffff;
}

/**
 * A segment's sparse map from offsets to file positions: entries of int32 relative offset and int32 position, both rising.
 * An entry names the *last* offset of a batch and where that batch begins.
 * Source: org.apache.kafka.storage.internals.log.OffsetIndex.
 */
export class OffsetIndex extends IndexTable {
  readonly baseOffset: number;

  constructor(baseOffset: number, fileBytes?: Uint8Array) {
    super(OFFSET_INDEX_ENTRY_BYTES, fileBytes);
    this.baseOffset = baseOffset;
  }

  isFull(maxIndexBytes: number): boolean {
    return this.count >= Math.floor(maxIndexBytes / OFFSET_INDEX_ENTRY_BYTES);
  }

  entry(slot: number): OffsetPosition {
    const at = this.at(slot);
    const raw = this.raw;
    return { offset: this.baseOffset + readInt32(raw, at), position: readInt32(raw, at + 4) };
  }

  last(): OffsetPosition | undefined {
    return this.count === 0 ? undefined : this.entry(this.count - 1);
  }

  append(offset: number, position: number): void {
    const last = this.last();
    assert(
      fitsRelativeOffset(this.baseOffset, offset),
      `offset ${offset} does not fit an index based at ${this.baseOffset}`,
    );
    assert(!last || offset > last.offset, `index offset ${offset} does not rise above ${last?.offset}`);
    const at = this.grow();
    writeInt32(this.raw, at, offset - this.baseOffset);
    writeInt32(this.raw, at + 4, position);
  }

  /** The last entry at or below `offset`; the start of the segment if there is none. */
  lookup(offset: number): OffsetPosition {
    const slot = this.#floor(offset);
    return slot < 0 ? { offset: this.baseOffset, position: 0 } : this.entry(slot);
  }

  /** The last entry whose batch begins at or below a position in the `.log` file. */
  lookupPosition(position: number): OffsetPosition | undefined {
    const raw = this.raw;
    const slot = this.floorSlot(position, (at) => readInt32(raw, at + 4));
    return slot < 0 ? undefined : this.entry(slot);
  }

  /** Removes the entries at or above `offset`. */
  truncateTo(offset: number): void {
    const slot = this.#floor(offset);
    if (slot < 0) this.shrinkTo(0);
    else this.shrinkTo(this.entry(slot).offset === offset ? slot : slot + 1);
  }

  /** Describes damaged content; undefined if there is none. `fileBytes`: size of the index file. `logBytes`: size of the `.log` file. */
  defect(fileBytes: number, logBytes: number): string | undefined {
    if (fileBytes % OFFSET_INDEX_ENTRY_BYTES !== 0) return `the size of ${fileBytes} bytes is not a multiple of 8`;
    const last = this.last();
    if (last && last.offset < this.baseOffset) return `last offset ${last.offset} is below the base offset`;
    if (last && (last.position < 0 || last.position >= logBytes))
      return `last position ${last.position} is outside the log`;
    return undefined;
  }

  #floor(offset: number): number {
    const raw = this.raw;
    return this.floorSlot(offset - this.baseOffset, (at) => readInt32(raw, at));
  }
}
