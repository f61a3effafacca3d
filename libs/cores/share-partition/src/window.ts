import { assert, InFlightMap } from "@moldau/base";
import { indexFrom } from "./log-page";
import { isTimed, newRange, noRecords, type Range, type RecordState, sizeOf } from "./range";
import { RangeBlock } from "./range-block";

const BLOCK_RANGES_MAX = 256;
/** The number of blocks that stay unpacked. A queue that keeps up has fewer, so it never packs one. */
const UNPACKED_BLOCKS = 32;
/** Bounds the work of one `expire` when very many delays end together. */
const EXPIRED_BLOCKS_MAX = 128;

/**
 * The unfinished records below `endOffset`, as ascending ranges. An offset between two ranges is finished and takes no memory, so a
 * slow record costs one range, however far the other records have advanced.
 *
 * - (new) → unfinished: `extend` adds the offsets at `endOffset`.
 * - unfinished → unfinished: `set` changes a range's state. `Transitions` decides which, and `range.ts` lists them.
 * - unfinished → finished: `remove`. Nothing adds an offset below `endOffset` again.
 *
 * A record is thus finished by its absence, so removing a wrong range would lose it. Ranges never overlap, and each has
 * one state and at most one holder, so no record is acquired twice. `counts` must equal the sizes of the ranges,
 * because searches skip the blocks that count no record in a state.
 *
 * The ranges are kept in blocks. A queue can have millions of delayed records, so a block whose records only wait is
 * *packed*: its ranges are encoded as bytes, which saves memory. `RangeBlock.ranges` unpacks a block as a side effect,
 * and `packIdleBlocks` packs it again. Unpacking creates new objects, so a caller must not keep a `Range` across a call
 * of `packIdleBlocks`.
 */
export class Window {
  readonly counts = noRecords();
  /** No lock of an acquired record, and no delay or backoff of a delayed one, ends earlier. Unit: monotonic ms. */
  dueMs = Infinity;
  /** Ascending, and none is empty. */
  readonly #blocks: RangeBlock[] = [];
  /** The unpacked blocks, in the order in which they were unpacked. */
  readonly #unpacked = new Set<RangeBlock>();
  /** The number of acquired records by holder. Entries come and go with each fetch, which a plain `Map` handles badly. */
  readonly #held = new InFlightMap<string, number>();

  /** `endOffset`: the first offset that the group has not seen. */
  constructor(public endOffset: number) {}

  /** The first unfinished offset (Kafka's share-partition start offset). */
  get startOffset(): number {
    return this.#blocks[0]?.firstOffset ?? this.endOffset;
  }

  get unfinished(): number {
    const { available, suspect, blocked, delayed, acquired, archiving } = this.counts;
    return available + suspect + blocked + delayed + acquired + archiving;
  }

  get rangeCount(): number {
    return this.#blocks.reduce((sum, { length }) => sum + length, 0);
  }

  heldBy(holder: string): number {
    return this.#held.get(holder) ?? 0;
  }

  /** Adds the offsets from `endOffset` to `lastOffset` as available records. */
  extend(lastOffset: number): Range {
    const range = newRange(this.endOffset, lastOffset);
    const blocks = this.#blocks;
    if ((blocks.at(-1)?.length ?? Infinity) >= BLOCK_RANGES_MAX) blocks.push(new RangeBlock([], this.#unpacked));
    const block = blocks.at(-1)!;
    block.ranges().push(range);
    this.endOffset = lastOffset + 1;
    this.#count(block, range, 1);
    return range;
  }

  /** Returns a range with exactly this interval, which must begin at `endOffset` or lie within one range. */
  rangeOf(firstOffset: number, lastOffset: number): Range {
    return firstOffset === this.endOffset ? this.extend(lastOffset) : this.isolate(firstOffset, lastOffset)[0]!;
  }

  /** The first unfinished offset from `offset` on, optionally in one state only. */
  find(offset: number, state?: RecordState): number | undefined {
    if (state !== undefined && this.counts[state] === 0) return undefined;
    const blocks = this.#blocks;
    for (let b = indexFrom(blocks, offset); b < blocks.length; b++) {
      if (state !== undefined && blocks[b]!.counts[state] === 0) continue;
      const ranges = blocks[b]!.ranges();
      for (let i = indexFrom(ranges, offset); i < ranges.length; i++) {
        const range = ranges[i]!;
        if (state === undefined || range.state === state) return Math.max(offset, range.firstOffset);
      }
    }
    return undefined;
  }

  /** The range that contains `offset`; undefined if the offset is finished or new. */
  at(offset: number): Range | undefined {
    const range = this.#rangeFrom(offset);
    return range !== undefined && range.firstOffset <= offset ? range : undefined;
  }

  /** Splits the ranges at both ends of the interval, and returns the first `max` ranges inside it. */
  isolate(firstOffset: number, lastOffset: number, max = Infinity): Range[] {
    this.#splitBefore(firstOffset);
    this.#splitBefore(lastOffset + 1);
    const inside: Range[] = [];
    for (let offset = firstOffset; offset <= lastOffset && inside.length < max;) {
      const range = this.#rangeFrom(offset);
      if (range === undefined || range.firstOffset > lastOffset) break;
      inside.push(range);
      offset = range.lastOffset + 1;
    }
    return inside;
  }

  /** The ranges in a state, in ascending order. The caller may change or remove each, and call `packIdleBlocks` afterwards. */
  *inState(state: RecordState, fromOffset = 0): Generator<Range> {
    for (let offset = this.find(fromOffset, state); offset !== undefined;) {
      const range = this.at(offset)!;
      yield range;
      offset = this.find(range.lastOffset + 1, state);
    }
  }

  /**
   * The ranges that the state write with this number must store, in any order. Writes to the share coordinator are
   * numbered, and this must be the next one, because only its ranges are certain to be unpacked.
   */
  changedIn(writeNumber: number): Range[] {
    return [...this.#unpacked].flatMap((block) => block.ranges().filter((range) => range.writeNumber === writeNumber));
  }

  /** `holder` identifies who has acquired the records. `range.member` is a copy of its member id for the stored state. */
  set(range: Range, state: RecordState, holder = ""): void {
    const block = this.#blockOf(range);
    this.#count(block, range, -1);
    range.state = state;
    range.holder = holder;
    if (state !== "acquired") range.member = "";
    this.#count(block, range, 1);
  }

  setDue(range: Range, dueMs: number): void {
    const block = this.#blockOf(range);
    range.dueMs = dueMs;
    block.dueMs = Math.min(block.dueMs, dueMs);
    this.dueMs = Math.min(this.dueMs, dueMs);
  }

  /** Calls `visit` for ranges whose lock, delay or backoff has ended. If there are too many for one call, `dueMs` stays in the past. */
  expire(nowMs: number, visit: (range: Range) => void): void {
    const due = this.#blocks.filter((block) => block.dueMs <= nowMs).sort((a, b) => a.dueMs - b.dueMs);
    for (const block of due.slice(0, EXPIRED_BLOCKS_MAX)) {
      for (const range of block.ranges().filter(({ dueMs }) => dueMs <= nowMs)) if (isTimed(range)) visit(range);
      block.recount();
    }
    this.dueMs = this.#blocks.reduce((earliest, { dueMs }) => Math.min(earliest, dueMs), Infinity);
  }

  remove(range: Range): void {
    const index = indexFrom(this.#blocks, range.firstOffset);
    const block = this.#blocks[index]!;
    const ranges = block.ranges();
    const position = indexFrom(ranges, range.firstOffset);
    assert(ranges[position]?.firstOffset === range.firstOffset, "a range is finished that the window does not have");
    this.#count(block, range, -1);
    ranges.splice(position, 1);
    if (ranges.length === 0) this.#removeBlock(index);
  }

  /** Moves the records of `range` into `previous`, which must be adjacent and in the same state. */
  join(previous: Range, range: Range): void {
    this.remove(range);
    this.#count(this.#blockOf(previous), range, 1);
    previous.lastOffset = range.lastOffset;
    previous.span = sizeOf(previous);
  }

  /**
   * Packs all blocks except the most recently unpacked ones. The packed form omits holders, failures and write numbers,
   * so a block stays unpacked while it needs one of them, for example for the state write `nextWrite`.
   */
  packIdleBlocks(nextWrite: number): void {
    if (this.#unpacked.size <= UNPACKED_BLOCKS) return;
    for (const block of [...this.#unpacked].slice(0, -UNPACKED_BLOCKS)) {
      if (block.hasAcquiredOrArchiving || block.ranges().some(({ writeNumber }) => writeNumber === nextWrite)) continue;
      const index = indexFrom(this.#blocks, block.firstOffset);
      const previous = this.#blocks[index - 1];
      // Blocks shrink as their records finish, so this one absorbs its packed predecessor if both fit into one block.
      if (previous && !this.#unpacked.has(previous) && previous.length + block.length <= BLOCK_RANGES_MAX) {
        block.ranges().unshift(...previous.ranges());
        block.recount();
        this.#removeBlock(index - 1);
      }
      block.pack();
    }
  }

  #removeBlock(index: number): void {
    this.#unpacked.delete(this.#blocks.splice(index, 1)[0]!);
  }

  #blockOf({ firstOffset }: Range): RangeBlock {
    return this.#blocks[indexFrom(this.#blocks, firstOffset)]!;
  }

  /** The first range that ends at or after `offset`. */
  #rangeFrom(offset: number): Range | undefined {
    const ranges = this.#blocks[indexFrom(this.#blocks, offset)]?.ranges();
    return ranges?.[indexFrom(ranges, offset)];
  }

  #splitBefore(offset: number): void {
    const blockIndex = indexFrom(this.#blocks, offset);
    const block = this.#blocks[blockIndex];
    if (block === undefined || block.firstOffset >= offset) return;
    const ranges = block.ranges();
    const index = indexFrom(ranges, offset);
    const range = ranges[index]!;
    if (range.firstOffset >= offset) return;
    // Both parts keep `span`, which is the size of the first acquisition and not of the range.
    const rest = { ...range };
    rest.firstOffset = offset;
    range.lastOffset = offset - 1;
    ranges.splice(index + 1, 0, rest);
    if (ranges.length <= BLOCK_RANGES_MAX) return;
    this.#blocks.splice(blockIndex + 1, 0, new RangeBlock(ranges.splice(BLOCK_RANGES_MAX / 2), this.#unpacked));
    block.recount();
  }

  #count(block: RangeBlock, range: Range, sign: 1 | -1): void {
    const records = sign * sizeOf(range);
    this.counts[range.state] += records;
    block.counts[range.state] += records;
    assert(this.counts[range.state] >= 0, "records leave a state in which they were not counted");
    if (range.state !== "acquired") return;
    const held = this.heldBy(range.holder) + records;
    assert(held >= 0, "a holder gives up records that it does not hold");
    if (held === 0) this.#held.delete(range.holder);
    else this.#held.set(range.holder, held);
  }
}
