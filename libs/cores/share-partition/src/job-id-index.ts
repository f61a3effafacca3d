import { indexFrom, type LogPage } from "./log-page";
import type { Window } from "./window";

/** An entry is a hash times this number, plus the distance of its offset from the start of its block. That takes 52 bits. */
const BLOCK_OFFSETS = 2 ** 20;
const BLOCK_IDS_MAX = 8_192;

interface Block {
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** Ascending, so that a hash is found by a binary search. */
  readonly entries: Float64Array;
}

/**
 * Finds the jobs (records) of a queue by the id that their producer gave them. It stores each offset with a 32-bit hash of the
 * id, in 8 bytes. Different ids can have the same hash, so the client compares the ids of the records that it reads. The index
 * is filled from the pages of the log that searches read, and costs nothing otherwise. `window` tells which offsets are still
 * unfinished.
 */
export class JobIdIndex {
  #blocks: Block[] = [];
  #size = 0;
  /** The index has the unfinished jobs below this offset. */
  #endOffset = 0;

  constructor(
    private readonly window: Window,
    private readonly idsMax: () => number,
  ) {}

  /** The first offset from which a search has to read the log. */
  get endOffset(): number {
    return this.window.find(this.#endOffset) ?? Math.max(this.#endOffset, this.window.endOffset);
  }

  /** Ignores a page that does not continue the index, or does not fit. */
  add({ firstOffset, endOffset, ids = [] }: LogPage): void {
    const fromOffset = this.endOffset;
    if (firstOffset > fromOffset || endOffset <= fromOffset) return;
    if (this.#size + ids.length > this.idsMax()) this.#dropFinished();
    if (this.#size + ids.length > this.idsMax()) return;
    const added = ids.filter(({ offset }) => offset >= fromOffset && this.#isUnfinished(offset));
    for (let from = 0; from < added.length;) from += this.#append(added.slice(from, from + BLOCK_IDS_MAX));
    this.#endOffset = endOffset;
  }

  /** The unfinished offsets from `fromOffset` on that have one of the hashes, in ascending order. */
  find(hashes: ReadonlySet<number>, fromOffset: number): number[] {
    const blocks = this.#blocks;
    while ((blocks[0]?.lastOffset ?? Infinity) < this.window.startOffset) this.#size -= blocks.shift()!.entries.length;
    const offsets: number[] = [];
    for (const { firstOffset, entries } of blocks.slice(indexFrom(blocks, fromOffset))) {
      for (const hash of hashes) {
        const base = hash * BLOCK_OFFSETS;
        for (let i = firstIndexFrom(entries, base); i < entries.length && entries[i]! < base + BLOCK_OFFSETS; i++)
          offsets.push(firstOffset + (entries[i]! - base));
      }
    }
    return offsets.filter((offset) => offset >= fromOffset && this.#isUnfinished(offset)).sort((a, b) => a - b);
  }

  #isUnfinished(offset: number): boolean {
    return offset >= this.window.endOffset || this.window.at(offset) !== undefined;
  }

  /** Extends the last block, or begins one. Returns how many of the ids it has taken. */
  #append(ids: NonNullable<LogPage["ids"]>): number {
    const last = this.#blocks.at(-1);
    const continues =
      last !== undefined && last.entries.length < BLOCK_IDS_MAX && ids[0]!.offset - last.firstOffset < BLOCK_OFFSETS;
    const { firstOffset, entries: earlier } = continues
      ? this.#blocks.pop()!
      : { firstOffset: ids[0]!.offset, entries: [] };
    const taken = ids.filter(({ offset }) => offset - firstOffset < BLOCK_OFFSETS);
    const entries = new Float64Array(earlier.length + taken.length);
    entries.set(earlier);
    taken.forEach(
      ({ offset, hash }, i) => (entries[earlier.length + i] = hash * BLOCK_OFFSETS + (offset - firstOffset)),
    );
    this.#blocks.push({ firstOffset, lastOffset: taken.at(-1)!.offset, entries: entries.sort() });
    this.#size += taken.length;
    return taken.length;
  }

  #dropFinished(): void {
    const { window } = this;
    this.#blocks = this.#blocks.filter(
      ({ firstOffset, lastOffset }) => (window.find(firstOffset) ?? window.endOffset) <= lastOffset,
    );
    this.#size = this.#blocks.reduce((sum, { entries }) => sum + entries.length, 0);
  }
}

function firstIndexFrom(sorted: Float64Array, value: number): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! >= value) high = middle;
    else low = middle + 1;
  }
  return low;
}
