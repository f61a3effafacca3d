import { assert } from "@moldau/base";
import { newReadResult, type NewRecords, type ReadResult, type SubscribedPartition } from "@moldau/contracts";

/** Older records are read from the broker, which bounds how outdated a gateway's copy can be. */
export const TAIL_AGE_MS = 500;
/** Covers the objects of an update, and its part of a pooled buffer. */
const UPDATE_OVERHEAD_BYTES = 1_024;

/** The records of one update. */
interface Received {
  readonly fromOffset: number;
  readonly receivedMs: number;
  readonly bytes: Uint8Array;
  readonly aborted: ReadResult["aborted"];
  readonly sampled: ReadResult["sampled"];
}

export interface TailReader {
  /** The tail has new records or offsets, or has ended. */
  onChange(tail: PartitionTail): void;
}

/**
 * A gateway's copy of the latest records of one partition, in one leader epoch and isolation level.
 *
 * It is live until its subscription removes it, and has then ended for good. Each update continues at the end of the
 * previous one, and only the oldest are dropped, so the copy has no gaps. A read is served only from the first offset
 * of an update, or at the end. Any other read goes to the broker, which is always correct, so dropping records or the
 * whole copy is safe at any time.
 */
export class PartitionTail {
  readonly readers = new Set<TailReader>();
  /** What consumers have received since the last report to the broker. */
  readonly served = { fetches: 0, sizeBytes: 0 };
  /** Whether a consumer has wanted it since the last sweep. */
  isWanted = true;
  hasEnded = false;
  #highWatermark: number;
  #lastStableOffset: number;
  #logStartOffset: number;
  #endOffset: number;
  readonly #received: Received[] = [];

  constructor(
    readonly subscribed: SubscribedPartition,
    first: ReadResult,
    /** Of all tails of the gateway. */
    private readonly memory: { bytes: number },
  ) {
    this.#endOffset = subscribed.fetchOffset;
    this.#highWatermark = first.highWatermark;
    this.#lastStableOffset = first.lastStableOffset;
    this.#logStartOffset = first.logStartOffset;
  }

  get endOffset(): number {
    return this.#endOffset;
  }

  /** Copies the records of an update, which continue the tail up to `endOffset`. */
  append(update: NewRecords, endOffset: number, nowMs: number): void {
    assert(!this.hasEnded, "a copy of a partition gets records after its end");
    this.noteOffsets(update);
    this.dropOlderThan(nowMs - TAIL_AGE_MS);
    if (endOffset > this.#endOffset) {
      const { records, aborted, sampled } = update;
      const bytes = copyOf(records);
      this.#received.push({ fromOffset: this.#endOffset, receivedMs: nowMs, bytes, aborted, sampled });
      this.memory.bytes += bytes.length + UPDATE_OVERHEAD_BYTES;
      this.#endOffset = endOffset;
    }
    for (const reader of this.readers) reader.onChange(this);
  }

  /** A consumer's own read may be newer than the last update, and its offsets must not go back. */
  noteOffsets({ highWatermark, lastStableOffset, logStartOffset }: NewRecords): void {
    this.#highWatermark = Math.max(this.#highWatermark, highWatermark);
    this.#lastStableOffset = Math.max(this.#lastStableOffset, lastStableOffset);
    this.#logStartOffset = Math.max(this.#logStartOffset, logStartOffset);
  }

  dropOlderThan(limitMs: number): void {
    while (this.#received.length > 0 && this.#received[0]!.receivedMs < limitMs)
      this.memory.bytes -= this.#received.shift()!.bytes.length + UPDATE_OVERHEAD_BYTES;
  }

  end(): void {
    this.hasEnded = true;
    this.dropOlderThan(Infinity);
    for (const reader of this.readers) reader.onChange(this);
  }

  /** All records from `fetchOffset` on. Undefined if only the broker can respond. */
  read(fetchOffset: number, nowMs: number): ReadResult | undefined {
    if (this.hasEnded || fetchOffset < this.#logStartOffset) return undefined;
    const result = newReadResult(this.subscribed);
    result.highWatermark = this.#highWatermark;
    result.lastStableOffset = this.#lastStableOffset;
    result.logStartOffset = this.#logStartOffset;
    if (fetchOffset === this.#endOffset) return result;
    const received = this.#received;
    let at = received.length - 1;
    while (at > 0 && received[at]!.fromOffset > fetchOffset) at--;
    if (at < 0 || received[at]!.fromOffset !== fetchOffset || nowMs - received[at]!.receivedMs > TAIL_AGE_MS)
      return undefined;
    for (; at < received.length; at++) {
      const { bytes, aborted, sampled, receivedMs } = received[at]!;
      result.records.push(bytes);
      if (sampled !== undefined) {
        // The broker measured the ages when it sent the update.
        const heldUs = Math.round(1_000 * (nowMs - receivedMs));
        const { records } = (result.sampled ??= { records: [] });
        for (const record of sampled.records) records.push({ ...record, ageUs: record.ageUs + heldUs });
      }
      // A transaction is listed in each update that it overlaps.
      for (const transaction of aborted)
        if (transaction.firstOffset >= received[at]!.fromOffset || result.records.length === 1)
          result.aborted.push(transaction);
    }
    return result;
  }
}

function copyOf(chunks: readonly Uint8Array[]): Uint8Array {
  if (chunks.length !== 1) return Buffer.concat(chunks);
  const copy = Buffer.allocUnsafe(chunks[0]!.length);
  copy.set(chunks[0]!);
  return copy;
}
