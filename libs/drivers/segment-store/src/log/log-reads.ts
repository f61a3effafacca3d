import { KafkaError } from "@moldau/base";
import { type BatchHeader, checkCrc } from "@moldau/record-batch";
import { damageError, spanOf } from "../damage/damaged-part";
import { damageOf } from "../damage/inventory-file";
import { type Irregularity, irregularityOf } from "../damage/irregularity";
import type { LogChecks } from "../damage/log-checks";
import type { LogInventory } from "../damage/log-inventory";
import type { LeaderEpochs } from "../files/leader-epochs";
import type { Environment, LogHome } from "../environment";
import type { LogConfig } from "./log-config";
import type { LogIo } from "./log-io";
import { emptyRead, type ReadResult } from "../segment/read-result";
import { ReadPositions, readSegment, type SegmentRead, type SegmentSelection } from "../segment/read-segment";
import type { LogWriter } from "./log-writer";
import { scanSegment } from "../segment/scan";
import type { Segment } from "../segment/segment";
import { floorSegment, type SegmentList } from "../segment/segment-list";
import { errnoOf, isMissing, StorageError } from "../storage-error";
import type { TailOfLog, TailRead } from "../caches/tail-cache";
import type { AbortedTransaction } from "../files/transaction-index";
import { findMaxTimestamp, findTimestamp, type TimestampMatch } from "../segment/timestamp-search";

export interface ReadRequest {
  fetchOffset: number;
  maxBytes: number;
  /** Exclusive: high watermark, last stable offset or log end offset. Batches that reach it are not returned. */
  upToOffset: number;
  /** Return the first batch even above maxBytes (KIP-74). */
  atLeastOne: boolean;
  /** The reader can send ranges of files. It may get one instead of bytes (`ReadResult.inFile`) if the range is in the page cache. */
  acceptsFileRanges?: boolean;
  /** Checks the CRC of batches that are read from a file into memory. Otherwise that is left to the reader. */
  verify?: boolean;
}

export interface CachedRead {
  readonly batches: TailRead;
  readonly aborted: readonly AbortedTransaction[];
}

/** A batch that `forEachBatch` visits. */
export interface VisitedBatch {
  header: BatchHeader;
  /** The whole batch; valid only during the visit. */
  bytes: Uint8Array;
}

/** The offsets of a log. Shared by its parts; only appends, truncation and retention change them. */
export interface LogBounds {
  /** The first offset that may be read. */
  logStartOffset: number;
  /** The offset of the next batch. Includes batches that are accepted and not written yet. */
  logEndOffset: number;
  /** Retention never deletes beyond it, and the checkpoint stores it. */
  highWatermark: number;
}

/** A read is repeated if compaction or retention removed the segment meanwhile. */
const ATTEMPTS = 5;

const NO_TRANSACTIONS: readonly AbortedTransaction[] = [];

/**
 * Reads a log: its end from memory if it is cached, and everything else from the segments. Compaction and retention can
 * replace segments during a read, which is then repeated.
 *
 * Reads also detect damage. An irregularity, such as a gap or a corrupt header, makes the read wait for a check of the whole
 * segment. `inventory.unindexed` is the range for which damage has left the aborted transactions unknown.
 */
export class LogReads {
  readonly #environment: Environment;
  readonly #home: LogHome;
  readonly #io: LogIo;
  readonly #path: string;
  readonly #bounds: Readonly<LogBounds>;
  readonly #segments: SegmentList;
  readonly #writer: LogWriter;
  readonly #tail: TailOfLog;
  readonly #positions = new ReadPositions();
  readonly #config: () => LogConfig;
  readonly #epochs: LeaderEpochs;
  readonly #inventory: LogInventory;
  readonly #checks: () => LogChecks;

  constructor(options: {
    environment: Environment;
    home: LogHome;
    io: LogIo;
    path: string;
    bounds: Readonly<LogBounds>;
    segments: SegmentList;
    writer: LogWriter;
    tail: TailOfLog;
    config: () => LogConfig;
    epochs: LeaderEpochs;
    inventory: LogInventory;
    checks: () => LogChecks;
  }) {
    this.#environment = options.environment;
    this.#home = options.home;
    this.#io = options.io;
    this.#path = options.path;
    this.#bounds = options.bounds;
    this.#segments = options.segments;
    this.#writer = options.writer;
    this.#tail = options.tail;
    this.#config = options.config;
    this.#epochs = options.epochs;
    this.#inventory = options.inventory;
    this.#checks = options.checks;
  }

  /** The log was truncated: the remembered positions of readers are wrong. */
  forgetPositions(): void {
    this.#positions.clear();
  }

  /** Reads whole batches, from the one that contains `fetchOffset`. */
  async read(request: ReadRequest): Promise<ReadResult> {
    for (let attempt = 1; attempt <= ATTEMPTS; attempt++) {
      const found = await this.#readOnce(request);
      if (found !== "again") return found;
    }
    this.#checkReadable(request.fetchOffset);
    return emptyRead(request.fetchOffset);
  }

  /** Returns all batches in [from, to) if the cache of the log's end has them, and otherwise undefined. */
  readCached(range: { from: number; to: number }, maxBytes: number, withAborted: boolean): CachedRead | undefined {
    const { from, to } = range;
    if (this.#io.refusal() || from < this.#bounds.logStartOffset || to > this.#writer.writtenOffset) return undefined;
    const aborted = withAborted ? this.#abortedInActiveSegment(range) : NO_TRANSACTIONS;
    const batches = aborted && this.#tail.read(from, to, maxBytes, false);
    if (aborted === undefined || batches === undefined) return undefined;
    if (batches.nextOffset < to) return void batches.release();
    this.#tail.noteTailRead();
    return { batches, aborted };
  }

  /** Returns undefined if the range needs a transaction index that may not be in memory. */
  #abortedInActiveSegment(range: { from: number; to: number }): readonly AbortedTransaction[] | undefined {
    const { baseOffset, transactions } = this.#segments.active;
    if (range.from < Math.max(baseOffset, this.#inventory.unindexed?.to ?? 0)) return undefined;
    if (transactions.count === 0) return NO_TRANSACTIONS;
    const found: AbortedTransaction[] = [];
    transactions.held?.collect(range, found);
    return transactions.held && found;
  }

  /** Returns "again" if the segment was removed, replaced or found damaged during the read. */
  async #readOnce(request: ReadRequest): Promise<ReadResult | "again"> {
    this.#io.throwIfRefused();
    const { fetchOffset, maxBytes, atLeastOne, acceptsFileRanges } = request;
    this.#checkReadable(fetchOffset);
    const upToOffset = Math.min(request.upToOffset, this.#writer.writtenOffset);
    if (fetchOffset >= upToOffset || (maxBytes <= 0 && !atLeastOne)) {
      if (fetchOffset >= this.#writer.writtenOffset) this.#tail.noteTailRead();
      return emptyRead(fetchOffset);
    }
    const segments = this.#segments.all;
    const cached = this.#tail.read(fetchOffset, upToOffset, maxBytes, atLeastOne);
    if (cached?.sizeBytes === 0) return emptyRead(fetchOffset);
    if (cached) {
      if (cached.nextOffset >= this.#writer.writtenOffset) this.#tail.noteTailRead();
      return cached;
    }
    const selection = { fetchOffset, upToOffset, maxBytes, atLeastOne, acceptsFileRanges };
    for (let i = floorSegment(segments, fetchOffset); i < segments.length; i++) {
      const segment = segments[i]!;
      if (segment.baseOffset >= upToOffset) break;
      const { damage } = segment;
      const found = await this.#readSegment(segment, selection);
      if (found.kind === "removed") return "again";
      if (found.kind === "damaged") throw damageError(this.#path, found.part);
      const irregularity = this.#irregularityOf(found, request, segments[i + 1]);
      if (irregularity !== undefined && !this.#tolerates(segment, irregularity)) {
        if (found.kind === "batches") found.result.release();
        const { entries } = this.#epochs;
        const isChecked = await this.#checks().check(segment);
        if (segment.removed || segment.damage !== damage) return "again";
        // After a correction of the epochs, the reader must compare its log with this one again.
        if (!isChecked || this.#epochs.entries !== entries)
          throw new StorageError(KafkaError.NOT_LEADER_OR_FOLLOWER, this.#path, `${this.#path} is busy`);
        if (irregularity === "corrupt") throw damageError(segment.logPath, { from: fetchOffset, to: fetchOffset + 1 });
        // The check has found no damage, so the loop reads the same segment again.
        segment.tolerated = irregularity;
        i--;
        continue;
      }
      if (found.kind === "none") return emptyRead(fetchOffset);
      if (found.kind !== "batches") {
        selection.fetchOffset = segments[i + 1]?.baseOffset ?? fetchOffset;
        continue;
      }
      if (found.result.nextOffset >= this.#writer.writtenOffset) this.#tail.noteTailRead();
      return found.result;
    }
    return emptyRead(fetchOffset);
  }

  #irregularityOf(found: SegmentRead, request: ReadRequest, next: Segment | undefined): Irregularity | undefined {
    if (found.kind === "passed") return "gap";
    if (found.kind === "none") return request.atLeastOne ? "disorder" : undefined;
    if (found.kind !== "batches") return "corrupt";
    if (next !== undefined && found.result.nextOffset > next.baseOffset) return "disorder";
    return irregularityOf(found.result, request, this.#epochs);
  }

  /** Whether a read needs no check for this irregularity: an earlier check found it harmless, or compaction explains the gap. */
  #tolerates({ tolerated }: Segment, irregularity: Irregularity): boolean {
    return irregularity === "gap" ? tolerated !== undefined || this.#config().compact : irregularity === tolerated;
  }

  /**
   * Returns the aborted transactions with records in the range, as a promise only if a segment from there on has any.
   * Source: LocalLog.collectAbortedTransactions.
   */
  abortedTransactions(range: {
    from: number;
    to: number;
  }): readonly AbortedTransaction[] | Promise<readonly AbortedTransaction[]> {
    const { unindexed } = this.#inventory;
    if (unindexed !== undefined && range.from < unindexed.to) throw damageError(this.#path, unindexed);
    const segments = this.#segments.all;
    for (let i = floorSegment(segments, range.from); i < segments.length; i++) {
      if (segments[i]!.transactions.count > 0) return this.#collectAborted(segments.slice(i), range);
    }
    return NO_TRANSACTIONS;
  }

  async #collectAborted(
    segments: readonly Segment[],
    range: { from: number; to: number },
  ): Promise<readonly AbortedTransaction[]> {
    const found: AbortedTransaction[] = [];
    for (const segment of segments) {
      if (segment.transactions.count === 0) continue;
      // The index file of a compacted segment has its final name only after the swap.
      if (segment.swapping) await segment.swapping;
      try {
        const index = await segment.transactions.index(this.#environment);
        if (index.collect(range, found)) break;
      } catch (error) {
        if (errnoOf(error) === undefined) throw error;
        if (!segment.removed && !this.#io.isGone) {
          throw this.#home.fail("Reading", segment.transactions.path, error);
        }
        // Retention deleted the segment, so the range may not be readable any more.
        this.#io.throwIfRefused();
        this.#checkReadable(range.from);
      }
    }
    return found;
  }

  noteReaderAt(fetchOffset: number): void {
    if (fetchOffset >= this.#writer.writtenOffset) this.#tail.noteTailRead();
  }

  /** Visits the intact batches of a range, until the visitor returns false. Damage that it has to skip is recorded as `unindexed`. */
  async forEachBatch(
    range: { from: number; to: number },
    visit: (batch: VisitedBatch) => void | boolean | Promise<void | boolean>,
  ): Promise<void> {
    this.#io.throwIfRefused();
    const to = Math.min(range.to, this.#writer.writtenOffset);
    let segments = this.#segments.all;
    let stopped = false;
    let next = range.from;
    let attempts = 0;
    for (let i = floorSegment(segments, next); i < segments.length && !stopped; i++) {
      const segment = segments[i]!;
      if (segment.baseOffset >= to) break;
      const { damage } = segment;
      let isCorrupt = false;
      const end = await this.#io.run("Reading", segment.logPath, async () => {
        const from = (await segment.indexesOf(this.#environment)).offset.lookup(next).position;
        return scanSegment(this.#environment, segment, { from }, (batch) => {
          const { header, at } = batch;
          isCorrupt = !checkCrc(batch.bytes, at, header);
          if (isCorrupt) return false;
          if (header.baseOffset + header.lastOffsetDelta < next) return true;
          if (header.baseOffset >= to) {
            stopped = true;
            return false;
          }
          next = header.baseOffset + header.lastOffsetDelta + 1;
          const goOn = visit({ header, bytes: batch.bytes.subarray(at, at + header.sizeBytes) });
          const settle = (answer: void | boolean): boolean => {
            stopped = answer === false;
            return !stopped;
          };
          return goOn instanceof Promise ? goOn.then(settle) : settle(goOn);
        });
      });
      if (end !== "removed" && (isCorrupt || end.defect !== undefined)) await this.#checks().check(segment);
      if ((end !== "removed" && segment.damage === damage) || ++attempts > ATTEMPTS) continue;
      // The segment was deleted, replaced or found damaged: continue with the present segments.
      segments = this.#segments.all;
      i = floorSegment(segments, next) - 1;
    }
    const skipped = damageOf(this.#segments.all, range.from).filter(({ from }) => from < to);
    if (skipped.length === 0) return;
    this.#inventory.unindexed = spanOf(this.#inventory.unindexed, ...skipped);
    await this.#inventory.save();
  }

  offsetForTimestamp(timestamp: number): Promise<TimestampMatch | undefined> {
    this.#io.throwIfRefused();
    return this.#offsetForTimestamp(timestamp);
  }

  async #offsetForTimestamp(timestamp: number): Promise<TimestampMatch | undefined> {
    const match = await this.#search((segments) =>
      findTimestamp(this.#environment, segments, this.#config(), {
        timestamp,
        startOffset: this.#bounds.logStartOffset,
      }),
    );
    // The wanted record may be among the lost ones just before the match.
    const { logStartOffset, logEndOffset } = this.#bounds;
    const lost = damageOf(this.#segments.all, logStartOffset).find(({ to }) => to === (match?.offset ?? logEndOffset));
    if (lost) throw damageError(this.#path, lost);
    return match;
  }

  maxTimestampOffset(): Promise<TimestampMatch | undefined> {
    this.#io.throwIfRefused();
    return this.#search((segments) => findMaxTimestamp(this.#environment, segments, this.#config()));
  }

  /** Repeats the search if a segment was removed or replaced meanwhile. */
  async #search<T>(search: (segments: readonly Segment[]) => Promise<T>): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      const segments = this.#segments.all;
      const found = await this.#io.run("Reading", this.#path, () => search(segments));
      if (attempt === ATTEMPTS || !segments.some(({ removed }) => removed)) return found;
    }
  }

  async #readSegment(segment: Segment, selection: SegmentSelection): ReturnType<typeof readSegment> {
    try {
      const interval = this.#config().indexIntervalBytes;
      const read = await readSegment(this.#environment, segment, this.#positions, selection, interval);
      return read.kind === "corrupt" && segment.removed ? { kind: "removed" } : read;
    } catch (error) {
      if (segment.removed || (this.#io.isGone && isMissing(error))) return { kind: "removed" };
      if (errnoOf(error) === undefined) throw error;
      if (isMissing(error)) return { kind: "corrupt", position: 0 };
      throw this.#home.fail("Reading", segment.logPath, error);
    }
  }

  #checkReadable(fetchOffset: number): void {
    const { logStartOffset, logEndOffset } = this.#bounds;
    if (fetchOffset >= logStartOffset && fetchOffset <= logEndOffset) return;
    throw new StorageError(
      KafkaError.OFFSET_OUT_OF_RANGE,
      this.#path,
      `offset ${fetchOffset} is outside the range ${logStartOffset} to ${logEndOffset} of ${this.#path}`,
    );
  }
}
