import type { LogBatch } from "./log-page";
import { type Range, sizeOf } from "./range";

/** What the worker of a job queue adds to a share fetch. A job is a record. */
export interface WorkerTerms {
  /** Whether the worker accepts a suspect in this fetch: a job during which workers have crashed or frozen repeatedly. */
  readonly takesSuspect: boolean;
  readonly extraLockMs: number;
  /** If set, only these offsets are acquired: the member still runs them, but has lost their locks. Ascending. */
  readonly reclaim?: { readonly member: string; readonly offsets: readonly number[] } | undefined;
}

export interface AcquireRequest {
  /** The session, and the member that has opened it. */
  readonly holder: string;
  readonly member: string;
  readonly worker?: WorkerTerms | undefined;
  /** No earlier offset is acquired. A response lists its batches in ascending order, each once. */
  readonly fromOffset: number;
  /** The high watermark, or the last stable offset. */
  readonly readableOffset: number;
  readonly maxRecords: number;
  /** `maxRecords` is exact, instead of being rounded up to the end of a batch (KIP-1206). */
  readonly isRecordLimit: boolean;
  readonly maxBytes: number;
  /** The fetch has no records yet, so its first batch may exceed `maxBytes` (KIP-74). */
  readonly atLeastOne: boolean;
  /** An acquired range ends at the first batch boundary after this many records. */
  readonly batchSize: number;
}

export interface AcquiredRange {
  firstOffset: number;
  lastOffset: number;
  deliveryCount: number;
  /** How often a worker was lost while it held these records. It is 0 unless the holder is a worker. */
  interruptions: number;
}

/** A batch to send, and the interval of it that contains all acquired records. */
export interface BatchPart<Batch extends LogBatch = LogBatch> {
  readonly batch: Batch;
  readonly firstOffset: number;
  lastOffset: number;
}

/** Collects the records that one share fetch acquires from one page, which is a stretch of the log that the broker has read. */
export class Acquisition<Batch extends LogBatch = LogBatch> {
  readonly ranges: AcquiredRange[] = [];
  readonly parts: BatchPart<Batch>[] = [];
  records = 0;
  bytes = 0;
  /** The fetch must take nothing more from this partition: it is full, or it has records that must be delivered apart. */
  isComplete = false;
  #suspectCount = 0;

  constructor(readonly request: AcquireRequest) {}

  /** The fetch has records that have failed repeatedly, and must get no others with them. */
  get hasSuspects(): boolean {
    return this.#suspectCount > 0;
  }

  /**
   * Whether records of the batch may be added. `suspectCount` is their delivery count if they have failed repeatedly, otherwise 0:
   * such records are delivered only with others of the same count.
   */
  admits(batch: Batch, suspectCount: number): boolean {
    const { maxBytes, atLeastOne } = this.request;
    if (suspectCount !== this.#suspectCount && (this.records > 0 || !atLeastOne)) return false;
    if (this.parts.at(-1)?.batch === batch) return true;
    return this.bytes + batch.sizeBytes <= maxBytes || (atLeastOne && this.parts.length === 0);
  }

  /** Adds acquired records, and returns whether they extend the previous acquired range. */
  add(batch: Batch, range: Range, suspectCount: number): boolean {
    this.#suspectCount = suspectCount;
    const { firstOffset, lastOffset, deliveryCount } = range;
    const interruptions = this.request.worker === undefined ? 0 : range.interruptions;
    const part = this.parts.at(-1);
    if (part?.batch === batch) part.lastOffset = lastOffset;
    else {
      this.parts.push({ batch, firstOffset, lastOffset });
      this.bytes += batch.sizeBytes;
    }
    this.records += sizeOf(range);
    if (this.records >= this.request.maxRecords) this.isComplete = true;

    const last = this.ranges.at(-1);
    const { batchSize, isRecordLimit } = this.request;
    const mayExceedBatchSize = isRecordLimit || part?.batch === batch;
    const hasRoom = last !== undefined && (mayExceedBatchSize || sizeOf(last) < batchSize);
    const continues =
      last !== undefined &&
      hasRoom &&
      last.lastOffset + 1 === firstOffset &&
      last.deliveryCount === deliveryCount &&
      last.interruptions === interruptions;
    if (continues) last.lastOffset = lastOffset;
    else this.ranges.push({ firstOffset, lastOffset, deliveryCount, interruptions });
    return continues;
  }
}
