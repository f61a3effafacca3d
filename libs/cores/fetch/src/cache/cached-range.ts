import type { AbortedTransaction, NewRecords, ReadResult, SampledRecord } from "@moldau/contracts";
import {
  type BatchHeader,
  batchesOf,
  checkCrc,
  CorruptBatchError,
  isControl,
  lastOffset,
  readBatchHeader,
} from "@moldau/record-batch";
import type { Block } from "./cache-memory";

/** The records of a read or an update. */
export type Received = Pick<NewRecords, "records" | "aborted" | "sampled">;

export interface ReceivedBatch {
  readonly header: BatchHeader;
  readonly chunk: Uint8Array;
  readonly position: number;
}

export interface AbortedSpan extends AbortedTransaction {
  /** The offset of its marker; Infinity if that is beyond the received batches. */
  readonly lastOffset: number;
}

/** Consecutive batches of a partition. They are all that the leader has from `fromOffset` up to `toOffset` (exclusive). */
export interface CachedRange {
  readonly fromOffset: number;
  readonly toOffset: number;
  readonly block: Block;
  /** The positions in the block. */
  readonly start: number;
  readonly end: number;
  /**
   * The aborted transactions in the range. Undefined if some outcomes are unknown, so that the range cannot serve
   * `read_committed`.
   */
  readonly aborted: readonly AbortedSpan[] | undefined;
  readonly sampled: readonly SampledRecord[];
  /** When the batches arrived, on the monotonic clock. */
  readonly receivedMs: number;
  /** Whether the CRCs are known to be correct. */
  isVerified: boolean;
  /** A consumer has received the bytes before this position in the block. */
  deliveredEnd: number;
}

/** Whole batches of a range. */
export interface Slice extends Pick<CachedRange, "fromOffset" | "toOffset" | "start" | "end"> {
  readonly range: CachedRange;
}

export interface SliceLimits {
  readonly fetchOffset: number;
  /** Exclusive. */
  readonly endOffset: number;
  readonly maxBytes: number;
  /** Takes the first batch even above `maxBytes` (KIP-74). */
  readonly atLeastOne: boolean;
}

/** The batches up to the first one that is malformed or out of order. */
export function batchesIn({ records }: Received): ReceivedBatch[] {
  const batches: ReceivedBatch[] = [];
  let nextOffset = 0;
  try {
    for (const chunk of records) {
      let end = 0;
      for (const { header, position } of batchesOf(chunk)) {
        if (header.baseOffset < nextOffset || header.lastOffsetDelta < 0) return batches;
        batches.push({ header, chunk, position });
        nextOffset = lastOffset(header) + 1;
        end = position + header.sizeBytes;
      }
      if (end < chunk.length) break;
    }
  } catch (error) {
    if (!(error instanceof CorruptBatchError)) throw error;
  }
  return batches;
}

/**
 * Adds to each aborted transaction the offset of its marker. A response that begins after the marker must not list the transaction,
 * because the consumer would then skip the producer's next one.
 */
export function abortedSpans({ aborted }: Received, batches: readonly ReceivedBatch[]): AbortedSpan[] {
  if (aborted.length === 0) return [];
  const markers = new Map<number, number[]>();
  for (const { header } of batches) {
    if (!isControl(header.attributes)) continue;
    const offsets = markers.get(header.producerId);
    if (offsets === undefined) markers.set(header.producerId, [header.baseOffset]);
    else offsets.push(header.baseOffset);
  }
  return aborted.map(({ producerId, firstOffset }) => {
    const offsets = markers.get(producerId) ?? [];
    const marker = offsets[firstIndexWhere(offsets, (offset) => offset >= firstOffset)];
    return { producerId, firstOffset, lastOffset: marker ?? Infinity };
  });
}

export function isIntact({ block, start, end }: CachedRange): boolean {
  const bytes = block.bytes.subarray(start, end);
  for (const { header, position } of batchesOf(bytes)) if (!checkCrc(bytes, position, header)) return false;
  return true;
}

/** The batches from the one that contains `fetchOffset`. The slice is empty if the first is beyond the limits. */
export function sliceOf(range: CachedRange, { fetchOffset, endOffset, maxBytes, atLeastOne }: SliceLimits): Slice {
  let { start } = range;
  if (fetchOffset === range.fromOffset && range.toOffset <= endOffset && range.end - start <= maxBytes)
    return { range, fromOffset: fetchOffset, toOffset: range.toOffset, start, end: range.end };
  let end = start;
  let toOffset = fetchOffset;
  while (end < range.end) {
    const header = readBatchHeader(range.block.bytes, end);
    const nextOffset = lastOffset(header) + 1;
    const fits = end + header.sizeBytes - start <= maxBytes || (atLeastOne && end === start);
    if (nextOffset <= fetchOffset) start += header.sizeBytes;
    else if (nextOffset > endOffset || !fits) break;
    else toOffset = nextOffset;
    end += header.sizeBytes;
  }
  return { range, fromOffset: fetchOffset, toOffset, start, end };
}

/** The aborted transactions with records in the slices, each once. */
export function abortedIn(slices: readonly Slice[]): AbortedTransaction[] {
  let found: Map<number, AbortedTransaction> | undefined;
  for (const { range, fromOffset, toOffset } of slices) {
    for (const { producerId, firstOffset, lastOffset } of range.aborted!)
      if (firstOffset < toOffset && lastOffset >= fromOffset)
        (found ??= new Map()).set(firstOffset, { producerId, firstOffset });
  }
  return found === undefined ? [] : [...found.values()];
}

/** The sampled records in the slices. The broker measured their ages when it sent them. */
export function sampledIn(slices: readonly Slice[], nowMs: number): ReadResult["sampled"] {
  let records: SampledRecord[] | undefined;
  for (const { range, fromOffset, toOffset } of slices) {
    for (const { offset, traceparent, appendParent, ageUs } of range.sampled) {
      if (offset < fromOffset || offset >= toOffset) continue;
      const heldUs = Math.round(1_000 * (nowMs - range.receivedMs));
      (records ??= []).push({ offset, traceparent, appendParent, ageUs: ageUs + heldUs });
    }
  }
  return records && { records };
}

/** A binary search; `holds` must be false for a prefix of the items, and true for the rest. */
export function firstIndexWhere<T>(items: readonly T[], holds: (item: T) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(items[middle]!)) high = middle;
    else low = middle + 1;
  }
  return low;
}
