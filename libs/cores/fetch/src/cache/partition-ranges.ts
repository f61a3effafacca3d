import { isTransactional, lastOffset, readBatchHeader } from "@moldau/record-batch";
import { type Block, type BlockOwner, type CacheMemory, type Retention, roomIn } from "./cache-memory";
import {
  type AbortedSpan,
  abortedSpans,
  batchesIn,
  type CachedRange,
  firstIndexWhere,
  isIntact,
  type Received,
  type ReceivedBatch,
  type Slice,
  type SliceLimits,
  sliceOf,
} from "./cached-range";

const NONE: readonly never[] = [];

/** How batches have reached the gateway. */
interface Arrival {
  /** The offset that was requested; undefined for an update. */
  readonly fetchOffset: number | undefined;
  /** Whether the batches were below the last stable offset, and their aborted transactions are listed. */
  readonly isStable: boolean;
  readonly retention: Retention;
  /** A consumer has received them already, and no other is known to need them. They take only free memory. */
  readonly isDelivered: boolean;
  readonly nowMs: number;
}

export interface Selection {
  readonly slices: readonly Slice[];
  readonly sizeBytes: number;
  /** Why there are no further slices: the readable records end, the response has no room for the next batch, or it is not cached. */
  readonly stop: "end" | "full" | "missing";
  readonly nextOffset: number;
}

interface SelectionLimits extends SliceLimits {
  readonly isCommitted: boolean;
}

/** The cached batches of one partition. Ranges do not overlap, there may be gaps between them, and any may be evicted at any time. */
export class PartitionRanges implements BlockOwner {
  /** Ascending by offset. */
  #ranges: CachedRange[] = [];

  constructor(private readonly memory: CacheMemory) {}

  get isEmpty(): boolean {
    return this.#ranges.length === 0;
  }

  has(offset: number): boolean {
    return (this.#ranges[this.#indexOf(offset)]?.fromOffset ?? Infinity) <= offset;
  }

  /**
   * Where a read from `offset` can end: after the first batch of the next range that a reader can use, or at Infinity. Compaction may
   * have left no batch before that one, and only a response that includes it shows this.
   */
  endOfGap(offset: number, isCommitted: boolean): number {
    for (let i = this.#indexOf(offset); i < this.#ranges.length; i++) {
      const { fromOffset, aborted, block, start } = this.#ranges[i]!;
      if (fromOffset > offset && (!isCommitted || aborted !== undefined))
        return lastOffset(readBatchHeader(block.bytes, start)) + 1;
    }
    return Infinity;
  }

  /** Copies the batches that are not cached yet. Returns false if the memory did not suffice. */
  add(received: Received, arrival: Arrival): boolean {
    const batches = batchesIn(received);
    if (batches.length === 0) return true;
    const aborted = arrival.isStable ? abortedSpans(received, batches) : undefined;
    let fromOffset = Math.min(arrival.fetchOffset ?? Infinity, batches[0]!.header.baseOffset);
    if (arrival.isStable) this.#dropWithoutOutcomes(fromOffset, endOf(batches.at(-1)!));
    for (let first = 0; first < batches.length;) {
      const batch = batches[first]!;
      const index = this.#indexOf(fromOffset);
      const freeUpTo = this.#ranges[index]?.fromOffset ?? Infinity;
      let next = first + 1;
      if (endOf(batch) <= freeUpTo) {
        const block = this.memory.reserve(this, arrival.retention, batch.header.sizeBytes, !arrival.isDelivered);
        if (block === undefined) return false;
        next = endOfRun(batches, first, { freeUpTo, roomBytes: roomIn(block) });
        const range = copyRange(block, batches.slice(first, next), { fromOffset, aborted, received, arrival });
        // The reservation may have evicted other ranges of this partition.
        this.#ranges.splice(this.#indexOf(fromOffset), 0, range);
      } else if (fromOffset < freeUpTo && freeUpTo <= batch.header.baseOffset) {
        // The leader has no batch between `fromOffset` and the cached range.
        this.#ranges[index] = { ...this.#ranges[index]!, fromOffset };
      }
      fromOffset = endOf(batches[next - 1]!);
      first = next;
    }
    return true;
  }

  /** The batches from `fetchOffset` on, as far as they are cached without a gap. */
  select(limits: SelectionLimits): Selection {
    const { fetchOffset, endOffset, maxBytes, atLeastOne, isCommitted } = limits;
    const slices: Slice[] = [];
    let sizeBytes = 0;
    let nextOffset = fetchOffset;
    for (let i = this.#indexOf(fetchOffset); nextOffset < endOffset; i++) {
      const range = this.#ranges[i];
      const isUsable =
        range !== undefined &&
        range.fromOffset <= nextOffset &&
        suitsIsolation(range, isCommitted) &&
        this.#verify(range);
      if (!isUsable) return { slices, sizeBytes, nextOffset, stop: "missing" };
      const slice = sliceOf(range, {
        fetchOffset: nextOffset,
        endOffset,
        maxBytes: maxBytes - sizeBytes,
        atLeastOne: atLeastOne && sizeBytes === 0,
      });
      if (slice.end > slice.start) slices.push(slice);
      sizeBytes += slice.end - slice.start;
      nextOffset = slice.toOffset;
      if (nextOffset < Math.min(range.toOffset, endOffset)) return { slices, sizeBytes, nextOffset, stop: "full" };
    }
    return { slices, sizeBytes, nextOffset, stop: "end" };
  }

  clear(): void {
    this.#drop(() => true);
  }

  onEvicted(block: Block): void {
    this.#ranges = this.#ranges.filter((range) => range.block !== block);
  }

  /**
   * A broker leaves the CRC to the reader, and checks its log when a reader repeats a fetch. Corrupt batches are therefore not served
   * from the cache, where the broker would not see the repetitions.
   */
  #verify(range: CachedRange): boolean {
    range.isVerified ||= isIntact(range);
    if (!range.isVerified) this.#drop((each) => each === range);
    return range.isVerified;
  }

  /** Drops the ranges between these offsets whose aborted transactions are unknown, so that a stable copy can replace them. */
  #dropWithoutOutcomes(fromOffset: number, toOffset: number): void {
    const isReplaced = (range: CachedRange) =>
      range.aborted === undefined && range.fromOffset < toOffset && range.toOffset > fromOffset;
    for (let i = this.#indexOf(fromOffset); (this.#ranges[i]?.fromOffset ?? Infinity) < toOffset; i++)
      if (isReplaced(this.#ranges[i]!)) return this.#drop(isReplaced);
  }

  #drop(isDropped: (range: CachedRange) => boolean): void {
    const unused = new Set(this.#ranges.map(({ block }) => block));
    this.#ranges = this.#ranges.filter((range) => !isDropped(range));
    for (const { block } of this.#ranges) unused.delete(block);
    for (const block of unused) this.memory.leave(this, block);
  }

  /** The index of the first range that ends above the offset. */
  #indexOf(offset: number): number {
    return firstIndexWhere(this.#ranges, ({ toOffset }) => toOffset > offset);
  }
}

/** A `read_committed` consumer can use a range only if the outcomes of its transactions are known. */
function suitsIsolation({ aborted }: CachedRange, isCommitted: boolean): boolean {
  return !isCommitted || aborted !== undefined;
}

function endOf({ header }: ReceivedBatch): number {
  return lastOffset(header) + 1;
}

/** The index after the last batch that can share a range with the one at `first`. */
function endOfRun(
  batches: readonly ReceivedBatch[],
  first: number,
  { freeUpTo, roomBytes }: { freeUpTo: number; roomBytes: number },
): number {
  let next = first;
  for (let sizeBytes = 0; next < batches.length; next++) {
    sizeBytes += batches[next]!.header.sizeBytes;
    if (sizeBytes > roomBytes || endOf(batches[next]!) > freeUpTo) break;
  }
  return next;
}

/** Copies consecutive batches to the end of a block, with one copy for each received chunk, and describes them as a range. */
function copyRange(
  block: Block,
  run: readonly ReceivedBatch[],
  parts: { fromOffset: number; aborted: AbortedSpan[] | undefined; received: Received; arrival: Arrival },
): CachedRange {
  const { fromOffset, received, arrival } = parts;
  const toOffset = endOf(run.at(-1)!);
  const start = block.filledBytes;
  let { position: from } = run[0]!;
  run.forEach(({ chunk, position, header }, i) => {
    if (run[i + 1]?.chunk === chunk) return;
    const bytes = chunk.subarray(from, position + header.sizeBytes);
    block.bytes.set(bytes, block.filledBytes);
    block.filledBytes += bytes.length;
    from = 0;
  });
  let aborted: CachedRange["aborted"] = NONE;
  if (parts.aborted === undefined) {
    if (run.some(({ header }) => isTransactional(header.attributes))) aborted = undefined;
  } else if (parts.aborted.length > 0) {
    aborted = parts.aborted.filter((each) => each.firstOffset < toOffset && each.lastOffset >= fromOffset);
  }
  return {
    fromOffset,
    toOffset,
    block,
    start,
    end: block.filledBytes,
    aborted,
    sampled: received.sampled?.records.filter(({ offset }) => offset >= fromOffset && offset < toOffset) ?? NONE,
    receivedMs: arrival.nowMs,
    // An update comes from the broker's memory, where the batches were validated.
    isVerified: arrival.fetchOffset === undefined,
    deliveredEnd: arrival.isDelivered ? block.filledBytes : start,
  };
}
