// The rows that a view's topic has after its last committed transaction. Keys and values are the bytes of the records, one character for
// each byte, so a row is compared with the topic without being decoded, and keys are equal exactly if compaction takes them as equal.
import type { ScratchStore } from "@moldau/state-store";

export interface ViewRecord {
  readonly key: string;
  /** Null deletes the row. */
  readonly value: string | null;
  readonly timestampMs: number;
}

export type StoredRow = ViewRecord & { readonly value: string };

const PAGE_ROWS = 256;
const REPLACED_OVERHEAD_BYTES = 160;
const REPLACED_BYTES_MAX = 64 << 20;

const isAscii = (text: string): boolean => Buffer.byteLength(text) === text.length;

export function binaryOf(data: Uint8Array | string): string {
  if (typeof data === "string") return isAscii(data) ? data : Buffer.from(data).toString("latin1");
  return (Buffer.isBuffer(data) ? data : Buffer.from(data.buffer, data.byteOffset, data.length)).toString("latin1");
}

export function bytesOf(binary: string): Buffer {
  return Buffer.from(binary, "latin1");
}

/** Converts a binary string for a producer, which would encode a string that is not ASCII as UTF-8. */
export function payloadOf(binary: string): Buffer | string {
  return isAscii(binary) ? binary : bytesOf(binary);
}

/** The store has each row as its timestamp, a space, and its value. */
function rowOf(key: string, stored: string): StoredRow {
  const space = stored.indexOf(" ");
  return { key, value: stored.slice(space + 1), timestampMs: Number(stored.slice(0, space)) };
}

export class PublishedRows {
  count = 0;
  isClosed = false;
  readonly snapshots = new Set<RowSnapshot>();
  private readonly prefix: string;

  /** `number` separates the rows from those of the other views in the store. */
  constructor(
    private readonly store: ScratchStore,
    private readonly number: number,
  ) {
    this.prefix = `${number} `;
  }

  get(key: string): StoredRow | undefined {
    const stored = this.count === 0 ? null : this.store.get(this.prefix + key);
    return stored === null ? undefined : rowOf(key, stored);
  }

  /** `isPresent` tells whether the key has a row now. */
  apply({ key, value, timestampMs }: ViewRecord, isPresent: boolean): void {
    for (const snapshot of this.snapshots) snapshot.keep(key);
    this.count += Number(value !== null) - Number(isPresent);
    // Joining makes one flat string, which needs half the memory of a concatenation.
    this.store.put(this.prefix + key, value === null ? null : [timestampMs, value].join(" "));
  }

  /** Deletes all rows, one in each iteration, so that the caller can pause. */
  *clear(): Iterable<void> {
    for (const { key } of this.all()) yield this.store.put(this.prefix + key, null);
  }

  /** Returns the rows in the order of their keys. A row that changes meanwhile may be returned as it was, or be left out. */
  *all(): Iterable<StoredRow> {
    const { prefix } = this;
    for (let from = prefix; ;) {
      // "!" is the character after the space that ends the prefix, so the range has exactly the keys of this view.
      const page = this.store.range(from, `${this.number}!`, PAGE_ROWS);
      for (const { key, value } of page) yield rowOf(key.slice(prefix.length), value);
      if (page.length < PAGE_ROWS) return;
      from = `${page.at(-1)!.key}\0`;
    }
  }
}

/** The rows as they were at one moment. It copies only those that change afterwards. */
export class RowSnapshot {
  retainedBytes = 0;
  /** The keys of `replaced`, in the order of their first changes. */
  readonly changedKeys: string[] = [];
  private readonly replaced = new Map<string, StoredRow | undefined>();

  constructor(private readonly rows: PublishedRows) {
    rows.snapshots.add(this);
  }

  /** Why it can no longer be read, as a clause. */
  get problem(): string | undefined {
    if (this.rows.isClosed) return "its query has stopped";
    return this.retainedBytes > REPLACED_BYTES_MAX ? "too much of it has changed since the read began" : undefined;
  }

  /** The row of this key is about to change. */
  keep(key: string): void {
    if (this.replaced.has(key)) return;
    const row = this.rows.get(key);
    this.replaced.set(key, row);
    this.changedKeys.push(key);
    this.retainedBytes += REPLACED_OVERHEAD_BYTES + key.length + (row?.value.length ?? 0);
    if (this.problem !== undefined) this.close();
  }

  get(key: string): StoredRow | undefined {
    return this.replaced.has(key) ? this.replaced.get(key) : this.rows.get(key);
  }

  /** The rows that change before the scan has reached them come last. */
  *all(): Iterable<StoredRow> {
    const { changedKeys, replaced } = this;
    const missed = [...changedKeys];
    for (const row of this.rows.all()) {
      if (replaced.size > 0 && replaced.has(row.key)) continue;
      const known = changedKeys.length;
      yield row;
      for (let index = known; index < changedKeys.length; index++)
        if (changedKeys[index]! > row.key) missed.push(changedKeys[index]!);
    }
    for (const key of missed) if (replaced.get(key)) yield replaced.get(key)!;
  }

  close(): void {
    this.rows.snapshots.delete(this);
  }
}
