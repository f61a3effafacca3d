import type { StoreKey } from "../ports";
import type { StoredEntry } from "./layout";

/** A key with more entries is not kept, because each update searches its list. */
export const RECENT_ENTRIES_MAX = 8;
const BYTES_MAX = 512 * 1024;
/** An estimate of an entry's objects. */
const ENTRY_BYTES = 200;

interface Recent {
  readonly fromMs: number;
  /** All entries of the key from that time on, ordered by id. Undefined if there are too many. */
  entries: StoredEntry[] | undefined;
}

/**
 * The entries of the keys that a join or a session aggregation has searched since the last commit. These operators search for every
 * record, and a range scan of the store costs many times as much as a lookup in a map.
 */
export class RecentKeys {
  private readonly keys = new Map<StoreKey, Recent>();
  private bytes = 0;

  /** Returns undefined unless the key was added with this time or an earlier one. */
  find(key: StoreKey, fromMs: number): Readonly<Recent> | undefined {
    const recent = this.keys.get(key);
    return recent !== undefined && recent.fromMs <= fromMs ? recent : undefined;
  }

  add(key: StoreKey, fromMs: number, entries: StoredEntry[]): Readonly<Recent> {
    const recent = { fromMs, entries: entries.length > RECENT_ENTRIES_MAX ? undefined : entries };
    this.keys.set(key, recent);
    let bytes = ENTRY_BYTES + key.length;
    for (const entry of recent.entries ?? []) bytes += sizeOf(entry);
    this.account(bytes);
    return recent;
  }

  /** Applies a write to the store. Returns false if the store is known not to have held the id. */
  update(key: StoreKey, timeMs: number, id: StoreKey, stored: Uint8Array | undefined): boolean {
    const recent = this.keys.size === 0 ? undefined : this.keys.get(key);
    if (recent?.entries === undefined || timeMs < recent.fromMs) return true;
    const { entries } = recent;
    let index = entries.length;
    while (index > 0 && entries[index - 1]![0] >= id) index--;
    const isPresent = entries[index]?.[0] === id;
    if (isPresent) this.bytes -= sizeOf(entries.splice(index, 1)[0]!);
    if (stored === undefined) return isPresent;
    if (entries.length === RECENT_ENTRIES_MAX) recent.entries = undefined;
    else {
      const entry = [id, stored] as const;
      // An array that grows reserves 17 slots, and most keys have one entry.
      if (entries.length === 0) recent.entries = [entry];
      else entries.splice(index, 0, entry);
      this.account(sizeOf(entry));
    }
    return isPresent;
  }

  clear(): void {
    this.keys.clear();
    this.bytes = 0;
  }

  private account(bytes: number): void {
    this.bytes += bytes;
    if (this.bytes > BYTES_MAX) this.clear();
  }
}

function sizeOf({ 0: id, 1: stored }: StoredEntry): number {
  return ENTRY_BYTES + id.length + stored.length;
}
