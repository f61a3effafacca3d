// Windows and sessions. An id is the key, a time (the start of a window, the end of a session) and a suffix (a sequence number, the
// start of a session). Entries are grouped into segments of time, so that the expired ones are the first of the store:
//
//   0                                    -> observed time, segment length, latest time (optional), close time (optional)
//   1, segment, delimited key, time, suffix -> stored value
//   2, time, suffix, key                 -> nothing; only in stores that emit final results, which need the order of time
import { afterPrefix, ByteReader, ByteWriter, delimited, int64Key, int64OfKey, undelimited } from "../bytes/binary";
import type { ByteStore, ChangelogEntry, KeyRange, StoreKey } from "../ports";
import { AHEAD, dumpOf, type Horizon, type Layout, type StoredEntry } from "./layout";
import { RECENT_ENTRIES_MAX, RecentKeys } from "./recent-keys";
import { SegmentFilters } from "./segment-filters";

const META = "\0";
const DATA = "\x01";
const INDEX = "\x02";
const NOTHING = new Uint8Array(0);
/** The tag and the segment. */
const PREFIX_LENGTH = 9;
const SEGMENT_MS_MIN = 60_000;
/** With more segments than this in a range, it is cheaper to look for those that exist. */
const SEGMENTS_TRIED_MAX = 4;
/** A checkpoint deletes this many entries, and two for each write, so that expiry keeps up but never delays a commit for long. */
const DELETES_MIN = 1000;

export interface SegmentedOptions {
  readonly retentionMs: number;
  readonly suffixLength: number;
  readonly isIndexed: boolean;
  /** Set if no cache or operator reads expired entries, so that it does not matter when they are deleted. */
  readonly ignoresExpired?: boolean;
}

interface SplitId {
  readonly id: StoreKey;
  readonly key: StoreKey;
  readonly timeMs: number;
  /** The time and the suffix. */
  readonly tail: StoreKey;
}

export class SegmentedLayout implements Layout {
  readonly recent = new RecentKeys();
  private readonly segmentMs: number;
  private readonly tailLength: number;
  /** The time by which entries expire: the highest time that was not ahead of the horizon. */
  observedMs = -1;
  /** The close time of the last final results; -1 if none is known. */
  closedMs = -1;
  private savedMs = -1;
  private savedClosedMs: number;
  private savedLatestMs: number;
  /**
   * The highest time of any entry. It is after `observedMs` while a cache has written entries that it has not flushed, and
   * after a record that was ahead of time.
   */
  private latestMs = -1;
  /** All earlier segments have been deleted. */
  private firstSegment = 0;
  private writes = 0;
  private filters: SegmentFilters | undefined;
  /** The start of all locations in the segment that was used last. */
  private located = { segment: -1, prefix: "" };

  constructor(
    private readonly bytes: ByteStore,
    private readonly options: SegmentedOptions,
  ) {
    this.tailLength = 8 + options.suffixLength;
    // A store keeps its segment length, so the application may change the retention.
    const meta = bytes.get(META);
    const reader = meta && new ByteReader(meta);
    if (reader) this.observedMs = this.savedMs = this.latestMs = reader.int64();
    this.segmentMs = reader?.int64() ?? Math.max(Math.ceil(options.retentionMs / 2), SEGMENT_MS_MIN);
    if (reader?.remaining) this.latestMs = reader.int64();
    if (reader?.remaining) this.closedMs = reader.int64();
    this.savedLatestMs = this.latestMs;
    this.savedClosedMs = this.closedMs;
  }

  /** Reads do not return entries with an earlier time. */
  get firstLiveMs(): number {
    return Math.max(0, this.observedMs - this.options.retentionMs + 1);
  }

  /** Speeds up the searches in segments that are still empty. All writes must then pass through this object. */
  filterKeys(): void {
    this.filters = new SegmentFilters(this.segmentOf(this.latestMs) + 1);
  }

  /** Whether the key is known to have no entry from this time on. */
  lacks(key: StoreKey, fromMs: number): boolean {
    return this.filters?.lacks(key, this.segmentOf(fromMs)) === true;
  }

  /** Works like `write`, for an id that is given in its parts. If the key is new, the search that is likely to follow needs no scan. */
  append({ id, key, timeMs, tail }: SplitId, stored: Uint8Array): void {
    const { filters, recent } = this;
    if (filters?.lacks(key, filters.firstSegment) && this.segmentOf(timeMs) >= filters.firstSegment) {
      recent.add(key, filters.firstSegment * this.segmentMs, [[id, stored]]);
    } else recent.update(key, timeMs, id, stored);
    this.writeParts(key, timeMs, tail, stored);
  }

  keyOf(id: StoreKey): StoreKey {
    return id.slice(0, -this.tailLength);
  }

  timeOf(id: StoreKey): number {
    return int64OfKey(id, id.length - this.tailLength);
  }

  isLive(id: StoreKey): boolean {
    return this.timeOf(id) >= this.firstLiveMs;
  }

  get(id: StoreKey): Uint8Array | undefined {
    const timeMs = this.timeOf(id);
    return timeMs < this.firstLiveMs || timeMs > this.latestMs ? undefined : this.bytes.get(this.locate(id, timeMs));
  }

  /** Works like `get`, for an entry that has expired and has not been deleted yet. */
  getExpired(id: StoreKey): Uint8Array | undefined {
    return this.bytes.get(this.locate(id, this.timeOf(id)));
  }

  write(id: StoreKey, stored: Uint8Array | undefined): void {
    const timeMs = this.timeOf(id);
    const key = this.keyOf(id);
    this.recent.update(key, timeMs, id, stored);
    this.writeParts(key, timeMs, id.slice(-this.tailLength), stored);
  }

  private writeParts(key: StoreKey, timeMs: number, tail: StoreKey, stored: Uint8Array | undefined): void {
    const segment = this.segmentOf(timeMs);
    // A cache may still serve an expired entry. The next checkpoint deletes it.
    if (stored) this.firstSegment = Math.min(this.firstSegment, segment);
    if (timeMs > this.latestMs) this.latestMs = timeMs;
    this.writes++;
    if (stored) this.filters?.add(segment, key);
    const location = this.locationOf(segment, key, tail);
    if (stored) this.bytes.put(location, stored);
    else this.bytes.delete(location);
    if (!this.options.isIndexed) return;
    const indexKey = INDEX + tail + key;
    if (stored) this.bytes.put(indexKey, NOTHING);
    else this.bytes.delete(indexKey);
  }

  observe(id: StoreKey, scope?: Horizon): boolean {
    return this.observeTime(this.timeOf(id), scope);
  }

  observeTime(timeMs: number, scope?: Horizon): boolean {
    if (scope !== undefined && timeMs > scope.horizonMs) {
      if (scope.usesWatermarks) this.observedMs = Math.max(this.observedMs, scope.horizonMs);
      return false;
    }
    if (timeMs > this.observedMs) this.observedMs = timeMs;
    return true;
  }

  close(closeMs: number): void {
    this.closedMs = Math.max(this.closedMs, closeMs);
  }

  /** The entries of a key in the order of time, including expired ones that have not been deleted. */
  fetch(key: StoreKey, fromMs: number, toMs: number, countMax = Infinity): StoredEntry[] {
    const found: StoredEntry[] = [];
    const firstMs = Math.max(fromMs, 0);
    const lastMs = Math.min(toMs, this.latestMs);
    if (firstMs > lastMs) return found;
    const last = this.segmentOf(lastMs);
    for (let segment = this.segmentOf(firstMs); segment <= last; segment++) {
      if (last - segment >= SEGMENTS_TRIED_MAX) segment = this.existingSegment(segment);
      if (segment > last) break;
      if (this.filters?.mayHave(segment, key) === false) continue;
      const prefix = this.locationOf(segment, key, "");
      const range = { from: prefix + int64Key(firstMs), to: prefix + int64Key(lastMs + 1) };
      for (const [location, stored] of this.bytes.range(range)) {
        found.push([key + location.slice(prefix.length), stored]);
        if (found.length === countMax) return found;
      }
    }
    return found;
  }

  /** Works like `fetch`, and keeps the key's entries until the next checkpoint. All writes must pass through this object. */
  search(key: StoreKey, fromMs: number, toMs: number): StoredEntry[] {
    const firstMs = Math.max(fromMs, 0);
    let recent = this.recent.find(key, firstMs);
    if (recent === undefined) {
      // The whole segment, because the next record of the key may be earlier.
      const startMs = this.segmentOf(firstMs) * this.segmentMs;
      recent = this.recent.add(key, startMs, this.fetch(key, startMs, Infinity, RECENT_ENTRIES_MAX + 1));
    }
    if (recent.entries === undefined) return this.fetch(key, fromMs, toMs);
    // The result of `filter` reserves 17 slots.
    if (recent.entries.length === 1) {
      const timeMs = this.timeOf(recent.entries[0]![0]);
      return timeMs >= firstMs && timeMs <= toMs ? [recent.entries[0]!] : [];
    }
    return recent.entries.filter((entry) => {
      const timeMs = this.timeOf(entry[0]);
      return timeMs >= firstMs && timeMs <= toMs;
    });
  }

  /** The live entries of all keys, ordered by segment, key and time. */
  *scan(fromMs: number, toMs: number): Iterable<StoredEntry> {
    const firstMs = Math.max(fromMs, this.firstLiveMs);
    const lastMs = Math.min(toMs, this.latestMs);
    if (firstMs > lastMs) return;
    const range = { from: DATA + int64Key(this.segmentOf(firstMs)), to: DATA + int64Key(this.segmentOf(lastMs) + 1) };
    for (const [location, stored] of this.bytes.range(range)) {
      const id = undelimited(location.slice(PREFIX_LENGTH, -this.tailLength)) + location.slice(-this.tailLength);
      const timeMs = this.timeOf(id);
      if (timeMs >= firstMs && timeMs <= lastMs) yield [id, stored];
    }
  }

  *dump(): Iterable<ChangelogEntry> {
    yield* dumpOf(this.scan(0, this.observedMs));
    yield* dumpOf(this.scan(this.observedMs + 1, Infinity), [AHEAD]);
  }

  /** The ids of an indexed store from a time on, including those that have expired since the last checkpoint. */
  *idsByTime(fromMs: number, suffix = ""): Iterable<StoreKey> {
    for (const [indexKey] of this.bytes.range({ from: INDEX + int64Key(Math.max(fromMs, 0)) + suffix })) {
      yield indexKey.slice(1 + this.tailLength) + indexKey.slice(1, 1 + this.tailLength);
    }
  }

  /** The keys of an indexed store whose ids end with this time and suffix, in order. */
  *keysAt(tail: StoreKey): Generator<StoreKey, undefined> {
    const from = INDEX + tail;
    for (const entry of this.bytes.range({ from, to: afterPrefix(from), needsValues: false }))
      yield entry[0].slice(from.length);
  }

  checkpoint(): void {
    this.recent.clear();
    if (
      this.observedMs !== this.savedMs ||
      this.latestMs !== this.savedLatestMs ||
      this.closedMs !== this.savedClosedMs
    ) {
      this.savedLatestMs = this.latestMs;
      this.savedMs = this.observedMs;
      this.savedClosedMs = this.closedMs;
      const meta = new ByteWriter().int64(this.observedMs).int64(this.segmentMs).int64(this.latestMs);
      this.bytes.put(META, (this.closedMs < 0 ? meta : meta.int64(this.closedMs)).finish());
    }
    const count = DELETES_MIN + 2 * this.writes;
    this.writes = 0;
    const firstLive = this.segmentOf(this.observedMs - this.options.retentionMs);
    if (firstLive <= this.firstSegment) return;
    this.filters?.dropBefore(firstLive);
    const expired = { from: DATA, to: DATA + int64Key(firstLive) };
    const isDataGone = (this.options.ignoresExpired && this.bytes.expire?.(expired)) || this.deleteSome(expired, count);
    const isIndexGone =
      !this.options.isIndexed ||
      this.deleteSome({ from: INDEX, to: INDEX + int64Key(firstLive * this.segmentMs) }, count);
    if (isDataGone && isIndexGone) this.firstSegment = firstLive;
  }

  /** Returns whether the range is empty afterwards. */
  private deleteSome(range: KeyRange, count: number): boolean {
    const locations: StoreKey[] = [];
    for (const [location] of this.bytes.range({ ...range, needsValues: false })) {
      locations.push(location);
      if (locations.length === count) break;
    }
    for (const location of locations) this.bytes.delete(location);
    return locations.length < count;
  }

  /** Returns the first segment from `from` on that has entries, or Infinity. */
  private existingSegment(from: number): number {
    for (const [location] of this.bytes.range({ from: DATA + int64Key(from), to: INDEX })) {
      return int64OfKey(location, 1);
    }
    return Infinity;
  }

  private segmentOf(timeMs: number): number {
    return Math.floor(timeMs / this.segmentMs);
  }

  private locate(id: StoreKey, timeMs: number): StoreKey {
    return this.locationOf(this.segmentOf(timeMs), this.keyOf(id), id.slice(-this.tailLength));
  }

  /**
   * Builds a store key with `join`. A concatenation would return a tree of strings, which the store would keep, and which is
   * slow to hash and compare.
   */
  private locationOf(segment: number, key: StoreKey, tail: StoreKey): StoreKey {
    if (this.located.segment !== segment) this.located = { segment, prefix: DATA + int64Key(segment) };
    return [this.located.prefix, delimited(key), tail].join("");
  }
}
