/** Two bits for each offset take 16 MB. */
const OFFSETS_MAX = 2 ** 26;
const OFFSETS_PER_BYTE = 4;
const NEWEST = 1;
const TOMBSTONE = 2;

/**
 * Which offsets of the dirty part hold the newest record of their key. With that, the second pass of a round hashes no keys
 * there, and need not decompress a batch that loses all of its records or none.
 */
export class NewestRecords {
  readonly #from: number;
  #count: number;
  readonly #states: Uint8Array;

  /** It covers the offsets from `from` on, up to `to` (exclusive) or a limit. */
  constructor({ from, to }: { from: number; to: number }) {
    this.#from = from;
    this.#count = Math.max(0, Math.min(to - from, OFFSETS_MAX));
    this.#states = new Uint8Array(Math.ceil(this.#count / OFFSETS_PER_BYTE));
  }

  covers(offset: number): boolean {
    return offset >= this.#from && offset - this.#from < this.#count;
  }

  /** From now on it covers no offset. */
  abandon(): void {
    this.#count = 0;
  }

  /** Call it at most once for each offset. */
  add(offset: number, isTombstone: boolean): void {
    if (this.covers(offset)) this.#flip(offset, isTombstone ? NEWEST | TOMBSTONE : NEWEST);
  }

  remove(offset: number): void {
    if (this.covers(offset)) this.#flip(offset, this.#stateOf(offset));
  }

  /** The offset must be covered. */
  has(offset: number): boolean {
    return this.#stateOf(offset) !== 0;
  }

  /** Counts the newest records from `first` to `last` (inclusive), which must be covered. */
  within({ first, last }: { first: number; last: number }): { count: number; hasTombstones: boolean } {
    let count = 0;
    let all = 0;
    for (let offset = first; offset <= last; offset++) {
      const state = this.#stateOf(offset);
      count += state & NEWEST;
      all |= state;
    }
    return { count, hasTombstones: (all & TOMBSTONE) !== 0 };
  }

  #stateOf(offset: number): number {
    const index = offset - this.#from;
    return (this.#states[index >> 2]! >> ((index & 3) * 2)) & 3;
  }

  #flip(offset: number, bits: number): void {
    const index = offset - this.#from;
    this.#states[index >> 2]! ^= bits << ((index & 3) * 2);
  }
}
