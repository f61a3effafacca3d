import type { Header, InputRecord, StoreKey, StoreView, Timestamped } from "../ports";
import { type Change, change } from "../serdes/change";
import type { Codec, Formats } from "../serdes/codec";
import {
  type Changelog,
  NO_HEADERS,
  type OpenStore,
  type RecordScope,
  type StoreContext,
  triggerOf,
} from "./definition";
import { aheadOf, type Layout, stamp, timestampOf, valueOf } from "./layout";

/** An update of a store by a record. */
export interface Update {
  readonly id: StoreKey;
  readonly value: unknown;
  /** The timestamp of the value. */
  readonly timestampMs: number;
  /** The timestamp of the record, which a tombstone gets. */
  readonly recordMs: number;
  readonly headers: readonly Header[];
}

export type FlushListener = (id: StoreKey, change: Change, timestampMs: number, headers: readonly Header[]) => void;

/** An estimate of an entry, its slot in the map and its arrays. */
const ENTRY_BYTES = 320;
/** Stands in for an exact value (see `CacheEntry.exact`) when a write is admitted, because that value is not serialized yet. */
const LONGEST_EXACT = new Uint8Array(8);

class CacheEntry {
  /** Set instead of `data` for a value that its serde keeps exactly. Other values may be mutable, and are kept as bytes. */
  exact: unknown = undefined;
  /** The position among the unflushed updates; 0 for a clean entry. */
  order = 0;
  isWritten = true;
  wasUsed = true;
  bytes = 0;
  record: InputRecord | undefined = undefined;
  headers = NO_HEADERS;
  /** The value that was last flushed. */
  flushed: Uint8Array | null;

  constructor(
    readonly id: StoreKey,
    public data: Uint8Array | null,
    public timestampMs: number,
  ) {
    this.flushed = data;
  }
}

/** Sorts numbers that hold the order and the index of each entry, which is several times faster than a sort with a comparator. */
function byLastUpdate(entries: readonly CacheEntry[]): CacheEntry[] {
  const { length } = entries;
  const ranks = new Float64Array(length);
  for (let i = 0; i < length; i++) ranks[i] = entries[i]!.order * length + i;
  ranks.sort();
  return entries.map((_, i) => entries[ranks[i]! % length]!);
}

/**
 * Typed values on a layout, with a changelog and an optional record cache. The cache delays three things until it is flushed: the
 * write to the layout, the changelog record, and the update for later steps. A range query forces only the first.
 */
export abstract class RecordStore<L extends Layout = Layout> implements OpenStore {
  abstract readonly api: StoreView | undefined;
  readonly keys: Codec;
  readonly values: Codec;
  protected readonly scope: RecordScope;
  protected readonly log: Changelog;
  /** Throws if the changelog would reject a record. See `StoreContext.admit`. */
  readonly admit: Changelog | undefined;
  private readonly entries = new Map<StoreKey, CacheEntry>();
  /** The entries whose updates have not been logged and forwarded yet. */
  private dirty: CacheEntry[] = [];
  /** The entries whose updates may not be in the layout yet. */
  private unwritten: CacheEntry[] = [];
  /** The entry that was used last. It saves the second lookup when a key is read and then updated. */
  private recent: CacheEntry | undefined;
  /**
   * The id of `recent`, as the caller has passed it. V8 compares the same string object by address, which the entry's copy
   * would not allow.
   */
  private recentId = "";
  private updates = 0;
  private cachedBytes = 0;
  private listener: FlushListener | undefined;
  private sendsOldValues = false;
  private forwardsAtOnce = false;

  constructor(
    context: StoreContext,
    formats: Formats,
    readonly layout: L,
    readonly isCached: boolean,
  ) {
    this.scope = context.scope;
    this.log = context.log;
    this.admit = context.admit;
    this.keys = context.scope.codec(formats.key);
    this.values = context.scope.codec(formats.value);
  }

  /** The id of a table's key. */
  idOf(key: unknown): StoreKey {
    return this.keys.storeKey(key);
  }

  keyOf(id: StoreKey): unknown {
    return this.keys.decodeKey(id);
  }

  /** The timestamp with which an update is forwarded. */
  forwardedTime(_id: StoreKey, timestampMs: number): number {
    return timestampMs;
  }

  get timeMs(): number | undefined {
    return this.layout.observedMs;
  }

  get delaysUpdates(): boolean {
    return this.isCached && this.listener !== undefined && !this.forwardsAtOnce;
  }

  forwardAtOnce(): void {
    this.forwardsAtOnce = true;
  }

  onFlush(listener: FlushListener, sendsOldValues: boolean): void {
    this.listener = listener;
    this.sendsOldValues = sendsOldValues;
  }

  get(id: StoreKey): Timestamped<unknown> | null {
    if (!this.isCached) {
      const stored = this.layout.get(id);
      return stored ? this.decode(stored) : null;
    }
    const entry = this.entryOf(id);
    if (entry.exact !== undefined) return { value: entry.exact, timestampMs: entry.timestampMs };
    return entry.data && { value: this.values.decode(entry.data), timestampMs: entry.timestampMs };
  }

  /** The value that later steps have last seen, if an earlier input record has replaced it in the cache. */
  getFlushed(id: StoreKey): Timestamped<unknown> | null {
    const entry = this.entries.get(id);
    if (!entry || entry.order === 0 || triggerOf(entry.record) === triggerOf(this.scope.record)) return this.peek(id);
    return entry.flushed && { value: this.values.decode(entry.flushed), timestampMs: entry.timestampMs };
  }

  /** Works like `get`, but adds nothing to the cache, whose size is only enforced while records are processed. */
  peek(id: StoreKey): Timestamped<unknown> | null {
    if (this.entries.has(id)) return this.get(id);
    const stored = this.layout.get(id);
    return stored ? this.decode(stored) : null;
  }

  decode(stored: Uint8Array): Timestamped<unknown> {
    return { value: this.values.decode(valueOf(stored)), timestampMs: timestampOf(stored) };
  }

  put({ id, value, timestampMs, recordMs, headers }: Update): "latest" {
    if (!this.isCached) {
      const data = this.values.data(value);
      this.putBytes(id, data, data === null ? recordMs : timestampMs, NO_HEADERS);
      return "latest";
    }
    const isExact = this.values.isExact(value);
    const data = isExact ? null : this.values.copyOfBytes(value);
    this.admit?.(id, isExact ? LONGEST_EXACT : data, isExact || data ? timestampMs : recordMs, NO_HEADERS);
    const entry = this.entryOf(id);
    entry.exact = isExact ? value : undefined;
    entry.data = data;
    entry.timestampMs = isExact || data ? timestampMs : recordMs;
    entry.record = this.scope.record;
    entry.headers = headers;
    if (entry.order === 0) this.dirty.push(entry);
    entry.order = ++this.updates;
    if (entry.isWritten) this.unwritten.push(entry);
    entry.isWritten = false;
    this.measure(entry);
    if (this.forwardsAtOnce || this.scope.cache.bytesMax === 0) this.flushCache();
    return "latest";
  }

  /** Writes to the layout and the changelog, past the cache. */
  putBytes(id: StoreKey, data: Uint8Array | string | null, timestampMs: number, headers: readonly Header[]): void {
    this.admit?.(id, data, timestampMs, headers);
    const isInTime = this.layout.observe(id, this.scope);
    this.layout.write(id, stamp(timestampMs, data));
    this.log(id, data, timestampMs, isInTime ? headers : [...headers, aheadOf(this.scope)]);
  }

  /** The layout with all cached updates in it, for a range query. */
  current(): L {
    if (this.unwritten.length === 0) return this.layout;
    for (const entry of this.unwritten) if (!entry.isWritten) this.write(entry);
    this.unwritten = [];
    return this.layout;
  }

  flushCache(): boolean {
    const { dirty, scope } = this;
    if (dirty.length === 0) return false;
    this.dirty = [];
    const { record } = scope;
    // As in Java, keys are flushed in the order of their last updates.
    for (const entry of byLastUpdate(dirty)) this.flush(entry);
    scope.record = record;
    this.unwritten = this.unwritten.filter((entry) => !entry.isWritten);
    if (this.dirty.length === 0) this.updates = 0;
    return true;
  }

  shrinkCache(fraction: number): void {
    const bytesMax = this.cachedBytes * fraction;
    this.recent = undefined;
    // The first pass spares the entries that were used since the previous call.
    for (let pass = 0; pass < 2; pass++) {
      for (const entry of this.entries.values()) {
        if (this.cachedBytes <= bytesMax) return;
        if (entry.wasUsed || entry.order !== 0) {
          entry.wasUsed = false;
          continue;
        }
        this.entries.delete(entry.id);
        this.account(-entry.bytes);
      }
    }
  }

  checkpoint(): void {
    this.layout.checkpoint();
  }

  protected isInCache(id: StoreKey): boolean {
    return this.entries.has(id);
  }

  private entryOf(id: StoreKey): CacheEntry {
    if (this.recent !== undefined && this.recentId === id) return this.recent;
    let entry = this.entries.get(id);
    if (entry) {
      entry.wasUsed = true;
    } else {
      const stored = this.layout.get(id);
      entry = stored ? new CacheEntry(id, valueOf(stored), timestampOf(stored)) : new CacheEntry(id, null, 0);
      this.entries.set(id, entry);
      this.measure(entry);
    }
    this.recentId = id;
    this.recent = entry;
    return entry;
  }

  private write(entry: CacheEntry): void {
    if (entry.exact !== undefined) entry.data = this.values.bytes(entry.exact);
    entry.isWritten = true;
    this.layout.write(entry.id, stamp(entry.timestampMs, entry.data));
  }

  private flush(entry: CacheEntry): void {
    if (!entry.isWritten) this.write(entry);
    const { id, data, exact, timestampMs, headers } = entry;
    const old = this.scope.retractsAsJava && !this.layout.isLive(id) ? null : entry.flushed;
    this.scope.record = entry.record;
    entry.flushed = data;
    entry.order = 0;
    entry.record = undefined;
    entry.headers = NO_HEADERS;
    this.measure(entry);
    if (this.listener && data === null && old === null) return;
    const isInTime = this.layout.observe(id, this.scope);
    this.log(id, data, timestampMs, isInTime ? NO_HEADERS : [aheadOf(this.scope)]);
    if (!this.listener) return;
    const oldValue = this.sendsOldValues ? this.values.decode(old) : null;
    this.listener(id, change(exact ?? this.values.decode(data), oldValue), timestampMs, headers);
  }

  private measure(entry: CacheEntry): void {
    const { id, data, flushed, record } = entry;
    let bytes = ENTRY_BYTES + id.length + (data?.length ?? 0);
    if (flushed !== data) bytes += flushed?.length ?? 0;
    if (record) bytes += (record.key?.length ?? 0) + (record.value?.length ?? 0);
    this.account(bytes - entry.bytes);
    entry.bytes = bytes;
  }

  private account(bytes: number): void {
    this.cachedBytes += bytes;
    this.scope.cache.bytes += bytes;
  }
}
