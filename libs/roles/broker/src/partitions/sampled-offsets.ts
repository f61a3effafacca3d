import type { Clock } from "@moldau/base";
import type { SampledRecord, SampledRecords } from "@moldau/contracts";
import type { Tracing } from "@moldau/telemetry";

/** The limit for all partitions of a process together is about 15 MB, or almost three hours at ten sampled records a second. */
export const SAMPLED_MAX = 100_000;

interface Entry {
  readonly offset: number;
  readonly traceparent: string;
  /** When the record was appended, on the monotonic clock. */
  readonly appendedMs: number;
  readonly owner: SampledOffsets;
}

/** The entries of each process as a ring, in which a new entry displaces the oldest. */
const rings = new WeakMap<Tracing, { entries: Entry[]; next: number }>();

/**
 * The records of one replica that were sampled for tracing. A read finds their traces here, so it never has to look into its
 * batches.
 */
export class SampledOffsets {
  /** Ascending by offset. Those before `#first` have been displaced. */
  #entries: Entry[] = [];
  #first = 0;

  constructor(
    private readonly tracing: Tracing,
    private readonly clock: Pick<Clock, "monotonicMs">,
  ) {}

  /** The offsets of `records` count from `baseOffset`. Those at or above `endOffset` are not in the log, and are ignored. */
  add(records: readonly SampledRecord[], { baseOffset, endOffset }: { baseOffset: number; endOffset: number }): void {
    let ring = rings.get(this.tracing);
    if (ring === undefined) {
      ring = { entries: [], next: 0 };
      rings.set(this.tracing, ring);
    }
    const nowMs = this.clock.monotonicMs();
    for (const { offset: delta, traceparent, ageUs } of records) {
      const offset = baseOffset + delta;
      if (offset >= endOffset || offset <= (this.#entries.at(-1)?.offset ?? -1)) continue;
      const oldest = ring.entries[ring.next];
      if (oldest !== undefined) oldest.owner.#displace(oldest);
      const entry = { offset, traceparent, appendedMs: nowMs - ageUs / 1_000, owner: this };
      ring.entries[ring.next] = entry;
      this.#entries.push(entry);
      ring.next = (ring.next + 1) % SAMPLED_MAX;
    }
  }

  /** Returns undefined if no record from `fromOffset` up to `endOffset` (exclusive) is sampled. */
  between(fromOffset: number, endOffset: number): SampledRecords | undefined {
    const from = this.#indexOf(fromOffset);
    if ((this.#entries[from]?.offset ?? Infinity) >= endOffset) return undefined;
    const nowMs = this.clock.monotonicMs();
    const records = this.#entries.slice(from, this.#indexOf(endOffset)).map(({ offset, traceparent, appendedMs }) => {
      return { offset, traceparent, appendParent: "", ageUs: Math.round(1_000 * (nowMs - appendedMs)) };
    });
    return { records };
  }

  /** Forgets the offsets from `endOffset` on, because other records will get them. */
  truncate(endOffset: number): void {
    this.#entries = this.#entries.slice(this.#first, this.#indexOf(endOffset));
    this.#first = 0;
  }

  #displace(entry: Entry): void {
    if (this.#entries[this.#first] !== entry) return;
    this.#first++;
    // Displaced entries are removed once they make up half of the array.
    if (2 * this.#first >= this.#entries.length) this.truncate(Infinity);
  }

  /** The index of the first entry at or above the offset. */
  #indexOf(offset: number): number {
    let low = this.#first;
    let high = this.#entries.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#entries[middle]!.offset < offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
