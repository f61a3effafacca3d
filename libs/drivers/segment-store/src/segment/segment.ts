import { assert } from "@moldau/base";
import { HEADER_BYTES, Layout, readInt64 } from "@moldau/record-batch";
import type { RollState } from "@moldau/segments";
import { UNDAMAGED } from "../damage/damaged-part";
import type { Irregularity } from "../damage/irregularity";
import { join } from "node:path";
import { allDone } from "../coalesced";
import type { OpenFile } from "../caches/descriptor-cache";
import type { Environment } from "../environment";
import { segmentFileName } from "../files/file-names";
import type { SegmentIndexes } from "../caches/index-cache";
import { fitsRelativeOffset, OffsetIndex } from "../files/offset-index";
import { SegmentTransactions } from "./segment-transactions";
import { isMissing } from "../storage-error";
import { TimeIndex, type TimestampOffset } from "../files/time-index";
import type { AbortedTransaction } from "../files/transaction-index";

/** A batch to append, or several consecutive ones that share an index entry. */
export interface AppendPart {
  bytes: Uint8Array;
  baseOffset: number;
  /** Inclusive. */
  lastOffset: number;
  /** Milliseconds since the epoch, -1 for none. */
  maxTimestamp: number;
  leaderEpoch: number;
  /** Set for a marker that aborts a transaction: the log's owner knows which transactions are open. */
  aborted?: AbortedTransaction;
}

/** What was found in the bytes from a block's start up to `to`. */
export interface ExaminedBlock {
  readonly to: number;
  /** The largest timestamp in the batches whose headers understate it. */
  readonly timestamp: number;
}

/** A segment as the store's users see it. */
export interface SegmentInfo {
  baseOffset: number;
  sizeBytes: number;
  maxTimestamp: number;
}

export interface SegmentFile {
  baseOffset: number;
  /** Exclusive. */
  endOffset: number;
  sizeBytes: number;
  modifiedMs: number;
}

/** The time, and a random part of segment.jitter.ms, so that a thousand logs do not begin new segments at the same time. */
export function createdNow(
  { clock, random }: Pick<Environment, "clock" | "random">,
  { segmentJitterMs }: { segmentJitterMs: number },
): { nowMs: number; jitterMs: number } {
  return { nowMs: clock.nowMs(), jitterMs: segmentJitterMs > 0 ? Math.floor(random.next() * segmentJitterMs) : 0 };
}

/**
 * One segment of a log, with its indexes while it is the active one. `sizeBytes` includes accepted batches that are not written yet;
 * readers get only `writtenBytes`.
 */
export class Segment {
  readonly directory: string;
  readonly baseOffset: number;
  #logPath: string | undefined;
  readonly createdMs: number;
  readonly jitterMs: number;

  sizeBytes = 0;
  writtenBytes = 0;
  /** Bytes that fdatasync has confirmed. */
  syncedBytes = 0;
  firstBatchTimestamp: number | undefined;
  /** Largest timestamp, and the last offset of the first batch with it; undefined if not read from the index yet. */
  largest: TimestampOffset | undefined;
  /** What searches by timestamp have learned, by the position of a block (`understated-timestamps.ts`). */
  examinedBlocks: Map<number, ExaminedBlock> | undefined;
  modifiedMs: number;
  /** The indexes of the active segment. The indexes of closed segments are in the index cache. */
  indexes: SegmentIndexes | undefined;
  /** Transactions whose abort markers are in this segment. */
  readonly transactions: SegmentTransactions;
  /** The number of index entries that are in the files already. */
  #indexWritten = { offset: 0, time: 0 };
  bytesSinceIndexEntry = 0;
  /** Whether the segment has no files yet. */
  isNew = false;
  /** See `SegmentList.createFiles`. */
  creation: Promise<void> | undefined;
  /** Whether the segment was removed from the log. Readers check this after opening the file. */
  removed = false;
  /** Set while its files, made by compaction, do not have their final names yet. */
  swapping: Promise<void> | undefined;
  /** The damaged parts, in order. Each change makes a new array. */
  damage = UNDAMAGED;
  /** The worst irregularity that a check has found harmless, so that reads cause no further checks for it. */
  tolerated: Exclude<Irregularity, "corrupt"> | undefined;

  constructor(directory: string, baseOffset: number, created: { nowMs: number; jitterMs: number }) {
    this.directory = directory;
    this.baseOffset = baseOffset;
    this.transactions = new SegmentTransactions(directory, baseOffset);
    this.createdMs = created.nowMs;
    this.modifiedMs = created.nowMs;
    this.jitterMs = created.jitterMs;
  }

  /** An empty segment that begins at `baseOffset`. Its files are created at the first write. */
  static fresh(directory: string, baseOffset: number, created: { nowMs: number; jitterMs: number }): Segment {
    const segment = new Segment(directory, baseOffset, created);
    segment.indexes = { offset: new OffsetIndex(baseOffset), time: new TimeIndex(baseOffset) };
    segment.largest = { timestamp: -1, offset: baseOffset };
    segment.isNew = true;
    return segment;
  }

  /** Computed on first use, to save memory: most partitions are idle. */
  get logPath(): string {
    return (this.#logPath ??= join(this.directory, segmentFileName(this.baseOffset, "log")));
  }

  /**
   * Opens its `.log` file for reading; release it afterwards. Undefined if the segment was removed from the log, since another segment may
   * have a file with that name now.
   */
  async openToRead(environment: Environment): Promise<OpenFile | undefined> {
    if (this.swapping) await this.swapping;
    try {
      const file = await environment.files.acquire(this.logPath);
      if (!this.removed) return file;
      environment.files.release(file);
      return undefined;
    } catch (error) {
      if (this.removed && isMissing(error)) return undefined;
      throw error;
    }
  }

  fits(offset: number): boolean {
    return fitsRelativeOffset(this.baseOffset, offset);
  }

  rollState(segmentIndexBytes: number): RollState {
    assert(this.indexes, "only the active segment rolls");
    return {
      sizeBytes: this.sizeBytes,
      firstBatchTimestamp: this.firstBatchTimestamp,
      createdMs: this.createdMs,
      jitterMs: this.jitterMs,
      offsetIndexFull: this.indexes.offset.isFull(segmentIndexBytes),
      timeIndexFull: this.indexes.time.isFull(segmentIndexBytes),
      transactionIndexFull: this.transactions.sizeBytes >= segmentIndexBytes,
    };
  }

  /** Adds a batch to the counters and indexes. Returns the file position for its bytes. Source: LogSegment.append. */
  accept(part: AppendPart, indexIntervalBytes: number): number {
    assert(this.indexes && this.largest, "only the active segment takes batches");
    const position = this.sizeBytes;
    if (position === 0) this.firstBatchTimestamp = part.maxTimestamp;
    if (part.maxTimestamp > this.largest.timestamp) {
      this.largest = { timestamp: part.maxTimestamp, offset: part.lastOffset };
    }
    if (this.bytesSinceIndexEntry > indexIntervalBytes) {
      this.indexes.offset.append(part.lastOffset, position);
      this.indexes.time.maybeAppend(this.largest.timestamp, this.largest.offset);
      this.bytesSinceIndexEntry = 0;
    }
    if (part.aborted) this.transactions.append(part.aborted);
    this.bytesSinceIndexEntry += part.bytes.length;
    this.sizeBytes += part.bytes.length;
    return position;
  }

  /** Adds the last entry of the time index, with the segment's largest timestamp. Source: onBecomeInactiveSegment. */
  sealTimeIndex(): void {
    if (this.indexes && this.largest) this.indexes.time.maybeAppend(this.largest.timestamp, this.largest.offset);
  }

  indexesOf(environment: Environment): SegmentIndexes | Promise<SegmentIndexes> {
    if (this.indexes) return this.indexes;
    if (this.swapping) return this.swapping.then(() => environment.indexes.get(this));
    return environment.indexes.get(this);
  }

  /** For closed segments, this is the last entry of the time index. */
  async largestTimestamp(environment: Environment): Promise<TimestampOffset> {
    if (this.largest) return this.largest;
    const { time } = await this.indexesOf(environment);
    this.largest = time.last();
    return this.largest;
  }

  /** Largest timestamp of the first batch (ms), -1 for none; undefined if the segment is empty. */
  async firstTimestamp(environment: Environment): Promise<number | undefined> {
    if (this.firstBatchTimestamp === undefined && this.writtenBytes >= HEADER_BYTES) {
      const file = await this.openToRead(environment);
      if (!file) return undefined;
      try {
        const head = new Uint8Array(HEADER_BYTES);
        await environment.disk.read(file.descriptor, head, 0);
        this.firstBatchTimestamp = readInt64(head, Layout.maxTimestamp);
      } finally {
        environment.files.release(file);
      }
    }
    return this.firstBatchTimestamp;
  }

  /** Writes the entries that the index files lack. */
  async writeIndexes(environment: Environment, options: { sync: boolean }): Promise<void> {
    if (!this.indexes) return;
    const { offset, time } = this.indexes;
    const to = { offset: offset.count, time: time.count };
    const from = this.#indexWritten;
    await allDone([
      this.#writeIndex(environment, "index", offset.bytes(from.offset).slice(), offset.sizeBytes, options.sync),
      this.#writeIndex(environment, "timeIndex", time.bytes(from.time).slice(), time.sizeBytes, options.sync),
    ]);
    this.#indexWritten = to;
  }

  /** Call this after a truncation or a rebuild: the next write replaces both files. */
  forgetWrittenIndexes(): void {
    this.#indexWritten = { offset: 0, time: 0 };
  }

  noteWrittenIndexes(): void {
    if (this.indexes) this.#indexWritten = { offset: this.indexes.offset.count, time: this.indexes.time.count };
  }

  /** Creates the `.log` file. The indexes get their files when the segment or the log is closed. */
  async createFiles(environment: Environment): Promise<void> {
    const file = await environment.files.acquire(this.logPath, { create: true });
    try {
      await environment.disk.truncate(file.descriptor, 0);
    } finally {
      environment.files.release(file);
    }
    this.isNew = false;
  }

  async #writeIndex(
    environment: Environment,
    kind: "index" | "timeIndex",
    added: Uint8Array,
    sizeBytes: number,
    sync: boolean,
  ): Promise<void> {
    const path = join(this.directory, segmentFileName(this.baseOffset, kind));
    const descriptor = await environment.disk.open(path, { create: true });
    try {
      if (added.length > 0) await environment.disk.write(descriptor, [added], sizeBytes - added.length);
      await environment.disk.truncate(descriptor, sizeBytes);
      if (sync) await environment.disk.sync(descriptor);
    } finally {
      await environment.disk.close(descriptor);
    }
  }
}
