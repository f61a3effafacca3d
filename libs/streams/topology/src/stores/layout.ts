// How the records of a changelog are arranged in a ByteStore. An id is the key of a changelog record.
import { readInt64, writeInt64 } from "../bytes/binary";
import { encodeUtf8, isShortAscii, recordKeyOf, toStoreKey } from "../bytes/text";
import type { ByteStore, ChangelogEntry, Header, InputRecord, StoreKey } from "../ports";

export type StoredEntry = readonly [id: StoreKey, stored: Uint8Array];

/**
 * The horizon is the time up to which windows may close and entries may expire. It is the watermark of the current step, or
 * else the highest trusted timestamp. A write after the horizon is "ahead of time": it is stored, but does not advance the time
 * of the store to its own.
 */
export interface Horizon {
  readonly horizonMs: number;
  readonly usesWatermarks: boolean;
}

export interface Layout {
  /** The time by which entries expire, if they do. */
  readonly observedMs?: number;
  get(id: StoreKey): Uint8Array | undefined;
  write(id: StoreKey, stored: Uint8Array | undefined): void;
  /** Advances the time by which entries expire. Returns false if the entry's time is after the horizon. */
  observe(id: StoreKey, scope?: Horizon): boolean;
  isLive(id: StoreKey): boolean;
  /** Notes that the final results up to this close time were emitted. */
  close?(closeMs: number): void;
  /** Saves the observed time and the close time, and deletes expired entries. */
  checkpoint(): void;
}

/** Marks the changelog record of a write that was ahead of time, so that it makes nothing expire when it is restored either. */
export const AHEAD: Header = { name: "moldau.ahead", value: null };

const CLOSED = "moldau.closed";

function timeHeader(name: string, timeMs: number): Header {
  const value = new Uint8Array(8);
  writeInt64(value, 0, timeMs);
  return { name, value };
}

/** Marks the repeated changelog record of a window whose final result was emitted. It has the close time. */
export function closedAt(closeMs: number): Header {
  return timeHeader(CLOSED, closeMs);
}

/** Returns `AHEAD` with the watermark, by which a restored store expires its entries although all of its records may be ahead. */
export function aheadOf({ horizonMs, usesWatermarks }: Horizon): Header {
  return usesWatermarks ? timeHeader(AHEAD.name, horizonMs) : AHEAD;
}

/** The horizon at the time of a write that was ahead of it. */
export function horizonIn(headers: readonly Header[]): Horizon | undefined {
  const last = headers.at(-1);
  if (last?.name !== AHEAD.name) return undefined;
  return { horizonMs: last.value?.length === 8 ? readInt64(last.value, 0) : -1, usesWatermarks: true };
}

/** Encodes a stored value: the record's timestamp, followed by its value. */
export function stamp(timestampMs: number, value: Uint8Array | string | null): Uint8Array | undefined {
  if (value === null) return undefined;
  if (typeof value === "string" && !isShortAscii(value)) value = encodeUtf8(value);
  const stored = new Uint8Array(8 + value.length);
  writeInt64(stored, 0, timestampMs);
  if (typeof value !== "string") stored.set(value, 8);
  else for (let i = 0; i < value.length; i++) stored[8 + i] = value.charCodeAt(i);
  return stored;
}

export function timestampOf(stored: Uint8Array): number {
  return readInt64(stored, 0);
}

export function valueOf(stored: Uint8Array): Uint8Array {
  // V8 keeps up to 64 bytes inside the array object. A view would move them out, which costs more than a copy.
  return stored.length <= 64 ? stored.slice(8) : stored.subarray(8);
}

/** Entries are stored under their ids, and never expire. */
export class PlainLayout implements Layout {
  constructor(readonly bytes: ByteStore) {}

  get(id: StoreKey): Uint8Array | undefined {
    return this.bytes.get(id);
  }

  write(id: StoreKey, stored: Uint8Array | undefined): void {
    if (stored) this.bytes.put(id, stored);
    else this.bytes.delete(id);
  }

  observe(): boolean {
    return true;
  }

  isLive(): boolean {
    return true;
  }

  checkpoint(): void {}
}

export function restoreInto(layout: Layout, records: readonly InputRecord[]): void {
  for (const { key, value, timestampMs, headers } of records) {
    if (key === null) continue;
    const id = toStoreKey(key);
    layout.observe(id, horizonIn(headers));
    layout.write(id, stamp(timestampMs, value));
    const [first] = headers;
    if (first?.name === CLOSED && first.value?.length === 8) layout.close?.(readInt64(first.value, 0));
  }
  layout.checkpoint();
}

export function* dumpOf(entries: Iterable<StoredEntry>, headers: readonly Header[] = []): Iterable<ChangelogEntry> {
  for (const [id, stored] of entries) {
    yield { key: recordKeyOf(id), value: valueOf(stored), timestampMs: timestampOf(stored), headers };
  }
}
