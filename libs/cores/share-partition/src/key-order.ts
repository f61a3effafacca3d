import type { Range } from "./range";

export type KeyedRecord = Pick<Range, "key" | "firstOffset">;

/**
 * Tracks the unfinished records of each key in a share-partition, in offset order. Only the first record of a key may be
 * delivered. Keys are compared by hash: a collision orders two keys together, which costs parallelism but never breaks the
 * order.
 */
export class KeyOrder {
  /**
   * The offsets by key. Most keys have one record, whose offset is stored alone. In a list, the entries before the index
   * `first` are finished.
   */
  readonly #byKey = new Map<number, number | { offsets: number[]; first: number }>();

  /** `knownOffset`: the keys of all unfinished records below it were added. */
  constructor(public knownOffset: number) {}

  /** Offsets must be added in ascending order. */
  add({ key, firstOffset }: KeyedRecord): void {
    const known = this.#byKey.get(key);
    if (typeof known === "object") known.offsets.push(firstOffset);
    else this.#byKey.set(key, known === undefined ? firstOffset : { offsets: [known, firstOffset], first: 0 });
  }

  isBlocked({ key, firstOffset }: KeyedRecord): boolean {
    const known = this.#byKey.get(key) ?? Infinity;
    return (typeof known === "object" ? known.offsets[known.first]! : known) < firstOffset;
  }

  /** Forgets a finished record. Returns the offset that is then the first of its key. */
  remove({ key, firstOffset }: KeyedRecord): number | undefined {
    const known = this.#byKey.get(key);
    if (known === firstOffset) this.#byKey.delete(key);
    // A single number is the offset of the key's only record.
    if (typeof known !== "object") return undefined;
    const { offsets } = known;
    const index = offsets.indexOf(firstOffset, known.first);
    if (index < 0) return undefined;
    // Records finish at or near the front, so the few offsets before this one are shifted, instead of the many after it.
    offsets.copyWithin(known.first + 1, known.first, index);
    const next = offsets[++known.first];
    if (next === undefined) this.#byKey.delete(key);
    else if (2 * known.first > offsets.length) this.#byKey.set(key, { offsets: offsets.slice(known.first), first: 0 });
    return next;
  }
}
