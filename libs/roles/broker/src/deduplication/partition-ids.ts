import { KafkaError } from "@moldau/base";
import type { RecordError } from "@moldau/contracts";
import { duplicateJobMessage } from "@moldau/extensions";
import { type BatchHeader, isTransactional } from "@moldau/record-batch";
import { type IdOwner, RecentIds } from "@moldau/share-partition";
import type { BrokerCore } from "../broker-core";
import type { HostedPartition } from "../partitions/hosted-partition";
import { readLogPatiently } from "../partitions/read-log";
import { ReadWait } from "../partitions/read-wait";
import type { Rejection } from "../requests/batch-append";
import { listOffset } from "../requests/list-offsets";
import { readableOffset, readPage } from "../share/read-page";
import { idsOf, type RecordId } from "./batch-ids";

const PAGE_BYTES = 256 * 1024;
const COMMIT_WAIT_MS = 5_000;
/** The producer id of an owner that is not transactional, or whose transaction is known to have committed. */
const SETTLED = -1;
/** A rebuild reads the whole table, so a full one is not rebuilt for each batch. */
const FULL_REBUILD_MS = 1_000;

export const LEADER_CHANGED: Rejection = {
  error: KafkaError.NOT_LEADER_OR_FOLLOWER,
  message: "the partition's leader or its deduplication period has changed",
};
/** All clients retry this error, and know that nothing was written. */
export const NOT_READY: Rejection = {
  error: KafkaError.NOT_ENOUGH_REPLICAS,
  message: "job ids cannot be compared at the moment, because earlier records are not replicated or cannot be read",
};
const UNDECIDED: Rejection = {
  error: KafkaError.CONCURRENT_TRANSACTIONS,
  message: "an open transaction has a job with the same id",
};

/** The decision to reject a batch with job ids. */
export interface Verdict {
  readonly rejection: Rejection;
  /** The rejection names records below this offset, and is valid only once they are committed; 0 if it names no record. */
  readonly endOffset: number;
}

export interface IdMemory {
  /** How large the table of this partition may become. */
  bytesMaxFor(ids: PartitionIds): number;
  onResized(byBytes: number): void;
  fullRejection(records: readonly RecordId[]): Rejection;
}

/**
 * The table of the job ids that a partition has received within its deduplication period (`moldau.deduplication.ms`). A job
 * id is a record header, and the owner of an id is the first record that had it. The leader keeps the table in memory, for
 * one leader epoch. The log has no duplicates, so a new leader gets the same table by reading the records of the last
 * period.
 *
 * `prepare` does everything that has to wait. `judge` and `onWritten` then run in one step with the write, so that no other
 * batch comes between them.
 */
export class PartitionIds {
  readonly periodMs: number;
  readonly #leaderEpoch: number;
  readonly #ids = new RecentIds();
  /** The table has the ids of the records below this offset; undefined before the first read. */
  #endOffset: number | undefined;
  #rebuiltMs: number;
  #fullUntilMs = 0;
  #isClosed = false;

  constructor(
    private readonly core: BrokerCore,
    private readonly hosted: HostedPartition,
    private readonly memory: IdMemory,
  ) {
    this.periodMs = hosted.settings.deduplicationMs;
    this.#leaderEpoch = hosted.replica.leaderEpoch;
    this.#rebuiltMs = core.clock.monotonicMs();
  }

  get sizeBytes(): number {
    return this.#ids.sizeBytes;
  }

  get isCurrent(): boolean {
    const { replica, settings, isRemoved } = this.hosted;
    const leads = !isRemoved && replica.checkLeader(this.#leaderEpoch) === KafkaError.NONE;
    return leads && !this.#isClosed && settings.deduplicationMs === this.periodMs;
  }

  /**
   * Reads the records that the table lacks, and the outcomes of the transactions that own one of the ids. The caller holds back the
   * partition's later appends.
   * @throws StorageError
   */
  async prepare(records: readonly RecordId[]): Promise<Rejection | undefined> {
    const { assignedEndOffset } = this.hosted.replica;
    if (this.#endOffset !== assignedEndOffset) {
      const rejection =
        (await this.whenCommitted(assignedEndOffset)) ?? (await this.#readUpTo(assignedEndOffset, records));
      if (rejection !== undefined) return rejection;
    }
    return this.#learnOutcomes(records);
  }

  /** Returns undefined if the batch may be written. */
  judge(header: BatchHeader, records: readonly RecordId[], nowMs: number): Verdict | undefined {
    if (records.length === 0) return undefined;
    if (!this.isCurrent) return { rejection: LEADER_CHANGED, endOffset: 0 };
    // An idempotent producer repeats a batch that is in the log, and gets its first response again.
    if (this.hosted.replica.producers.check(header).kind === "duplicate") return undefined;
    const recordErrors: RecordError[] = [];
    const inBatch = new Set<string>();
    let endOffset = 0;
    for (const record of records) {
      const owner = this.#ids.get(record, nowMs);
      // An owner in another transaction may still be aborted, so the producer must retry. Within its own open transaction, the
      // record is a duplicate.
      const isSameProducer = owner?.producerId === header.producerId && isTransactional(header.attributes);
      if (owner !== undefined && owner.producerId >= 0 && !(isSameProducer && this.#isOpen(owner)))
        return { rejection: UNDECIDED, endOffset: 0 };
      if (owner !== undefined || inBatch.has(record.text))
        recordErrors.push({ batchIndex: record.index, message: duplicateJobMessage(owner?.offset) });
      if (owner === undefined) inBatch.add(record.text);
      else endOffset = Math.max(endOffset, owner.offset + 1);
    }
    if (recordErrors.length > 0) {
      const message = "the batch has duplicates of recent jobs; send its other records again";
      return { rejection: { error: KafkaError.DUPLICATE_RESOURCE, message, recordErrors }, endOffset };
    }
    return this.#makeRoom(records.length) ? undefined : { rejection: this.memory.fullRejection(records), endOffset: 0 };
  }

  /** `appendTimeMs` is set if the batch has LogAppendTime. */
  onWritten(
    header: BatchHeader,
    records: readonly RecordId[],
    { baseOffset, nowMs, appendTimeMs }: { baseOffset: number; nowMs: number; appendTimeMs?: number | undefined },
  ): void {
    const producerId = isTransactional(header.attributes) ? header.producerId : SETTLED;
    for (const record of records) {
      const timestampMs = appendTimeMs ?? record.timestampMs;
      const untilMs = Math.min(timestampMs, nowMs) + record.periodMs;
      if (untilMs > nowMs) this.#ids.set(record, { offset: baseOffset + record.offsetDelta, untilMs, producerId });
    }
    if (this.#endOffset === baseOffset) this.#endOffset += header.lastOffsetDelta + 1;
  }

  /** Resolves with undefined when the records below the offset can no longer be lost in a change of leader. */
  async whenCommitted(endOffset: number): Promise<Rejection | undefined> {
    const { core, hosted } = this;
    const deadlineMs = core.clock.monotonicMs() + COMMIT_WAIT_MS;
    while (this.isCurrent && readableOffset(hosted, false) < endOffset) {
      const maxWaitMs = deadlineMs - core.clock.monotonicMs();
      if (maxWaitMs <= 0) return NOT_READY;
      const wait = { partitions: [hosted], unreadable: [], missingBytes: 1, wantsHighWatermark: true, maxWaitMs };
      await new Promise<void>((done) => new ReadWait({ events: "committed", timers: core.timers, done, ...wait }));
    }
    return this.isCurrent ? undefined : LEADER_CHANGED;
  }

  /** Frees the memory of expired ids, at most once in a period. */
  sweep(): void {
    if (this.core.clock.monotonicMs() - this.#rebuiltMs >= this.periodMs) this.#rebuild(0);
  }

  close(): void {
    this.#isClosed = true;
    this.memory.onResized(-this.sizeBytes);
  }

  async #readUpTo(endOffset: number, waiting: readonly RecordId[]): Promise<Rejection | undefined> {
    const { core, hosted } = this;
    this.#endOffset ??= await this.#startOfPeriod(endOffset);
    if (this.#endOffset === undefined) return NOT_READY;
    while (this.#endOffset < endOffset) {
      const offset: number = (this.#endOffset = Math.max(this.#endOffset, hosted.logStartOffset));
      if (offset >= endOffset) break;
      const page = await readPage(hosted, { offset, maxBytes: PAGE_BYTES, readCommitted: false, withKeys: false });
      if (page === undefined) return NOT_READY;
      try {
        for (const batch of page.batches.filter(({ isDeliverable }) => isDeliverable)) {
          const { ids } = await idsOf(batch, this.periodMs);
          if (!this.isCurrent) return LEADER_CHANGED;
          const nowMs = core.clock.nowMs();
          const recent = ids.filter(({ timestampMs, periodMs }) => timestampMs + periodMs > nowMs);
          if (!this.#makeRoom(recent.length)) return this.memory.fullRejection(waiting);
          this.onWritten(batch.header, recent, { baseOffset: batch.baseOffset, nowMs });
        }
      } finally {
        page.release();
      }
      this.#endOffset = page.endOffset;
    }
    return undefined;
  }

  /** Returns the first offset within the deduplication period, or undefined if the leader cannot look it up yet. */
  async #startOfPeriod(endOffset: number): Promise<number | undefined> {
    const { topicId, partition } = this.hosted;
    const timestamp = Math.max(0, this.core.clock.nowMs() - this.periodMs);
    const wanted = { topicId, partition, currentLeaderEpoch: -1, timestamp };
    const { errorCode, offset } = await listOffset(this.core, { replicaId: -1, isolationLevel: 0 }, wanted);
    if (errorCode !== KafkaError.NONE) return undefined;
    return offset < 0 ? endOffset : offset;
  }

  /**
   * Looks up the outcomes of the ended transactions that have written these ids. An id of an aborted transaction is free
   * again.
   */
  async #learnOutcomes(records: readonly RecordId[]): Promise<Rejection | undefined> {
    const { core, hosted } = this;
    const nowMs = core.clock.nowMs();
    const ended = records.flatMap((record) => {
      const owner = this.#ids.get(record, nowMs);
      return owner !== undefined && owner.producerId >= 0 && !this.#isOpen(owner) ? { record, owner } : [];
    });
    if (ended.length === 0) return undefined;
    // The log has the outcome of a transaction when its marker is written.
    const rejection = await this.whenCommitted(hosted.replica.assignedEndOffset);
    if (rejection !== undefined) return rejection;
    let batch = { endOffset: 0, isAborted: false };
    for (const { record, owner } of ended.sort((a, b) => a.owner.offset - b.owner.offset)) {
      if (owner.offset >= Math.max(batch.endOffset, hosted.logStartOffset)) {
        const wanted = {
          fetchOffset: owner.offset,
          upToOffset: readableOffset(hosted, false),
          maxBytes: 1,
          atLeastOne: true,
        };
        const { read, skipped } = await readLogPatiently(hosted, wanted, true);
        read.release();
        if (read.sizeBytes === 0) return NOT_READY;
        const isAborted = skipped.some(
          ({ producerId, firstOffset, lastOffset }) =>
            producerId === owner.producerId && firstOffset <= owner.offset && owner.offset <= lastOffset,
        );
        batch = { endOffset: read.nextOffset, isAborted };
      }
      // A rebuild may have dropped the id meanwhile.
      if (this.#ids.get(record, nowMs) === undefined) continue;
      if (batch.isAborted) this.#ids.forget(record, owner.offset);
      else this.#ids.set(record, { ...owner, producerId: SETTLED });
    }
    return undefined;
  }

  #isOpen({ producerId, offset }: IdOwner): boolean {
    const open = this.hosted.replica.producers.openTransactions();
    return open.some((each) => each.producerId === producerId && each.firstOffset <= offset);
  }

  /** Returns whether the table can take this many ids, if necessary after dropping the expired ones and growing. */
  #makeRoom(count: number): boolean {
    if (this.#ids.hasRoomFor(count)) return true;
    const nowMs = this.core.clock.monotonicMs();
    if (nowMs < this.#fullUntilMs) return false;
    const bytesMax = this.memory.bytesMaxFor(this);
    this.#rebuild(count);
    if (this.sizeBytes > 0.99 * bytesMax) this.#fullUntilMs = nowMs + FULL_REBUILD_MS;
    return this.#ids.hasRoomFor(count);
  }

  #rebuild(room: number): void {
    const { sizeBytes } = this;
    this.#ids.rebuild({ nowMs: this.core.clock.nowMs(), room, bytesMax: this.memory.bytesMaxFor(this) });
    this.#rebuiltMs = this.core.clock.monotonicMs();
    this.memory.onResized(this.sizeBytes - sizeBytes);
  }
}
