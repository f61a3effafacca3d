/** A map that never becomes empty is copied after this many deletions, or after as many as it has entries, if that is more. */
const DELETIONS_MAX = 32;

/**
 * A map for entries that live about as long as a request.
 *
 * V8 reclaims the room of deleted entries by moving to a new table, and leaves the old table with its entries and a pointer to the new
 * one. Once one table is in the old generation, that chain keeps all later ones and their requests alive until the next full collection,
 * and each collection of the young generation copies them. So this class replaces its `Map` often, which ends the
 * chain. Source: v8/src/objects/ordered-hash-table.h, "next table".
 */
export class InFlightMap<K, V> {
  /** One entry is stored in these three fields, because most maps have only one at a time. If it is set, it is the oldest entry. */
  #hasFirst = false;
  #firstKey: K | undefined;
  #firstValue: V | undefined;
  #entries: Map<K, V> | undefined;
  #deletions = 0;

  get size(): number {
    return (this.#hasFirst ? 1 : 0) + (this.#entries?.size ?? 0);
  }

  get(key: K): V | undefined {
    return this.#isFirst(key) ? this.#firstValue : this.#entries?.get(key);
  }

  has(key: K): boolean {
    return this.#isFirst(key) || (this.#entries?.has(key) ?? false);
  }

  set(key: K, value: V): void {
    // A new key becomes the first entry only in an empty map, which keeps the order of insertion.
    const belongsInFirst = this.#hasFirst ? key === this.#firstKey : this.#entries === undefined;
    if (belongsInFirst) {
      this.#hasFirst = true;
      this.#firstKey = key;
      this.#firstValue = value;
    } else (this.#entries ??= new Map()).set(key, value);
  }

  delete(key: K): boolean {
    if (this.#isFirst(key)) {
      this.#clearFirst();
      return true;
    }
    const entries = this.#entries;
    if (entries === undefined || !entries.has(key)) return false;
    if (entries.size === 1) this.#replaceEntries(undefined);
    else if (entries.delete(key) && ++this.#deletions > Math.max(DELETIONS_MAX, entries.size))
      this.#replaceEntries(new Map(entries));
    return true;
  }

  clear(): void {
    this.#clearFirst();
    this.#replaceEntries(undefined);
  }

  /** A copy, in the order of insertion. */
  values(): V[] {
    const values = this.#hasFirst ? [this.#firstValue as V] : [];
    if (this.#entries !== undefined) for (const value of this.#entries.values()) values.push(value);
    return values;
  }

  #isFirst(key: K): boolean {
    return this.#hasFirst && key === this.#firstKey;
  }

  #clearFirst(): void {
    this.#hasFirst = false;
    this.#firstKey = this.#firstValue = undefined;
  }

  #replaceEntries(entries: Map<K, V> | undefined): void {
    this.#entries = entries;
    this.#deletions = 0;
  }
}

/** `InFlightMap` for values without keys. */
export class InFlightSet<T> extends InFlightMap<T, T> {
  add(value: T): void {
    this.set(value, value);
  }
}
