// Versions of keys (KIP-889). The changelog has the plain key, and the version's time as the record's timestamp.
//
//   0                       -> observed time, latest time (optional)
//   1, delimited key, time  -> 1 and the value, or 0 for a tombstone
//   2, time, key            -> nothing; when that time leaves the history, the key's earlier versions are deleted
import { afterPrefix, ByteWriter, delimited, int64Key, int64OfKey, readInt64, undelimited } from "../bytes/binary";
import { recordKeyOf, toStoreKey } from "../bytes/text";
import type { ByteStore, ChangelogEntry, InputRecord, KeyValueEntry, StoreKey, VersionedValue } from "../ports";
import type { Codec, Formats } from "../serdes/codec";
import type { VersionedStore } from "./api";
import { NO_HEADERS, type OpenStore, type StoreContext } from "./definition";
import { AHEAD, aheadOf, horizonIn } from "./layout";
import type { Update } from "./record-store";

const META = "\0";
const DATA = "\x01";
const EXPIRY = "\x02";
const NOTHING = new Uint8Array(0);
const EXPIRIES_MIN = 1000;
/** Marks the records of a dump. They are not in the order of time, so restoration would take the older ones for rejected versions. */
const ACCEPTED = [{ name: "moldau.accepted", value: null }];

export type PutResult = "latest" | "superseded" | "expired";

interface Version {
  readonly timestampMs: number;
  readonly data: Uint8Array | null;
}

function versionOf(location: StoreKey, stored: Uint8Array): Version {
  return { timestampMs: int64OfKey(location, location.length - 8), data: stored[0] === 1 ? stored.slice(1) : null };
}

export class VersionedLayout {
  private observedMs: number;
  /** This time is after `observedMs` if a version was ahead of time. */
  private latestMs: number;
  private writes = 0;

  constructor(
    private readonly bytes: ByteStore,
    private readonly historyRetentionMs: number,
  ) {
    const meta = bytes.get(META);
    this.observedMs = meta ? readInt64(meta, 0) : -1;
    this.latestMs = meta ? readInt64(meta, meta.length - 8) : -1;
  }

  get historyStartMs(): number {
    return this.observedMs - this.historyRetentionMs;
  }

  put(key: StoreKey, data: Uint8Array | null, timestampMs: number, isAhead = false): PutResult {
    if (timestampMs < this.historyStartMs) return "expired";
    return this.write(key, data, timestampMs, isAhead);
  }

  advanceTo(timeMs: number): void {
    this.observedMs = Math.max(this.observedMs, timeMs);
    this.latestMs = Math.max(this.latestMs, timeMs);
  }

  private write(key: StoreKey, data: Uint8Array | null, timestampMs: number, isAhead: boolean): PutResult {
    const isLatest = timestampMs >= this.latestMs || this.nextTime(key, timestampMs) === undefined;
    this.latestMs = Math.max(this.latestMs, timestampMs);
    if (!isAhead) this.observedMs = Math.max(this.observedMs, timestampMs);
    this.writes++;
    const stored = new ByteWriter().int8(data ? 1 : 0).raw(data);
    this.bytes.put(DATA + delimited(key) + int64Key(timestampMs), stored.finish());
    this.bytes.put(EXPIRY + int64Key(timestampMs) + key, NOTHING);
    return isLatest ? "latest" : "superseded";
  }

  /** Before the start of the history, only a version that is still the latest is known. */
  get(key: StoreKey, asOfMs: number): Version | undefined {
    if (asOfMs < 0) return undefined;
    const prefix = DATA + delimited(key);
    const lastMs = asOfMs < this.historyStartMs ? this.observedMs : Math.min(asOfMs, this.latestMs);
    for (const [location, stored] of this.bytes.range({
      from: prefix,
      to: prefix + int64Key(lastMs + 1),
      reverse: true,
    })) {
      const version = versionOf(location, stored);
      return version.timestampMs <= asOfMs ? version : undefined;
    }
    return undefined;
  }

  nextTime(key: StoreKey, timestampMs: number): number | undefined {
    const prefix = DATA + delimited(key);
    for (const [location] of this.bytes.range({ from: prefix + int64Key(timestampMs + 1), to: afterPrefix(prefix) })) {
      return int64OfKey(location, prefix.length);
    }
    return undefined;
  }

  *latest(): Iterable<readonly [StoreKey, Version]> {
    let last: readonly [StoreKey, Version] | undefined;
    for (const [location, stored] of this.bytes.range({ from: DATA, to: EXPIRY })) {
      const key = undelimited(location.slice(1, -8));
      if (last && last[0] !== key) yield last;
      last = [key, versionOf(location, stored)];
    }
    if (last) yield last;
  }

  /** The versions of each key, oldest first. */
  *dump(): Iterable<ChangelogEntry> {
    for (const [location, stored] of this.bytes.range({ from: DATA, to: EXPIRY })) {
      const { data, timestampMs } = versionOf(location, stored);
      const headers = timestampMs > this.observedMs ? [...ACCEPTED, AHEAD] : ACCEPTED;
      yield { key: recordKeyOf(undelimited(location.slice(1, -8))), value: data, timestampMs, headers };
    }
  }

  restore(records: readonly InputRecord[]): void {
    for (const { key, value, timestampMs, headers } of records) {
      if (key === null) continue;
      const horizon = horizonIn(headers);
      const isAhead = horizon !== undefined;
      if (isAhead) this.advanceTo(horizon.horizonMs);
      if (headers.some(({ name }) => name === ACCEPTED[0]!.name))
        this.write(toStoreKey(key), value, timestampMs, isAhead);
      else this.put(toStoreKey(key), value, timestampMs, isAhead);
    }
    this.checkpoint();
  }

  checkpoint(): void {
    if (this.writes === 0) return;
    this.bytes.put(META, new ByteWriter().int64(this.observedMs).int64(this.latestMs).finish());
    const count = EXPIRIES_MIN + 2 * this.writes;
    this.writes = 0;
    if (this.historyStartMs <= 0) return;
    const due: StoreKey[] = [];
    for (const [expiry] of this.bytes.range({ from: EXPIRY, to: EXPIRY + int64Key(this.historyStartMs) })) {
      due.push(expiry);
      if (due.length === count) break;
    }
    for (const expiry of due) {
      const prefix = DATA + delimited(expiry.slice(9));
      const own = prefix + expiry.slice(1, 9);
      for (const [location, stored] of [...this.bytes.range({ from: prefix, to: own + "\0" })]) {
        if (location !== own || stored[0] === 0) this.bytes.delete(location);
      }
      this.bytes.delete(expiry);
    }
  }
}

/** A versioned store has no cache, because every version counts. */
export class VersionedRecords implements OpenStore {
  readonly api: VersionedStore<unknown, unknown> = {
    kind: "versioned",
    get: (key, asOfMs) => this.withValidTo(this.idOf(key), asOfMs),
    all: () => this.all(),
    put: (key, value, timestampMs) => {
      if (!Number.isSafeInteger(timestampMs) || timestampMs < 0)
        throw new RangeError(`${timestampMs} is not a timestamp`);
      const { scope } = this.context;
      if (timestampMs !== scope.timestampMs) scope.acceptTime(timestampMs);
      const update = { id: this.idOf(key), value, timestampMs, recordMs: timestampMs, headers: NO_HEADERS };
      return this.put(update) !== "expired";
    },
    delete: (key, timestampMs) => {
      const existing = this.api.get(key, timestampMs);
      return this.api.put(key, null, timestampMs) ? existing : null;
    },
  };
  private readonly keys: Codec;
  private readonly values: Codec;
  private readonly layout: VersionedLayout;
  private readonly listeners: ((timestampMs: number) => void)[] = [];

  constructor(
    private readonly context: StoreContext,
    formats: Formats,
    historyRetentionMs: number,
  ) {
    this.keys = context.scope.codec(formats.key);
    this.values = context.scope.codec(formats.value);
    this.layout = new VersionedLayout(context.bytes, historyRetentionMs);
  }

  /** A lookup of an earlier time may miss its version. */
  get historyStartMs(): number {
    return this.layout.historyStartMs;
  }

  /** Adds a listener that runs before a version is stored, and therefore before older versions expire. */
  beforeVersion(listener: (timestampMs: number) => void): void {
    this.listeners.push(listener);
  }

  idOf(key: unknown): StoreKey {
    return this.keys.storeKey(key);
  }

  get(id: StoreKey, asOfMs = Infinity): { value: unknown; timestampMs: number } | null {
    const version = this.layout.get(id, asOfMs);
    return version?.data ? { value: this.values.decode(version.data), timestampMs: version.timestampMs } : null;
  }

  put({ id, value, timestampMs }: Update): PutResult {
    const data = this.values.bytes(value);
    const { admit, log, scope } = this.context;
    const headersAt = (timeMs: number) => (timeMs > scope.horizonMs ? [aheadOf(scope)] : NO_HEADERS);
    admit?.(id, data, timestampMs, NO_HEADERS);
    for (const listener of this.listeners) listener(timestampMs);
    if (scope.usesWatermarks) this.layout.advanceTo(Math.min(timestampMs, scope.horizonMs));
    const result = this.layout.put(id, data, timestampMs, timestampMs > scope.horizonMs);
    // Compaction keeps the last record of a key, so unlike in Java that record is always the latest version.
    if (result !== "expired") log(id, data, timestampMs, headersAt(timestampMs));
    if (result === "superseded") {
      const latest = this.layout.get(id, Infinity)!;
      log(id, latest.data, latest.timestampMs, headersAt(latest.timestampMs));
    }
    return result;
  }

  flushCache(): boolean {
    return false;
  }

  shrinkCache(): void {}

  checkpoint(): void {
    this.layout.checkpoint();
  }

  private withValidTo(id: StoreKey, asOfMs: number | undefined): VersionedValue<unknown> | null {
    const version = this.get(id, asOfMs);
    return version && { validToMs: this.layout.nextTime(id, version.timestampMs), ...version };
  }

  private *all(): Iterable<KeyValueEntry<unknown, unknown>> {
    for (const [key, { data, timestampMs }] of this.layout.latest()) {
      if (data) yield { key: this.keys.decodeKey(key), value: this.values.decode(data), timestampMs };
    }
  }
}
