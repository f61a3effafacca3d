// The records of a left or outer join that wait for a partner. They are emitted alone when their window has closed.
// An id is the timestamp, the side and the key. A value is a list in the format of Java's ListSerializer, whose items are the side
// and a record's value. Source: KStreamKStreamJoin, ListValueStore.
import { ByteReader, ByteWriter, int64Key, int64OfKey } from "../bytes/binary";
import type { StoreKey } from "../ports";
import { NO_HEADERS } from "../stores/definition";
import type { InternalRecords } from "../stores/key-value-store";
import { valueOf } from "../stores/layout";
import type { JoinWindows } from "./windows";

/** The first byte of a stored list. It says that each item is preceded by its size. */
const VARIABLE_SIZE = 1;
/** The positions of the side and of the key in an id, which begins with a timestamp of eight bytes. */
const SIDE_AT = 8;
const KEY_AT = 9;

type Side = "left" | "right";

/** Sides that wait equally long are emitted together, in the order of time. */
const TOGETHER: readonly (readonly Side[])[] = [["right", "left"]];
const SEPARATELY: readonly (readonly Side[])[] = [["right"], ["left"]];

const sideOf = (isLeft: boolean): Side => (isLeft ? "left" : "right");
const isLeftId = (id: StoreKey): boolean => id[SIDE_AT] === "\x01";

function idOf(key: StoreKey, isLeft: boolean, timestampMs: number): StoreKey {
  return int64Key(timestampMs) + (isLeft ? "\x01" : "\0") + key;
}

function itemsOf(stored: Uint8Array): Uint8Array[] {
  const reader = new ByteReader(valueOf(stored));
  reader.int8();
  return Array.from({ length: reader.int32() }, () => reader.sized()!);
}

export interface Unmatched {
  readonly key: StoreKey;
  readonly isLeft: boolean;
  readonly timestampMs: number;
  readonly data: Uint8Array;
}

export class UnmatchedRecords {
  /**
   * Java does not search the store until the window of this timestamp has closed. It is that of the last record that a search has seen,
   * so results may come up to a window later than they could.
   */
  private nextMs = Infinity;
  /** No record of a side is older than that side's time. */
  private readonly firstMs: Record<Side, number>;

  constructor(
    private readonly store: InternalRecords,
    private readonly windows: JoinWindows,
    /** Whether a record is emitted as soon as its window closes. */
    private readonly isPunctual: boolean,
  ) {
    for (const [id] of store.layout.bytes.range({})) {
      this.nextMs = int64OfKey(id, 0);
      break;
    }
    this.firstMs = { left: this.nextMs, right: this.nextMs };
  }

  /** Records that have found a partner may still count until their windows close. */
  get isEmpty(): boolean {
    return this.firstMs.left === Infinity && this.firstMs.right === Infinity;
  }

  add({ key, isLeft, timestampMs, data }: Unmatched): void {
    const id = idOf(key, isLeft, timestampMs);
    const stored = this.store.layout.get(id);
    const earlier = stored ? itemsOf(stored) : [];
    const list = new ByteWriter().int8(VARIABLE_SIZE).int32(earlier.length + 1);
    for (const item of earlier) list.sized(item);
    list
      .int32(1 + data.length)
      .int8(Number(isLeft))
      .raw(data);
    this.store.putBytes(id, list.finish(), timestampMs, NO_HEADERS);
    this.nextMs = Math.min(this.nextMs, timestampMs);
    const side = sideOf(isLeft);
    this.firstMs[side] = Math.min(this.firstMs[side], timestampMs);
  }

  /** Forgets records that have found a partner. */
  remove(key: StoreKey, isLeft: boolean, timestampMs: number, recordMs: number): void {
    const id = idOf(key, isLeft, timestampMs);
    if (this.store.layout.get(id)) this.store.putBytes(id, null, recordMs, NO_HEADERS);
  }

  isDue(isLeft: boolean, streamTimeMs: number): boolean {
    if (!this.isPunctual) return this.isClosed(this.nextMs, isLeft, streamTimeMs);
    return (
      this.isClosed(this.firstMs.right, false, streamTimeMs) || this.isClosed(this.firstMs.left, true, streamTimeMs)
    );
  }

  emitClosed(streamTimeMs: number, emit: (record: Unmatched) => void): void {
    if (!this.isPunctual) return this.emitAsJava(streamTimeMs, emit);
    const { beforeMs, afterMs } = this.windows;
    for (const sides of beforeMs === afterMs ? TOGETHER : SEPARATELY) {
      const isLeft = sides[0] === "left";
      const fromMs = Math.min(...sides.map((side) => this.firstMs[side]));
      if (!this.isClosed(fromMs, isLeft, streamTimeMs)) continue;
      for (const side of sides) this.firstMs[side] = Infinity;
      for (const [id, stored] of this.store.layout.bytes.range({ from: int64Key(fromMs) })) {
        const timestampMs = int64OfKey(id, 0);
        if (!this.isClosed(timestampMs, isLeft, streamTimeMs)) {
          for (const side of sides) this.firstMs[side] = timestampMs;
          break;
        }
        if (sides.includes(sideOf(isLeftId(id)))) this.emitEntry(id, stored, streamTimeMs, emit);
      }
    }
  }

  private emitEntry(id: StoreKey, stored: Uint8Array, streamTimeMs: number, emit: (record: Unmatched) => void): void {
    const key = id.slice(KEY_AT);
    const isLeft = isLeftId(id);
    const timestampMs = int64OfKey(id, 0);
    for (const item of itemsOf(stored)) emit({ key, isLeft, timestampMs, data: item.slice(1) });
    this.store.putBytes(id, null, streamTimeMs, NO_HEADERS);
  }

  /** Emits the closed records in the order of time, and ends the search where Java ends it. */
  private emitAsJava(streamTimeMs: number, emit: (record: Unmatched) => void): void {
    let isLeftOpen = false;
    let isRightOpen = false;
    this.nextMs = Infinity;
    for (const [id, stored] of this.store.layout.bytes.range({})) {
      const timestampMs = int64OfKey(id, 0);
      // A record that is ahead of time must not put off the search for the others.
      if (timestampMs > streamTimeMs) {
        this.nextMs = Math.min(this.nextMs, timestampMs);
        return;
      }
      this.nextMs = timestampMs;
      if (isLeftOpen && isRightOpen) return;
      const isLeft = isLeftId(id);
      if (this.isClosed(timestampMs, isLeft, streamTimeMs)) {
        this.emitEntry(id, stored, streamTimeMs, emit);
        continue;
      }
      if (isLeft) isLeftOpen = true;
      else isRightOpen = true;
      if (isLeftOpen && isRightOpen && itemsOf(stored).length > 1) return;
    }
  }

  private isClosed(timestampMs: number, isLeft: boolean, streamTimeMs: number): boolean {
    const { afterMs, beforeMs, graceMs } = this.windows;
    return timestampMs + (isLeft ? afterMs : beforeMs) + graceMs < streamTimeMs;
  }
}
