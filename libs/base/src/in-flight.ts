/** A map that never gets empty is copied after this many deletions, or as many as it has entries. */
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
  #entries: Map<K, V> | undefined;
  #deletions = 0;

  get size(): number {
    return this.#entries?.size ?? 0;
  }

  get(key: K): V | undefined {
    return this.#entries?.get(key);
  }

  has(key: K): boolean {
    return this.#entries?.has(key) ?? false;
  }

  set(key: K, value: V): void {
    (this.#entries ??= new Map()).set(key, value);
  }

  delete(key: K): boolean {
    const entries = this.#entries;
    if (entries === undefined || !entries.has(key)) return false;
    if (entries.size === 1) this.clear();
    else if (entries.delete(key) && ++this.#deletions > Math.max(DELETIONS_MAX, entries.size)) {
      this.#entries = new Map(entries);
      this.#deletions = 0;
    }
    return true;
  }

  clear(): void {
    this.#entries = undefined;
    this.#deletions = 0;
  }

  /** A copy, in the order of insertion. */
  values(): V[] {
    return this.#entries === undefined ? [] : [...this.#entries.values()];
  }
}

/** `InFlightMap` for values without keys. */
export class InFlightSet<T> extends InFlightMap<T, T> {
  add(value: T): void {
    this.set(value, value);
  }
}
