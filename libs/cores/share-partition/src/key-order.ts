/**
 * The unfinished records of each key, in offset order. Only the first record of a key may be delivered. Keys are compared by hash:
 * a collision orders two keys together, which costs parallelism but never breaks the order.
 */
export class KeyOrder {
  readonly #offsetsByKey = new Map<number, number[]>();
  readonly #keysByOffset = new Map<number, number>();

  /** `knownOffset`: the keys of all unfinished records below it were added. */
  constructor(public knownOffset: number) {}

  /** Offsets must be added in ascending order. */
  add(offset: number, key: number): void {
    this.#keysByOffset.set(offset, key);
    const offsets = this.#offsetsByKey.get(key);
    if (offsets === undefined) this.#offsetsByKey.set(key, [offset]);
    else offsets.push(offset);
  }

  isBlocked(offset: number): boolean {
    const key = this.#keysByOffset.get(offset);
    return key !== undefined && this.#offsetsByKey.get(key)![0] !== offset;
  }

  /** Forgets a finished record. Returns the offset that is then the first of its key. */
  remove(offset: number): number | undefined {
    const key = this.#keysByOffset.get(offset);
    if (key === undefined) return undefined;
    this.#keysByOffset.delete(offset);
    const offsets = this.#offsetsByKey.get(key)!;
    offsets.splice(offsets.indexOf(offset), 1);
    if (offsets.length === 0) this.#offsetsByKey.delete(key);
    return offsets[0];
  }
}
