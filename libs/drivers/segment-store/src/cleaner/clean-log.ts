import { checkCrc, CorruptBatchError, HEADER_BYTES, readBatchHeader, type BatchHeader } from "@moldau/record-batch";
import { groupSegments } from "@moldau/segments";
import type { Environment } from "../environment";
import type { LogConfig } from "../log/log-config";
import type { Segment } from "../segment/segment";
import type { SegmentFileKind } from "../files/file-names";
import { floorSegment } from "../segment/segment-list";
import { errnoOf } from "../storage-error";
import type { AbortedTransaction } from "../files/transaction-index";
import { BatchOpener, whenDone } from "./batch-opener";
import { collectKeys, filterBatch, type FilterContext, type ProducerLastRecord, type PurgeLimit } from "./batch-filter";
import { CleanedSegment } from "./cleaned-segment";
import { CleanedTransactions } from "./cleaned-transactions";
import { CleaningAborted } from "./cleaning-aborted";
import type { CleaningPace } from "./cleaning-pace";
import { KeyOffsets } from "./key-offsets";
import { NewestRecords } from "./newest-records";
import { corruptAt, readChunks } from "./read-chunks";

/** One compaction round of a log. */
export interface CleaningRound {
  /** Keys are collected from here on. */
  firstDirtyOffset: number;
  /** The end of the round (exclusive), which is the base offset of a segment. */
  endOffset: number;
  nowMs: number;
  /** log.cleaner.dedupe.buffer.size of one cleaner thread, and log.cleaner.io.buffer.load.factor. */
  memoryBytes: number;
  loadFactor: number;
  /** Half of log.cleaner.io.buffer.size of one cleaner thread. */
  chunkBytes: number;
  /** The producers that are active at the time of the call. */
  producers: () => Iterable<ProducerLastRecord>;
  pace: CleaningPace;
  /** Undefined for a log without other replicas. */
  purgeLimit?: PurgeLimit | undefined;
}

/** The result of a round. Sizes in bytes. */
export interface CleaningStats {
  /** All lower offsets are clean. It is below the requested end if there was not enough memory for all keys. */
  endOffset: number;
  segmentsBefore: number;
  segmentsAfter: number;
  bytesRead: number;
  bytesWritten: number;
  recordsRead: number;
  recordsWritten: number;
  keysRead: number;
  /** How full the table of keys was, from 0 to 1. */
  utilization: number;
}

/** What a round needs of its log. */
export interface CleanedLog {
  readonly path: string;
  readonly config: LogConfig;
  segments(): readonly Segment[];
  isAborted(): boolean;
  /** The tombstone or marker at this offset is left out of the next replacement. */
  onPurged: (offset: number) => void;
  abortedTransactions(range: { from: number; to: number }): Promise<readonly AbortedTransaction[]>;
  /** Replaces segments by a compacted one, whose `.cleaned` files are complete. */
  replace(cleaned: Segment, kinds: readonly SegmentFileKind[], sources: readonly Segment[]): Promise<void>;
}

/** Returns false to end the scan. */
type BatchVisitor = (bytes: Uint8Array, at: number, header: BatchHeader) => boolean | Promise<boolean>;

/**
 * Compacts a log: finds the newest offset of each key in its dirty part, and then rewrites all segments up to there without outdated
 * records. Throws CleaningAborted, or a StorageError CORRUPT_MESSAGE for a damaged batch. Source: Cleaner.doClean.
 */
export async function cleanLog(
  environment: Environment,
  log: CleanedLog,
  round: CleaningRound,
): Promise<CleaningStats> {
  const work = new Cleaning(environment, log, round);
  await work.collect();
  await work.rewrite();
  return work.stats;
}

class Cleaning {
  readonly stats: CleaningStats;
  readonly #environment: Environment;
  readonly #log: CleanedLog;
  readonly #round: CleaningRound;
  readonly #keys: KeyOffsets;
  readonly #newest: NewestRecords;
  readonly #opener: BatchOpener;

  constructor(environment: Environment, log: CleanedLog, round: CleaningRound) {
    this.#environment = environment;
    this.#log = log;
    this.#round = round;
    const { firstDirtyOffset: from, endOffset: to, memoryBytes, loadFactor } = round;
    this.#newest = new NewestRecords({ from, to });
    this.#keys = new KeyOffsets({ memoryBytes, loadFactor, keys: to - from }, (offset) => this.#newest.remove(offset));
    this.#opener = new BatchOpener(environment.batches, log.config, round.pace);
    this.stats = {
      endOffset: round.firstDirtyOffset,
      segmentsBefore: 0,
      segmentsAfter: 0,
      bytesRead: 0,
      bytesWritten: 0,
      recordsRead: 0,
      recordsWritten: 0,
      keysRead: 0,
      utilization: 0,
    };
  }

  /** Collects the keys of the dirty part, as many as fit. */
  async collect(): Promise<void> {
    const { firstDirtyOffset, endOffset } = this.#round;
    const keys = this.#keys;
    const context = { keys, newest: this.#newest, transactions: new CleanedTransactions(), opener: this.#opener };
    context.transactions.add(await this.#log.abortedTransactions({ from: firstDirtyOffset, to: endOffset }));
    const all = this.#log.segments();
    const dirty = all.slice(floorSegment(all, firstDirtyOffset)).filter(({ baseOffset }) => baseOffset < endOffset);
    for (const [i, segment] of dirty.entries()) {
      const from = (await segment.indexesOf(this.#environment)).offset.lookup(firstDirtyOffset).position;
      let fits = true;
      await this.#eachBatch(segment, from, (bytes, at, header) => {
        this.stats.keysRead += header.recordCount;
        return whenDone(collectKeys(bytes, at, header, firstDirtyOffset, context), (fit) => (fits = fit));
      });
      if (!fits) break;
      // The last offsets of a segment may not exist; they count as collected.
      keys.latestOffset = (dirty[i + 1]?.baseOffset ?? endOffset) - 1;
    }
    keys.flush();
    this.stats.utilization = keys.utilization;
    this.stats.endOffset = Math.max(firstDirtyOffset, keys.latestOffset + 1);
  }

  /** Rewrites the segments below `stats.endOffset`, in groups that become one segment each. */
  async rewrite(): Promise<void> {
    const sources = this.#log.segments().filter(({ baseOffset }) => baseOffset < this.stats.endOffset);
    const described = await Promise.all(
      sources.map(async (segment) => {
        const { offset, time } = await segment.indexesOf(this.#environment);
        const { baseOffset, sizeBytes } = segment;
        return { segment, baseOffset, sizeBytes, offsetIndexBytes: offset.sizeBytes, timeIndexBytes: time.sizeBytes };
      }),
    );
    const { segmentBytes, segmentIndexBytes } = this.#log.config;
    const limits = { segmentBytes, indexBytes: segmentIndexBytes, endOffset: this.#round.endOffset };
    const transactions = new CleanedTransactions();
    for (const group of groupSegments(described, limits)) {
      await this.#rewriteGroup(
        group.map(({ segment }) => segment),
        transactions,
      );
    }
  }

  async #rewriteGroup(sources: readonly Segment[], transactions: CleanedTransactions): Promise<void> {
    const { baseOffset } = sources[0]!;
    const { indexIntervalBytes, deleteRetentionMs } = this.#log.config;
    const made = { baseOffset, indexIntervalBytes };
    const cleaned = await CleanedSegment.create(this.#environment, this.#log.path, made);
    try {
      const context: FilterContext = {
        keys: this.#keys,
        newest: this.#newest,
        transactions,
        producers: new Map([...this.#round.producers()].map((one) => [one.producerId, one])),
        endOffset: this.#round.endOffset,
        nowMs: this.#round.nowMs,
        deleteRetentionMs,
        purgeLimit: this.#round.purgeLimit,
        onPurged: this.#log.onPurged,
        opener: this.#opener,
      };
      for (const source of sources) await this.#filterInto(cleaned, source, context);
      const { segment, kinds } = await cleaned.finish(this.#environment.clock.nowMs());
      segment.modifiedMs = sources.at(-1)!.modifiedMs;
      await this.#log.replace(segment, kinds, sources);
      this.stats.segmentsBefore += sources.length;
      this.stats.segmentsAfter += 1;
    } catch (error) {
      await cleaned.abandon(error);
      throw error;
    }
  }

  async #filterInto(cleaned: CleanedSegment, source: Segment, context: FilterContext): Promise<void> {
    const all = this.#log.segments();
    const to = all[all.indexOf(source) + 1]?.baseOffset ?? this.#round.endOffset;
    context.transactions.add(await this.#log.abortedTransactions({ from: source.baseOffset, to }));
    const filter: BatchVisitor = (bytes, at, header) =>
      whenDone(filterBatch(bytes, at, header, context), ({ kept, recordsKept, aborted }) => {
        this.stats.recordsRead += header.recordCount;
        this.stats.recordsWritten += recordsKept;
        if (aborted) cleaned.addAborted(aborted);
        if (kept === "asItIs") cleaned.add(header, bytes.subarray(at, at + header.sizeBytes));
        else if (kept !== "nothing") cleaned.add(readBatchHeader(kept, 0), kept);
        return true;
      });
    await this.#eachBatch(source, 0, filter, async () => {
      const written = await cleaned.write();
      this.stats.bytesWritten += written;
      await this.#round.pace.onBytes(written);
    });
  }

  /** Visits all batches after checking them. `afterChunk` is called before the memory of the visited batches is reused. */
  async #eachBatch(
    segment: Segment,
    from: number,
    visit: BatchVisitor,
    afterChunk?: () => Promise<void>,
  ): Promise<void> {
    const { pace, chunkBytes } = this.#round;
    const range = { from, to: segment.writtenBytes, chunkBytes };
    await readChunks(this.#environment, segment, range, async (chunk, filePosition) => {
      this.stats.bytesRead += chunk.length;
      await pace.onBytes(chunk.length);
      for (let at = 0; chunk.length - at >= HEADER_BYTES;) {
        if (this.#log.isAborted()) throw new CleaningAborted(this.#log.path);
        const header = readVerifiedHeader(segment, chunk, at, filePosition);
        let goOn: boolean;
        try {
          const visited = visit(chunk, at, header);
          goOn = typeof visited === "boolean" ? visited : await visited;
        } catch (error) {
          throw errnoOf(error) === undefined ? corruptAt(segment, filePosition + at, error) : error;
        }
        if (!goOn) return false;
        at += header.sizeBytes;
        const turn = pace.onBatch();
        if (turn) await turn;
      }
      await afterChunk?.();
      return true;
    });
  }
}

function readVerifiedHeader(segment: Segment, bytes: Uint8Array, at: number, filePosition: number): BatchHeader {
  try {
    const header = readBatchHeader(bytes, at);
    if (checkCrc(bytes, at, header)) return header;
    throw new CorruptBatchError(`the batch at offset ${header.baseOffset} fails its CRC`);
  } catch (error) {
    throw corruptAt(segment, filePosition + at, error);
  }
}
