import type { KeyRange, StoreKey } from "@moldau/topology";
import { KeyFilter } from "./key-filter";
import { MemoryStore } from "./memory-store";
import { type Bounds, type Change, type Entry, type ReadableStore, sizeOf } from "./overlay-store";

/** A first write of this size begins a bulk load, in which most lookups are for absent keys. */
const BULK_KEYS_MIN = 1000;

/**
 * A table of a file, which is read from a complete copy on the heap while it is small. A process with hundreds of tasks
 * cannot keep all files open, and would otherwise open one for most records.
 */
export class MirroredTable implements ReadableStore {
  readonly #table: ReadableStore;
  readonly #bytesMax: () => number;
  /** Undefined until a copy is first allowed; null once the table has outgrown it. */
  #copy: MemoryStore | null | undefined;
  #bytes = 0;
  /**
   * A Bloom filter of all keys in the table. Undefined before the first write; null if that was no bulk load, or the filter is
   * full.
   */
  #filter: KeyFilter | null | undefined;

  /** `bytesMax` returns 0 while no copy is needed. */
  constructor(table: ReadableStore, bytesMax: () => number) {
    this.#table = table;
    this.#bytesMax = bytesMax;
  }

  get(key: StoreKey): Uint8Array | undefined {
    return this.#filter?.mayHave(key) === false ? undefined : this.#source().get(key);
  }

  range(range: KeyRange): Iterable<Entry> {
    return this.#source().range(range);
  }

  approximateCount(): number {
    return this.#source().approximateCount();
  }

  /** Updates the in-memory copy and the key filter after changes have been written to the table. */
  onWritten(changes: readonly Change[]): void {
    if (this.#filter === undefined) {
      const count = changes.filter(([, value]) => value).length;
      this.#filter = count >= BULK_KEYS_MIN && this.#table.approximateCount() === count ? new KeyFilter() : null;
    }
    if (this.#filter) for (const { 0: key, 1: value } of changes) if (value) this.#filter.add(key);
    if (this.#filter?.isFull) this.#filter = null;
    this.#mirror(changes);
  }

  /** Updates the in-memory copy after a range has been deleted from the table. */
  onDeleted(range: Bounds): void {
    if (this.#copy) this.#mirror(Array.from(this.#copy.range(range), ([key]): Change => [key, null]));
  }

  /** Drops the in-memory copy and the key filter after the table has been emptied. */
  onCleared(): void {
    this.#copy = this.#filter = undefined;
  }

  #mirror(changes: Iterable<Change>): void {
    const copy = this.#copy;
    if (!copy) return;
    const bytesMax = this.#bytesMax();
    for (const [key, value] of changes) {
      this.#bytes += sizeOf(key, value ?? undefined) - sizeOf(key, copy.get(key));
      if (value) copy.put(key, value);
      else copy.delete(key);
      if (this.#bytes > bytesMax) return void (this.#copy = null);
    }
  }

  #source(): ReadableStore {
    if (this.#copy === undefined && this.#bytesMax() > 0) this.#load();
    return this.#copy ?? this.#table;
  }

  #load(): void {
    this.#copy = new MemoryStore();
    this.#bytes = 0;
    try {
      this.#mirror(this.#table.range({}));
    } catch (error) {
      this.#copy = null;
      throw error;
    }
  }
}
