import type { KeyRange, StoreKey } from "@moldau/topology";
import { MemoryStore } from "./memory-store";
import { type Change, type Entry, type ReadableStore, sizeOf } from "./overlay-store";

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

  /** `bytesMax` returns 0 while no copy is needed. */
  constructor(table: ReadableStore, bytesMax: () => number) {
    this.#table = table;
    this.#bytesMax = bytesMax;
  }

  get(key: StoreKey): Uint8Array | undefined {
    return this.#source().get(key);
  }

  range(range: KeyRange): Iterable<Entry> {
    return this.#source().range(range);
  }

  approximateCount(): number {
    return this.#source().approximateCount();
  }

  /** The changes have been written to the table. */
  onWritten(changes: Iterable<Change>): void {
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

  /** The table has been emptied. */
  onCleared(): void {
    this.#copy = undefined;
  }

  #source(): ReadableStore {
    if (this.#copy === undefined && this.#bytesMax() > 0) this.#load();
    return this.#copy ?? this.#table;
  }

  #load(): void {
    this.#copy = new MemoryStore();
    this.#bytes = 0;
    try {
      this.onWritten(this.#table.range({}));
    } catch (error) {
      this.#copy = null;
      throw error;
    }
  }
}
