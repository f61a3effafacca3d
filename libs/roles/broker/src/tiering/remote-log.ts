import { assert, KafkaError, type Uuid } from "@moldau/base";
import { findInBatch } from "@moldau/compression";
import { batchesOf, lastOffset, understatesTimestamp } from "@moldau/record-batch";
import { emptyRead, type PartitionLog, selectBatches, StorageError, type TimestampMatch } from "@moldau/segment-store";
import {
  abortedIn,
  bucketPartitionOf,
  type Chunk,
  type Extent,
  extentAt,
  hasGap,
  type Manifest,
  manifestKey,
  type RemoteSegment,
} from "@moldau/tiering";
import { sleep } from "@moldau/timers";
import type { LogRead, LogReadRequest } from "../partitions/log-read";
import type { TopicSettings } from "../partitions/topic-settings";
import type { ManifestWriter } from "./manifest-writer";
import { DamagedObject } from "./partition-objects";
import type { RemoteSegments } from "./remote-segments";
import type { SharedTiering } from "./shared";

/** After a failed download, its readers wait this long for the next attempt. */
const RETRY_MS = 500;
/** Reads of a damaged object fail without another download for this long. */
const DAMAGE_KEPT_MS = 5_000;
/** For this long, a failed read is reported as the partition's problem. */
const PROBLEM_KEPT_MS = 10 * 60_000;
/** Limits what clients can make a partition remember: running loads, and the positions of sequential readers. */
const OFFSETS_MAX = 256;
/** The offset of work that is not a read of records, such as a search by timestamp. */
const NO_OFFSET = -1;

interface Failure {
  readonly offset: number;
  readonly message: string;
  readonly isDamage: boolean;
  readonly atMs: number;
}

/** The part of a hosted partition that its remote log uses. */
interface LocalReplica {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly name: string;
  readonly topic: string;
  readonly log: Pick<PartitionLog, "logStartOffset">;
  readonly settings: TopicSettings;
  readonly remote: RemoteLog | undefined;
}

/** The part of `Repairs` that reads use. */
interface ReadRepairs {
  around<T>(read: () => Promise<T>): Promise<T>;
}

/**
 * Reads a tiered partition's records below its local log start offset from the bucket. The manifest lists the remote
 * segments, with its older entries in pages. A segment's index divides it into chunks, which are downloaded into the
 * broker's cache.
 */
export class RemoteLog {
  readonly #shared: SharedTiering;
  readonly #hosted: LocalReplica;
  readonly #writer: ManifestWriter;
  readonly #segments: RemoteSegments;
  readonly #repairs: ReadRepairs;
  readonly #loads = new Map<number, { load: Promise<void>; startMs: number }>();
  /** Where recent reads ended. A read that begins there is sequential, and triggers prefetching. */
  readonly #readEnds = new Set<number>();
  #failure: Failure | undefined;

  constructor(
    shared: SharedTiering,
    hosted: LocalReplica,
    parts: { writer: ManifestWriter; segments: RemoteSegments; repairs: ReadRepairs },
  ) {
    this.#shared = shared;
    this.#hosted = hosted;
    this.#writer = parts.writer;
    this.#segments = parts.segments;
    this.#repairs = parts.repairs;
  }

  /** Undefined until it has been read from the bucket. */
  get manifest(): Manifest | undefined {
    return this.#writer.manifest;
  }

  /** The log start offset of both tiers. It is 0, a safe lower bound, until the manifest has been read. */
  get logStartOffset(): number {
    const { manifest } = this;
    const local = this.#hosted.log.logStartOffset;
    if (!manifest) return 0;
    return manifest.endOffset < local && this.gap === undefined ? local : this.#writer.logStartOffset;
  }

  /** Describes the records that are in neither tier, if there are any. */
  get gap(): string | undefined {
    const { manifest } = this;
    const { log, settings } = this.#hosted;
    if (!manifest || !hasGap(manifest, log.logStartOffset, settings.tier)) return undefined;
    return (
      `${manifestKey(bucketPartitionOf(this.#hosted))} ends at offset ${manifest.endOffset}, but the local log begins at ${log.logStartOffset}; ` +
      `restart the broker with the current bucket, or delete the records before ${log.logStartOffset} if those in between are lost`
    );
  }

  /** Why a recent read failed, unless its records have been deleted since. `Repairs` reports damaged objects. */
  get problem(): string | undefined {
    const failure = this.#failureWithin(PROBLEM_KEPT_MS);
    if (!failure || failure.isDamage) return undefined;
    const isDeleted = failure.offset >= 0 && failure.offset < this.logStartOffset;
    return isDeleted ? undefined : failure.message;
  }

  /** @throws StorageError if the store fails */
  loadManifest(): Promise<Manifest> {
    return this.#reporting(NO_OFFSET, () => this.#writer.read());
  }

  /**
   * Returns batches only if they are in memory, and otherwise begins their download. So a slow store never delays the
   * other partitions of a fetch.
   * @throws StorageError OFFSET_OUT_OF_RANGE, or CORRUPT_MESSAGE for a missing or corrupt object
   */
  read(wanted: LogReadRequest, isCommitted: boolean): LogRead | { continuesAt: number } {
    const { fetchOffset } = wanted;
    const { manifest } = this;
    if (fetchOffset < this.logStartOffset) {
      throw this.#error(KafkaError.OFFSET_OUT_OF_RANGE, `offset ${fetchOffset} is below the log start offset`);
    }
    if (manifest && fetchOffset >= manifest.endOffset) this.#rejectGap();
    const found = manifest && this.#segments.cached(manifest, fetchOffset);
    if (!found && wanted.mayDownload === false) return { read: emptyRead(fetchOffset), skipped: [] };
    const loading = found ? undefined : this.#load(fetchOffset);
    if (manifest && this.#readEnds.has(fetchOffset)) {
      this.#segments.prefetch(manifest, { from: fetchOffset, to: this.#hosted.log.logStartOffset });
    }
    if (!found) return { read: emptyRead(fetchOffset), skipped: [], loading };
    const { bytes } = found.chunk;
    const range = selectBatches(bytes, bytes.length, wanted);
    if (range.kind === "none") return { read: emptyRead(fetchOffset), skipped: [] };
    // The topic was compacted before it was tiered.
    if (range.kind === "passed") return { continuesAt: found.endOffset };
    assert(range.kind === "batches", `${this.#hosted.name}: the verified chunk at offset ${fetchOffset} is malformed`);
    const { start, end, baseOffset, nextOffset } = range;
    this.#noteReadEnd(nextOffset);
    const batches = { chunks: [bytes.subarray(start, end)], sizeBytes: end - start, baseOffset, nextOffset };
    return {
      read: { ...emptyRead(fetchOffset), ...batches, release: found.chunk.borrow() },
      skipped: isCommitted ? abortedIn(found.index, { from: fetchOffset, to: nextOffset }) : [],
    };
  }

  /** How long the download for a read at this offset has been running; 0 if there is none. */
  downloadAgeMs(offset: number): number {
    const running = this.#loads.get(offset);
    return running === undefined ? 0 : this.#shared.context.clock.monotonicMs() - running.startMs;
  }

  /**
   * The first record with at least this timestamp in the remote segments that begin below `endOffset`.
   * @throws StorageError if the store fails
   */
  async offsetForTimestamp(timestamp: number, endOffset: number): Promise<TimestampMatch | undefined> {
    const found = await this.#reporting(NO_OFFSET, async () => {
      const manifest = await this.#writer.read();
      const { cache } = this.#shared;
      const startOffset = this.logStartOffset;
      const mayMatch = (extent: Extent) =>
        extent.maxTimestamp >= timestamp && extent.endOffset > startOffset && extent.baseOffset < endOffset;
      // The final `undefined` stands for the newest segments, which the manifest lists itself.
      for (const page of [...manifest.pages.filter(mayMatch), undefined]) {
        const segments = page ? await cache.load(this.#segments.page(page)) : manifest.segments;
        for (const segment of segments.filter(mayMatch)) {
          for (const chunk of (await cache.load(this.#segments.index(segment))).chunks.filter(mayMatch)) {
            const match = await this.#search(segment, chunk, timestamp);
            if (match) return match;
          }
        }
      }
      return undefined;
    });
    if (!found) this.#rejectGap();
    return found;
  }

  /**
   * The first record with at least this timestamp in the chunk that has the offset before `endOffset`, whatever timestamp its index
   * gives for that chunk. Undefined unless the record is below `endOffset`.
   * @throws StorageError if the store fails
   */
  matchBefore(timestamp: number, endOffset: number): Promise<TimestampMatch | undefined> {
    return this.#reporting(NO_OFFSET, async () => {
      const manifest = await this.#writer.read();
      const offset = endOffset - 1;
      if (offset < this.logStartOffset || offset >= manifest.endOffset) return undefined;
      const segment = await this.#segments.segmentAt(manifest, offset);
      const chunk = extentAt((await this.#shared.cache.load(this.#segments.index(segment))).chunks, offset);
      const match = chunk && (await this.#search(segment, chunk, timestamp));
      return match && match.offset < endOffset ? match : undefined;
    });
  }

  #rejectGap(): void {
    const { gap } = this;
    if (gap !== undefined) throw this.#error(KafkaError.CORRUPT_MESSAGE, gap);
  }

  async #search(segment: RemoteSegment, chunk: Chunk, timestamp: number): Promise<TimestampMatch | undefined> {
    const { maxRecordBytes, maxBatchInsideBytes: maxBytes } = this.#hosted.settings.log;
    const startOffset = this.logStartOffset;
    const batches = await this.#segments.copyChunk(segment, chunk);
    for (const { header, position } of batchesOf(batches)) {
      const mayMatch = header.maxTimestamp >= timestamp || understatesTimestamp(header);
      if (!mayMatch || lastOffset(header) < startOffset) continue;
      const bytes = batches.subarray(position, position + header.sizeBytes);
      const found = await findInBatch({ bytes, timestamp, startOffset, maxRecordBytes, maxBytes });
      if (found) return { leaderEpoch: header.partitionLeaderEpoch, ...found };
    }
    return undefined;
  }

  /** Resolves when the read should be tried again. */
  #load(offset: number): Promise<void> {
    const failure = this.#failureWithin(DAMAGE_KEPT_MS);
    if (failure?.isDamage && failure.offset === offset) throw this.#error(KafkaError.CORRUPT_MESSAGE, failure.message);
    const running = this.#loads.get(offset);
    if (running) return running.load;
    if (this.#loads.size >= OFFSETS_MAX) return sleep(RETRY_MS, { ref: false });
    const load = this.#reporting(offset, async () => {
      const manifest = await this.#writer.read();
      if (offset >= this.logStartOffset && offset < manifest.endOffset) await this.#segments.load(manifest, offset);
    })
      .catch((error: unknown) =>
        (error as StorageError).code === KafkaError.CORRUPT_MESSAGE ? undefined : sleep(RETRY_MS, { ref: false }),
      )
      .finally(() => this.#loads.delete(offset));
    this.#loads.set(offset, { load, startMs: this.#shared.context.clock.monotonicMs() });
    return load;
  }

  /** Reports a failure of `work`, and turns it into an error for the client. */
  async #reporting<T>(offset: number, work: () => Promise<T>): Promise<T> {
    const startBefore = this.manifest?.logStartOffset;
    try {
      const result = await this.#repairs.around(work);
      if (this.#failure?.offset === offset || !this.#failure?.isDamage) this.#failure = undefined;
      return result;
    } catch (error) {
      const { context, counters } = this.#shared;
      const { name, topic, remote } = this.#hosted;
      // Retention, or the next leader, may have deleted the object since this read began.
      const isOutdated =
        remote !== this || (startBefore !== undefined && this.manifest?.logStartOffset !== startBefore);
      if (isOutdated) throw this.#error(KafkaError.KAFKA_STORAGE_ERROR, "the partition changed during the read");
      const message = this.#shared.report(error, { doing: "read from remote storage", partition: name });
      const isDamage = error instanceof DamagedObject;
      counters.of(topic).fetchErrors.value++;
      this.#failure = { offset, message, isDamage, atMs: context.clock.monotonicMs() };
      throw this.#error(isDamage ? KafkaError.CORRUPT_MESSAGE : KafkaError.KAFKA_STORAGE_ERROR, message);
    }
  }

  #failureWithin(ms: number): Failure | undefined {
    const failure = this.#failure;
    return failure && this.#shared.context.clock.monotonicMs() - failure.atMs < ms ? failure : undefined;
  }

  #noteReadEnd(offset: number): void {
    this.#readEnds.add(offset);
    if (this.#readEnds.size > OFFSETS_MAX) this.#readEnds.delete(this.#readEnds.values().next().value!);
  }

  #error(code: StorageError["code"], message: string): StorageError {
    return new StorageError(code, this.#hosted.name, message);
  }
}
