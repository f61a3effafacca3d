import { assert, packRows, unpackRows } from "@moldau/base";
import { isTimed, newRange, noRecords, type Range, RECORD_STATES, sizeOf } from "./range";

/** The number of values that `pack` stores for each range. */
const COLUMNS = 9;

/**
 * The *window* of a share-partition holds its unfinished records as *ranges*: consecutive offsets with the same state, delivery
 * count and other fields. A block holds neighboring ranges, with a summary (`counts` and `dueMs`) that lets a search skip them.
 * A block whose records only wait can be *packed* into bytes, which reduces a range from about 170 bytes to about 12.
 */
export class RangeBlock {
  counts = noRecords();
  /** No lock, delay or backoff ends earlier. Unit: monotonic ms. */
  dueMs = Infinity;
  #content: Range[] | { bytes: Uint8Array; length: number; firstOffset: number; lastOffset: number };

  /** `unpacked`: the window's blocks that are not packed. The block keeps its own membership up to date. */
  constructor(
    ranges: Range[],
    private readonly unpacked: Set<RangeBlock>,
  ) {
    this.#content = ranges;
    unpacked.add(this);
    this.recount();
  }

  get length(): number {
    return this.#content.length;
  }
  get firstOffset(): number {
    return (Array.isArray(this.#content) ? this.#content[0]! : this.#content).firstOffset;
  }
  get lastOffset(): number {
    return (Array.isArray(this.#content) ? this.#content[this.length - 1]! : this.#content).lastOffset;
  }
  get hasAcquiredOrArchiving(): boolean {
    return this.counts.acquired + this.counts.archiving > 0;
  }

  /** Unpacks the block if necessary. The objects are valid until it is packed again. */
  ranges(): Range[] {
    if (Array.isArray(this.#content)) return this.#content;
    const values = unpackRows(this.#content.bytes, COLUMNS);
    const ranges: Range[] = [];
    for (let i = 0; i < values.length;) {
      const range = newRange(values[i++]!, values[i++]!);
      range.state = RECORD_STATES[values[i++]!]!;
      range.deliveryCount = values[i++]!;
      range.interruptions = values[i++]!;
      range.dueMs = values[i++]!;
      range.isScheduled = values[i++] === 1;
      range.span = values[i++]!;
      range.key = values[i++]!;
      ranges.push(range);
    }
    this.unpacked.add(this);
    this.#content = ranges;
    return ranges;
  }

  /**
   * The packed form omits the holder of an acquired range, and the failure of an archiving one (whose dead letter is being
   * written). The block must therefore have neither kind of range.
   */
  pack(): void {
    assert(!this.hasAcquiredOrArchiving, "a packed range has no holder and no failure");
    const values: number[] = [];
    for (const range of this.ranges()) {
      values.push(range.firstOffset, range.lastOffset, RECORD_STATES.indexOf(range.state), range.deliveryCount);
      values.push(range.interruptions, Math.ceil(range.dueMs), Number(range.isScheduled), range.span, range.key);
    }
    const { length, firstOffset, lastOffset } = this;
    this.#content = { bytes: packRows(values, COLUMNS), length, firstOffset, lastOffset };
    this.unpacked.delete(this);
  }

  /** Computes `counts` and `dueMs` from the ranges. */
  recount(): void {
    this.counts = noRecords();
    this.dueMs = Infinity;
    for (const range of this.ranges()) {
      this.counts[range.state] += sizeOf(range);
      if (isTimed(range)) this.dueMs = Math.min(this.dueMs, range.dueMs);
    }
  }
}
