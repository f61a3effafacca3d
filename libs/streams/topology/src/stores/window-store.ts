// Window stores and session stores. Both keep their entries in a `SegmentedLayout`, where entries expire with time.

import { int32Key, int64Key, int64OfKey } from "../bytes/binary";
import type { Header, StoreKey, Timestamped, WindowEntry } from "../ports";
import type { Formats } from "../serdes/codec";
import type { Window, Windowed } from "../serdes/windowed";
import type { SessionStore, WindowStore } from "./api";
import { DeferredWrites } from "./deferred-writes";
import { type Mark, NO_HEADERS, type StoreContext } from "./definition";
import { aheadOf, closedAt, type StoredEntry, timestampOf, valueOf } from "./layout";
import { RecordStore } from "./record-store";
import { SegmentedLayout } from "./segmented-layout";
import { ValueSlabs } from "./value-slabs";

type Entry = WindowEntry<unknown, unknown>;

function checkedTime(timeMs: number): number {
  if (Number.isSafeInteger(timeMs) && timeMs >= 0) return timeMs;
  throw new RangeError(`the time of a window must be an integer that is not negative, but is ${timeMs}`);
}

/** What window and session stores share. The keys of their tables are `Windowed`. */
export abstract class SegmentedRecords extends RecordStore<SegmentedLayout> {
  /** The last entry that has been part of a final result since the checkpoint. */
  private lastEmitted: StoreKey | undefined;

  abstract windowOf(id: StoreKey): Window;
  abstract windowId(key: StoreKey, window: Window): StoreKey;

  override idOf(key: unknown): StoreKey {
    return this.windowId(this.keys.storeKey((key as Windowed<unknown>).key), (key as Windowed<unknown>).window);
  }

  override keyOf(id: StoreKey): Windowed<unknown> {
    return { key: this.keys.decodeKey(this.layout.keyOf(id)), window: this.windowOf(id) };
  }

  /** The entries of a key in the order of time. As in Java, an expired entry is found for as long as it is cached. */
  fetch(key: StoreKey, fromMs: number, toMs: number): StoredEntry[] {
    const layout = this.current();
    if (!this.isCached) return layout.fetch(key, Math.max(fromMs, layout.firstLiveMs), toMs);
    return layout.fetch(key, fromMs, toMs).filter(([id]) => layout.isLive(id) || this.isInCache(id));
  }

  /** Works like `fetch`, for an operator that searches the same keys again and again. */
  search(key: StoreKey, fromMs: number, toMs: number): StoredEntry[] {
    const layout = this.currentFor(key, fromMs);
    if (!this.isCached) return layout.search(key, Math.max(fromMs, layout.firstLiveMs), toMs);
    return layout.search(key, fromMs, toMs).filter(([id]) => layout.isLive(id) || this.isInCache(id));
  }

  /**
   * Notes that the final results up to `closeMs` are being emitted, of which this entry is a part. The task commits that time with its
   * offsets, but those are deleted with their topic, while the store remains. So the store keeps it too, unless the task has Java's time.
   */
  onEmitted(id: StoreKey, closeMs: number): void {
    if (!this.scope.usesWatermarks) return;
    this.layout.close(closeMs);
    this.lastEmitted = id;
  }

  /** The stream time that has closed the last emitted windows; -1 if none is known. */
  closingTimeMs(graceMs: number): number {
    return this.layout.closedMs < 0 ? -1 : this.layout.closedMs + graceMs;
  }

  /** Repeats the changelog record of an emitted entry with the close time. No later record has its key, so compaction keeps it. */
  override checkpoint(): void {
    const id = this.lastEmitted;
    this.lastEmitted = undefined;
    const stored = id === undefined ? undefined : this.current().getExpired(id);
    if (stored) this.log(id!, valueOf(stored), timestampOf(stored), [closedAt(this.layout.closedMs)]);
    super.checkpoint();
  }

  /** The layout with the updates that a search of this key needs. */
  protected currentFor(_key: StoreKey, _fromMs: number): SegmentedLayout {
    return this.current();
  }

  protected *entriesOf(stored: Iterable<StoredEntry>): Iterable<Entry> {
    for (const [id, value] of stored) yield { ...this.keyOf(id), ...this.decode(value) };
  }

  protected putByProcessor(id: StoreKey, value: unknown): void {
    const { timestampMs, headers } = this.scope;
    this.put({ id, value, timestampMs, recordMs: timestampMs, headers });
  }
}

export interface WindowStoreShape {
  readonly name: string;
  readonly sizeMs: number;
  readonly retentionMs: number;
  readonly retainsDuplicates: boolean;
  readonly isIndexed: boolean;
}

export function windowLayout(
  bytes: StoreContext["bytes"],
  { retentionMs, isIndexed, retainsDuplicates }: WindowStoreShape,
) {
  // Java's time-ordered window store keeps entries one millisecond longer than its other stores.
  return new SegmentedLayout(bytes, {
    retentionMs: retentionMs + Number(isIndexed),
    suffixLength: 4,
    isIndexed,
    ignoresExpired: retainsDuplicates,
  });
}

const NO_SEQUENCE = int32Key(0);

/** An id is the key, the window's start and a sequence number. Source: WindowKeySchema. */
export class WindowRecords extends SegmentedRecords {
  readonly api: WindowStore<unknown, unknown> = {
    kind: "window",
    get: (key, startMs) => this.peek(this.startId(this.keys.storeKey(key), startMs))?.value ?? null,
    fetch: (key, { fromMs = 0, toMs = Infinity } = {}) =>
      this.entriesOf(this.fetch(this.keys.storeKey(key), fromMs, toMs)),
    backwardFetch: (key, { fromMs = 0, toMs = Infinity } = {}) =>
      this.entriesOf(this.fetch(this.keys.storeKey(key), fromMs, toMs).reverse()),
    fetchAll: ({ fromMs = 0, toMs = Infinity } = {}) => this.entriesOf(this.current().scan(fromMs, toMs)),
    all: () => this.api.fetchAll(),
    put: (key, value, startMs) => {
      const storeKey = this.keys.storeKey(key);
      if (startMs > this.scope.timestampMs) this.scope.acceptTime(startMs);
      if (this.sequence) this.append(storeKey, value, checkedTime(startMs), this.scope.timestampMs, NO_HEADERS);
      else this.putByProcessor(this.startId(storeKey, checkedTime(startMs)), value);
    },
  };
  private readonly sizeMs: number;
  private readonly sequence: Mark | undefined;
  private readonly slabs = new ValueSlabs();

  constructor(context: StoreContext, formats: Formats, shape: WindowStoreShape, isCached: boolean) {
    super(context, formats, windowLayout(context.bytes, shape), isCached && !shape.retainsDuplicates);
    this.sizeMs = shape.sizeMs;
    this.sequence = shape.retainsDuplicates ? context.scope.mark(`${shape.name}#sequence`, 0) : undefined;
    if (shape.retainsDuplicates) this.layout.filterKeys();
  }

  startId(key: StoreKey, startMs: number): StoreKey {
    return key + int64Key(startMs) + NO_SEQUENCE;
  }

  windowId(key: StoreKey, window: Window): StoreKey {
    return this.startId(key, window.startMs);
  }

  windowOf(id: StoreKey): Window {
    const startMs = this.layout.timeOf(id);
    return { startMs, endMs: startMs + this.sizeMs };
  }

  override search(key: StoreKey, fromMs: number, toMs: number): StoredEntry[] {
    return this.layout.lacks(key, Math.max(fromMs, this.layout.firstLiveMs)) ? [] : super.search(key, fromMs, toMs);
  }

  /** Adds a value to a store that retains duplicates. */
  append(key: StoreKey, value: unknown, startMs: number, timestampMs: number, headers: readonly Header[]): void {
    const data = this.values.data(value);
    const sequence = this.sequence!;
    sequence.value = (sequence.value + 1) & 0x7fff_ffff;
    const tail = int64Key(startMs) + int32Key(sequence.value);
    const id = key + tail;
    if (data === null) {
      if (startMs <= this.scope.horizonMs) this.log(id, null, timestampMs, headers);
      return;
    }
    this.admit?.(id, data, timestampMs, headers);
    const isInTime = this.layout.observeTime(startMs, this.scope);
    this.layout.append({ id, key, timeMs: startMs, tail }, this.slabs.stamp(timestampMs, data));
    this.log(id, data, timestampMs, isInTime ? headers : [...headers, aheadOf(this.scope)]);
  }
}

export interface SessionStoreShape {
  readonly retentionMs: number;
  readonly isIndexed: boolean;
}

export function sessionLayout(bytes: StoreContext["bytes"], { retentionMs, isIndexed }: SessionStoreShape) {
  return new SegmentedLayout(bytes, { retentionMs, suffixLength: 8, isIndexed });
}

/** An id is the key, the session's end and its start. Source: SessionKeySchema. */
export class SessionRecords extends SegmentedRecords {
  readonly api: SessionStore<unknown, unknown> = {
    kind: "session",
    get: (key, window) => this.peek(this.idOf({ key, window }))?.value ?? null,
    fetch: (key) => this.api.findSessions(key, {}),
    findSessions: (key, { fromMs = 0, toMs = Infinity }) =>
      this.entriesOf(this.startingBy(toMs, this.fetch(this.keys.storeKey(key), fromMs, Infinity))),
    all: () => this.entriesOf(this.current().scan(0, Infinity)),
    put: (key, value, window) => {
      if (checkedTime(window.startMs) > checkedTime(window.endMs))
        throw new RangeError("the session ends before it starts");
      if (window.endMs > this.scope.timestampMs) this.scope.acceptTime(window.endMs);
      this.putByProcessor(this.idOf({ key, window }), value);
    },
    remove: (key, window) => this.api.put(key, null, window),
  };
  private readonly deferred: DeferredWrites | undefined;

  constructor(context: StoreContext, formats: Formats, shape: SessionStoreShape, isCached: boolean) {
    super(context, formats, sessionLayout(context.bytes, shape), isCached && !shape.isIndexed);
    this.layout.filterKeys();
    if (isCached && shape.isIndexed) this.deferred = new DeferredWrites(this.layout, this.log, this.scope.cache);
  }

  override get(id: StoreKey): Timestamped<unknown> | null {
    this.deferred?.writeLayout();
    return super.get(id);
  }

  override peek(id: StoreKey): Timestamped<unknown> | null {
    this.deferred?.writeLayout();
    return super.peek(id);
  }

  override putBytes(
    id: StoreKey,
    data: Uint8Array | string | null,
    timestampMs: number,
    headers: readonly Header[],
  ): void {
    if (this.deferred && this.scope.cache.bytesMax > 0 && this.layout.timeOf(id) <= this.scope.horizonMs) {
      this.admit?.(id, data, timestampMs, headers);
      return this.deferred.put(id, data, timestampMs);
    }
    this.deferred?.flush();
    super.putBytes(id, data, timestampMs, headers);
  }

  override current(): SegmentedLayout {
    this.deferred?.writeLayout();
    return super.current();
  }

  override flushCache(): boolean {
    return this.deferred ? this.deferred.flush() : super.flushCache();
  }

  windowId(key: StoreKey, { startMs, endMs }: Window): StoreKey {
    return key + int64Key(endMs) + int64Key(startMs);
  }

  windowOf(id: StoreKey): Window {
    return { startMs: int64OfKey(id, id.length - 8), endMs: this.layout.timeOf(id) };
  }

  override forwardedTime(id: StoreKey): number {
    return this.layout.timeOf(id);
  }

  overlapping(key: StoreKey, fromMs: number, toMs: number): StoredEntry[] {
    return this.startingBy(toMs, this.search(key, fromMs, Infinity));
  }

  /** Deferred writes are applied to the layout's recent keys at once. */
  protected override currentFor(key: StoreKey, fromMs: number): SegmentedLayout {
    const { deferred, layout } = this;
    if (!deferred) return this.current();
    const isRecent = layout.recent.find(key, Math.max(fromMs, layout.firstLiveMs))?.entries !== undefined;
    return isRecent || !deferred.concerns(key) ? layout : this.current();
  }

  private startingBy(toMs: number, sessions: readonly StoredEntry[]): StoredEntry[] {
    return sessions.filter(([id]) => this.windowOf(id).startMs <= toMs);
  }
}
