import { assert } from "@moldau/base";
import type { ByteStore, KeyRange, StoreKey } from "@moldau/topology";
import { OrderedMap } from "./ordered-map";

export type Entry = readonly [key: StoreKey, value: Uint8Array];
export type ReadableStore = Pick<ByteStore, "get" | "range" | "approximateCount">;
/** Null deletes the key. */
export type Change = readonly [key: StoreKey, value: Uint8Array | null];

export interface Bounds {
  readonly from: StoreKey;
  readonly to: StoreKey;
}

/** A read-only store that keeps the entries of one commit. */
export interface ByteSnapshot extends ByteStore {
  /** An estimate of the heap for the entries that later commits have replaced. */
  readonly retainedBytes: number;
  /** The keys that later commits have written or deleted. */
  changedKeys(): StoreKey[];
  close(this: void): void;
}

/** The heap that an entry needs in addition to its bytes: the string, the array and their slots in two maps. */
const ENTRY_OVERHEAD_BYTES = 160;

/**
 * A store with commit and rollback. Writes go to an overlay in memory, and an undo log remembers what they replaced there, so that a
 * commit only has to drop the log. The overlay lies over a file, to which its owner moves it from time to time. Without a file, the
 * overlay is the whole store.
 */
export class OverlayStore implements ByteStore {
  readonly #file: ReadableStore | undefined;
  /** Null hides a key of the file. */
  readonly #overlay = new OrderedMap<Uint8Array | null>();
  /** What the overlay had at the last commit for each key that has changed since. Undefined means that it had no entry. */
  readonly #undo = new OrderedMap<Uint8Array | null | undefined>();
  /** Keys that the overlay did not have at the last commit. They override the undo log, and cost a write no lookup in it. */
  #added: StoreKey[] = [];
  /** What the next commit adds to `unwrittenBytes`. */
  #growthBytes = 0;
  /** Changes when entries leave the overlay or the undo log in bulk. Scans then find their position again. */
  #generation = 0;
  /** Each open snapshot has a function that keeps an entry that the next commit replaces. */
  readonly #snapshots = new Set<(key: StoreKey) => void>();
  /**
   * A key range that is known to be empty. Scans skip it, so a store that serves as a queue does not pass all its deleted keys
   * again.
   */
  #gap: { from: StoreKey; to: StoreKey } | undefined;
  /** Becomes `expired` with the next commit. */
  #expiring: Bounds | undefined;
  /** The owner deletes these keys from the file, which costs much less than a tombstone in the overlay for each. */
  expired: Bounds | undefined;
  uncommittedBytes = 0;
  /** The size of the committed entries that are not in the file yet. */
  unwrittenBytes = 0;

  constructor(file?: ReadableStore) {
    this.#file = file;
  }

  get(key: StoreKey): Uint8Array | undefined {
    const value = this.#overlay.get(key);
    return value === undefined ? this.#file?.get(key) : (value ?? undefined);
  }

  put(key: StoreKey, value: Uint8Array): void {
    this.#remember(key, value);
    this.#overlay.set(key, value);
    if (this.#gap && isWithin(this.#gap, key)) this.#gap.to = key;
    if (this.#expiring && isWithin(this.#expiring, key)) this.#expiring = undefined;
    if (this.expired && isWithin(this.expired, key)) this.expired = undefined;
  }

  /**
   * Marks a key range for deletion from the file after the next commit. Returns false without a file, and the caller must
   * then delete the keys.
   */
  expire(range: Bounds): boolean {
    if (this.#file) this.#expiring = range;
    return this.#file !== undefined;
  }

  delete(key: StoreKey): void {
    this.#remember(key, null);
    if (this.#file) this.#overlay.set(key, null);
    else this.#overlay.delete(key);
  }

  *range(range: KeyRange): Iterable<Entry> {
    if (!this.#file) {
      const next = this.#overlay.cursor(range);
      for (let key = next(); key !== undefined; key = next()) yield [key, this.#overlay.get(key)!];
      return;
    }
    const from = range.from ?? "";
    const gap = this.#gap;
    const rest = gap && from >= gap.from && from < gap.to ? { ...range, from: gap.to } : range;
    let isFirst = !range.reverse;
    const onDeleted = (key: StoreKey): void => {
      if (isFirst) this.#gap = { from, to: `${key}\0` };
    };
    for (const entry of this.#merge(rest, this.#overlay, this.#file, (key) => this.get(key), onDeleted)) {
      isFirst = false;
      yield entry;
    }
  }

  /** With a file, overwritten and deleted keys count twice until they are written. */
  approximateCount(): number {
    return this.#overlay.size + (this.#file?.approximateCount() ?? 0);
  }

  /** The store as of the last commit. */
  readonly committed: ByteStore = {
    get: (key) => {
      if (!this.#completeUndoLog().has(key)) return this.get(key);
      const value = this.#undo.get(key);
      return value === undefined ? this.#file?.get(key) : (value ?? undefined);
    },
    range: (range) => this.#merge(range, this.#completeUndoLog(), this, this.committed.get),
    approximateCount: () => this.approximateCount(),
    put: rejectWrite,
    delete: rejectWrite,
  };

  /** The store as of the last commit, until the snapshot is closed. It copies only the entries that change meanwhile. */
  snapshot(): ByteSnapshot {
    const { committed } = this;
    const replaced = new OrderedMap<Uint8Array | undefined>();
    const get = (key: StoreKey) => (replaced.has(key) ? replaced.get(key) : committed.get(key));
    const keep = (key: StoreKey): void => {
      if (replaced.has(key)) return;
      const value = committed.get(key);
      replaced.set(key, value);
      snapshot.retainedBytes += sizeOf(key, value ?? null);
    };
    const snapshot = {
      ...committed,
      get,
      range: (range: KeyRange) => this.#merge(range, replaced, committed, get),
      retainedBytes: 0,
      changedKeys: () => Array.from(replaced.unorderedEntries(), ([key]) => key),
      close: () => void this.#snapshots.delete(keep),
    };
    this.#snapshots.add(keep);
    return snapshot;
  }

  commit(): void {
    this.expired = this.#expiring ?? this.expired;
    this.#expiring = undefined;
    if (this.uncommittedBytes === 0) return;
    for (const keep of this.#snapshots) for (const [key] of this.#completeUndoLog().unorderedEntries()) keep(key);
    if (this.#file) this.unwrittenBytes += this.#growthBytes;
    this.#dropUndoLog();
  }

  rollback(): void {
    for (const [key, value] of this.#completeUndoLog().unorderedEntries()) {
      if (value === undefined) this.#overlay.delete(key);
      else this.#overlay.set(key, value);
    }
    this.#gap = this.#expiring = undefined;
    this.#dropUndoLog();
  }

  /** The overlay in key order. Call it directly after a commit or a rollback. */
  changes(): Change[] {
    assert(this.uncommittedBytes === 0, "uncommitted changes are written to a file");
    return this.#overlay.sortedKeys().map((key) => [key, this.#overlay.get(key)!]);
  }

  /** Empties the overlay, after its changes were written to the file or to clear the store. */
  dropOverlay(): void {
    this.#overlay.clear();
    this.unwrittenBytes = 0;
    this.#dropUndoLog();
  }

  #dropUndoLog(): void {
    this.#undo.clear();
    this.#added = [];
    this.#growthBytes = 0;
    this.uncommittedBytes = 0;
    this.#generation++;
  }

  #completeUndoLog(): OrderedMap<Uint8Array | null | undefined> {
    for (const key of this.#added.splice(0)) this.#undo.set(key, undefined);
    return this.#undo;
  }

  /** Records in the undo log what a write replaces, and updates the size estimates. */
  #remember(key: StoreKey, value: Uint8Array | null): void {
    // The scan of a snapshot has read ahead in the undo log.
    if (this.#snapshots.size > 0) this.#generation++;
    const replaced = this.#overlay.get(key);
    this.#growthBytes += sizeOf(key, value) - sizeOf(key, replaced);
    // With a file, no key leaves the overlay between two commits.
    if (replaced === undefined && this.#file) {
      this.#added.push(key);
      this.uncommittedBytes += sizeOf(key, value);
    } else if (this.#undo.has(key)) {
      this.uncommittedBytes += (value?.length ?? 0) - (replaced?.length ?? 0);
    } else {
      this.#undo.set(key, replaced);
      this.uncommittedBytes += sizeOf(key, value);
    }
  }

  /** Scans the keys of both layers. `read` returns the value of a key that the upper layer has. */
  *#merge(
    range: KeyRange,
    upper: OrderedMap<unknown>,
    lower: ReadableStore,
    read: (key: StoreKey) => Uint8Array | undefined,
    onDeleted?: (key: StoreKey) => void,
  ): Iterable<Entry> {
    const { reverse } = range;
    restart: for (;;) {
      const generation = this.#generation;
      const nextUpper = upper.cursor(range);
      const entries = lower.range(range)[Symbol.iterator]();
      let upperKey = nextUpper();
      let entry = entries.next().value as Entry | undefined;
      while (entry || upperKey !== undefined) {
        const isLower = entry && (upperKey === undefined || (reverse ? entry[0] >= upperKey : entry[0] <= upperKey));
        const key = isLower ? entry![0] : upperKey!;
        const value = isLower && !upper.has(key) ? entry![1] : read(key);
        if (value) yield [key, value];
        else onDeleted?.(key);
        if (generation !== this.#generation) {
          range = reverse ? { ...range, to: key } : { ...range, from: `${key}\0` };
          continue restart;
        }
        if (key === upperKey) upperKey = nextUpper();
        if (isLower) entry = entries.next().value as Entry | undefined;
      }
      return;
    }
  }
}

function isWithin({ from, to }: Bounds, key: StoreKey): boolean {
  return key < to && key >= from;
}

/** An estimate of the heap that an entry occupies; 0 for an absent one. */
export function sizeOf(key: StoreKey, value: Uint8Array | null | undefined): number {
  return value === undefined ? 0 : ENTRY_OVERHEAD_BYTES + key.length + (value?.length ?? 0);
}

function rejectWrite(): never {
  throw new TypeError("The committed view of a store is read-only.");
}
