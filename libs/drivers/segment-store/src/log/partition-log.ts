// The log of one partition.
//
//   open ⇄ exclusive   a truncation, a rebuild of the transaction indexes or the close waits for all earlier I/O, and then runs alone
//   any → ended        it is closed or deleted, or an I/O error has taken its directory offline; later calls fail
//
// A batch is accepted (`logEndOffset`), then written (`writtenOffset`), and then synced (`recoveryPoint`). These
// offsets are in descending order, and only an exclusive operation lowers them. The caller must not append until such
// an operation has ended.
//
// Readers get only written batches. After a crash, recovery trusts what lies below the recovery point and verifies the
// rest. A truncation removes the last segment first, so a crash during it leaves a shorter log without a gap.
//
// A log can have damage: ranges of offsets whose batches are corrupt or missing, until `repair` fills them from another
// replica. Its inventory is a file that lists its segments, so that the loss of one is noticed. The owner is the broker's
// replica of the partition.
import { assert, type Uuid } from "@moldau/base";
import type { WriteKind } from "@moldau/disk";
import type { CleaningRound, CleaningStats } from "../cleaner/clean-log";
import type { Dirtiness } from "@moldau/segments";
import { bothSettled } from "../coalesced";
import type { CleaningPace } from "../cleaner/cleaning-pace";
import type { OffsetRange } from "../damage/damaged-part";
import { damageOf, needsRepair } from "../damage/inventory-file";
import { rebuildTransactions, repairLog } from "../damage/log-repair";
import type { RepairSource } from "../damage/repair-segment";
import type { Environment, LogHome } from "../environment";
import { rejectEpochsAbove } from "../damage/impossible-epochs";
import type { EpochEndOffset, LeaderEpochs } from "../files/leader-epochs";
import type { ProducerSnapshotEntry } from "../files/producer-snapshot";
import type { AbortedTransaction } from "../files/transaction-index";
import type { ReadResult } from "../segment/read-result";
import type { AppendPart, SegmentFile, SegmentInfo } from "../segment/segment";
import { floorSegment } from "../segment/segment-list";
import { detachSegment } from "../segment/segment-removal";
import type { TimestampMatch } from "../segment/timestamp-search";
import { LogAppends, type NextBatch } from "./log-appends";
import { LogCompaction } from "./log-compaction";
import type { LogConfig } from "./log-config";
import type { CachedRead, ReadRequest, VisitedBatch } from "./log-reads";
import { deleteExpired } from "./log-retention";
import { restartLog, truncateLog } from "./log-truncation";
import { openLog, type LoadedLog, type OpenLog } from "./open-log";
import { setAsideLastSegment } from "./set-aside";
import type { SetAsideFile } from "./set-aside-file";

export class PartitionLog {
  readonly topic: string;
  readonly partition: number;
  /**
   * Called when a segment was closed: the owner writes a producer snapshot, unless it did so before, when `wouldRoll`
   * returned true. Retention waits for the returned promise, since later segments do not record which transactions were
   * open at the segment's end.
   */
  onRoll: ((baseOffset: number) => void | Promise<void>) | undefined;
  /** Called when compaction or a repair has replaced segments, before the first read of the new ones. */
  onReplacement: (() => void) | undefined;
  config: LogConfig;
  /** Where the recovery at this start found that unsynced batches are missing, although committed ones follow them. */
  readonly firstLostWrite: number | undefined;

  readonly #log: OpenLog;
  readonly #appends: LogAppends;
  #topicId: Uuid | undefined;
  /** The number of exclusive operations (truncation, closing) that are in progress or waiting. */
  #exclusive = 0;
  #lastExclusive: Promise<void> = Promise.resolve();
  /** Settles when all producer snapshots in progress are written. */
  #snapshotsWritten: Promise<void> = Promise.resolve();

  constructor(environment: Environment, home: LogHome, loaded: LoadedLog) {
    this.topic = loaded.topic;
    this.partition = loaded.partition;
    this.config = loaded.config;
    this.firstLostWrite = loaded.firstLostWrite;
    this.#topicId = loaded.topicId;
    const owner = { config: () => this.config, isBlocked: () => this.#exclusive > 0 };
    this.#log = openLog(environment, home, loaded, owner);
    this.#log.segments.onReplacement = () => this.onReplacement?.();
    this.#appends = new LogAppends(this.#log, this);
    if (loaded.cleanOffset !== undefined) this.cleanOffset = loaded.cleanOffset;
  }

  get topicId(): Uuid | undefined {
    return this.#topicId;
  }

  /** The partition's directory. */
  get path(): string {
    return this.#log.path;
  }

  /** The log directory (log.dirs) that it is in. */
  get directory(): string {
    return this.#log.home.path;
  }

  /** The first offset that may be read. */
  get logStartOffset(): number {
    return this.#log.bounds.logStartOffset;
  }

  /** The offset of the next batch. Includes batches that are accepted and not written yet. */
  get logEndOffset(): number {
    return this.#log.bounds.logEndOffset;
  }

  /** The operating system has all batches below this offset. Readers get only those. */
  get writtenOffset(): number {
    return this.#log.writer.writtenOffset;
  }

  /** All lower offsets are synced to the disk. */
  get recoveryPoint(): number {
    return this.#log.flusher.recoveryPoint;
  }

  /** Set by the owner. Retention never deletes beyond it, and the checkpoint stores it. */
  get highWatermark(): number {
    return this.#log.bounds.highWatermark;
  }

  set highWatermark(offset: number) {
    this.#log.bounds.highWatermark = offset;
  }

  /** The offsets between the log's start and end whose records are missing or corrupt, in order. `to` is exclusive. */
  get damagedRanges(): readonly OffsetRange[] {
    return damageOf(this.#log.segments.all, this.logStartOffset);
  }

  /** Base offset of the oldest segment; the log start offset may be above it. */
  get firstSegmentOffset(): number {
    return this.#log.segments.first.baseOffset;
  }

  /** From here up to the log start offset, the files still have every batch, as far as is known. No repair restores earlier ones. */
  get retainedOffset(): number {
    const { logStartOffset } = this;
    const damage = damageOf(this.#log.segments.all).findLast(({ from }) => from < logStartOffset);
    return Math.min(damage?.to ?? this.firstSegmentOffset, logStartOffset);
  }

  /** Base offset of the segment that `offset` belongs to. */
  segmentOffsetOf(offset: number): number {
    const { all } = this.#log.segments;
    return all[floorSegment(all, offset)]!.baseOffset;
  }

  get sizeBytes(): number {
    return this.#log.segments.all.reduce((sum, segment) => sum + segment.sizeBytes, 0);
  }

  get queuedBytes(): number {
    return this.#log.writer.queuedBytes;
  }

  /** Whether too many bytes wait for the disk. If so, await `whenWritable` before the next append. */
  get isQueueFull(): boolean {
    return this.#log.writer.queuedBytes >= this.#log.environment.writeQueueBytes;
  }

  whenWritable(): Promise<void> {
    return this.#log.writer.whenBelow(this.#log.environment.writeQueueBytes);
  }

  get leaderEpochs(): Pick<LeaderEpochs, "entries" | "latest" | "earliest"> {
    return this.#log.epochs;
  }

  segments(): Promise<SegmentInfo[]> {
    return Promise.all(
      this.#log.segments.all.map(async (segment) => {
        const { timestamp } = await segment.largestTimestamp(this.#log.environment);
        return { baseOffset: segment.baseOffset, sizeBytes: segment.sizeBytes, maxTimestamp: timestamp };
      }),
    );
  }

  /** The segments, without what has to be read from their files. */
  files(): SegmentFile[] {
    return this.#log.segments.all.map(({ baseOffset, sizeBytes, modifiedMs }, i, all) => {
      return { baseOffset, endOffset: all[i + 1]?.baseOffset ?? this.logEndOffset, sizeBytes, modifiedMs };
    });
  }

  /**
   * Appends the parts in order. Returns undefined if the operating system has them already. Otherwise the promise resolves when it has
   * them, or, because of flush.messages, the disk. The bytes are not copied: they must not change until then. Rejects with a StorageError.
   */
  append(parts: readonly AppendPart[], nowMs = this.#log.environment.clock.nowMs()): Promise<void> | undefined {
    const { io, bounds, writer, flusher } = this.#log;
    const refused = io.refusal();
    if (refused) return Promise.reject(refused);
    if (this.#exclusive > 0) assert(false, `${this.#log.path}: append while the log is being truncated or closed`);
    for (const part of parts) this.#appends.accept(part, nowMs);
    writer.write();
    const endOffset = bounds.logEndOffset;
    assert(writer.writtenOffset <= endOffset, "records count as written that the log has not accepted");
    const { flushMessages } = this.config;
    if (flushMessages === Infinity) return writer.writtenOffset < endOffset ? writer.whenWritten(endOffset) : undefined;
    return writer.whenWritten(endOffset).then(() => {
      if (endOffset - flusher.recoveryPoint >= flushMessages) return this.flushUpTo(endOffset);
    });
  }

  /** Whether these bytes, appended next, would begin a new segment. */
  wouldRoll(batch: NextBatch, nowMs = this.#log.environment.clock.nowMs()): boolean {
    return this.#appends.rollReason(batch, nowMs) !== undefined;
  }

  /** Reads whole batches, from the one that contains `fetchOffset`. Throws OFFSET_OUT_OF_RANGE, CORRUPT_MESSAGE and KAFKA_STORAGE_ERROR. */
  read(request: ReadRequest): Promise<ReadResult> {
    return this.#log.reads.read(request);
  }

  /**
   * All batches in [from, to), if they are in the cache of the log's end and have at most `maxBytes`. `aborted` lists the aborted
   * transactions among them if `withAborted` is set. Undefined if only `read` can return them.
   */
  readCached(range: { from: number; to: number }, maxBytes: number, withAborted: boolean): CachedRead | undefined {
    return this.#log.reads.readCached(range, maxBytes, withAborted);
  }

  /**
   * The aborted transactions with records in [from, to), in the order of their ends: a `read_committed` consumer skips them. A promise only
   * if a segment from there on has any. Throws OFFSET_OUT_OF_RANGE and KAFKA_STORAGE_ERROR.
   */
  abortedTransactions(range: {
    from: number;
    to: number;
  }): readonly AbortedTransaction[] | Promise<readonly AbortedTransaction[]> {
    return this.#log.reads.abortedTransactions(range);
  }

  /** A reader waits at `fetchOffset`. If that is the end of the log, the next appends are kept in memory for it. */
  noteReaderAt(fetchOffset: number): void {
    this.#log.reads.noteReaderAt(fetchOffset);
  }

  /**
   * Visits every written batch that ends at or above `from` and begins below `to`, in order. A visitor that returns false ends it. Used to
   * rebuild the producers' state. If it has to skip damage, `hasIncompleteTransactions` becomes true.
   */
  forEachBatch(
    range: { from: number; to: number },
    visit: (batch: VisitedBatch) => void | boolean | Promise<void | boolean>,
  ): Promise<void> {
    return this.#log.reads.forEachBatch(range, visit);
  }

  /** The first record at or above the log start offset with at least this timestamp (ms); undefined if there is none. */
  offsetForTimestamp(timestamp: number): Promise<TimestampMatch | undefined> {
    return this.#log.reads.offsetForTimestamp(timestamp);
  }

  /** The first record with the largest timestamp in the log; undefined if no record has one. */
  maxTimestampOffset(): Promise<TimestampMatch | undefined> {
    return this.#log.reads.maxTimestampOffset();
  }

  /** Records the start of a leader epoch. A later flush writes it to its file. */
  assignEpoch(epoch: number, startOffset: number): void {
    this.#log.epochFile.assign(epoch, startOffset);
  }

  /** See LeaderEpochs.endOffsetFor. */
  endOffsetForEpoch(epoch: number): EpochEndOffset {
    return this.#log.epochs.endOffsetFor(epoch, this.#log.bounds.logEndOffset);
  }

  epochForOffset(offset: number): number | undefined {
    return this.#log.epochs.epochForOffset(offset);
  }

  /** Syncs everything that was appended before this call. */
  flush(): Promise<void> {
    return this.flushUpTo(this.#log.bounds.logEndOffset);
  }

  /** Resolves when everything below `offset` is on the disk. Concurrent callers share a flush. */
  flushUpTo(offset: number): Promise<void> {
    return this.#log.flusher.flushUpTo(offset);
  }

  /** Whether there is something to flush and flush.ms has passed. */
  isFlushDue(nowMs: number): boolean {
    return (
      this.config.flushMs !== Infinity &&
      this.#log.flusher.recoveryPoint < this.writtenOffset &&
      nowMs - this.#log.flusher.lastFlushMs >= this.config.flushMs
    );
  }

  /**
   * Removes everything at or above `offset`. The batch that contains it is removed as a whole, so the log may end below `offset` then.
   * Kafka keeps `offset` as the end, and the next fetch brings a batch that begins before it. If `offset` is at or above the end, only
   * epochs without batches are removed (KIP-101). Await it before the next append.
   */
  async truncateTo(offset: number): Promise<void> {
    await this.#runExclusively("Truncating", () => truncateLog(this.#log, offset));
  }

  /**
   * One step of a truncation to `offset` that first copies the removed batches to a synced file. It removes at most one segment,
   * so that a log of any size needs little free space. Undefined if no batch was removed.
   */
  async setAsideLastSegment(offset: number): Promise<SetAsideFile | undefined> {
    let file: SetAsideFile | undefined;
    await this.#runExclusively("Setting records aside", async () => {
      file = await setAsideLastSegment(this.#log, { topicId: this.#topicId!, partition: this.partition, offset });
    });
    return file;
  }

  /** Deletes all records and continues at `offset`: for a follower whose leader has deleted the next records. `producers` is their state there. */
  async truncateFullyAndStartAt(offset: number, producers?: readonly ProducerSnapshotEntry[]): Promise<void> {
    await this.#runExclusively("Truncating", () => restartLog(this.#log, offset, producers));
  }

  /** Implements DeleteRecords: records below `offset` cannot be read any more. The next retention step deletes their segments. */
  async advanceLogStartOffset(offset: number): Promise<void> {
    this.#log.io.throwIfRefused();
    if (this.config.tiered && offset > this.recoveryPoint) {
      // After a power failure, a log that ends below its start would be emptied, and lose the state of its producers.
      await this.flushUpTo(offset);
      if (offset > this.#log.bounds.logEndOffset || this.#exclusive > 0) return;
    }
    if (offset <= this.#log.bounds.logStartOffset) return;
    assert(
      offset <= this.#log.bounds.logEndOffset,
      `${this.#log.path}: log start offset ${offset} is beyond the end ${this.#log.bounds.logEndOffset}`,
    );
    this.#log.bounds.logStartOffset = offset;
    if (this.#log.epochs.truncateFromStart(offset)) await this.#log.epochFile.save();
    await this.#log.home.checkpoint();
  }

  /**
   * Deletes segments below the high watermark by age, size or log start offset. Returns how many. `limit` receives the log start
   * offset that would result, and may return a lower one.
   */
  retentionStep(nowMs: number, limit?: (offset: number) => number): Promise<number> {
    return deleteExpired(this.#log, this.#appends, nowMs, limit);
  }

  // --- damage ------------------------------------------------------------------------------------------------------

  /** Whether `repair` or `rebuildTransactions` has work to do. The log is not compacted until then. */
  get needsRepair(): boolean {
    return needsRepair(this.#log.segments.all, this.#log.inventory);
  }

  get hasInventory(): boolean {
    return this.#log.inventory.isStored;
  }

  /** The producers' state or the transaction indexes were built without some batches. */
  get hasIncompleteTransactions(): boolean {
    return this.#log.inventory.unindexed !== undefined;
  }

  /**
   * Verifies every batch of the segments from offset `from` on, and updates `damagedRanges`. Returns false if a truncation or the end
   * of the log interrupted it. `pace` must not delay the check while `isCheckAborted`.
   */
  async check({ from = 0, pace }: { from?: number; pace?: CleaningPace } = {}): Promise<boolean> {
    const { all } = this.#log.segments;
    for (const segment of all.slice(floorSegment(all, from))) {
      if (!(await this.#log.checks().check(segment, pace)) && !segment.removed) return false;
    }
    return !this.isCheckAborted;
  }

  /**
   * Forgets the epochs that no leader can have written; a batch with such an epoch becomes damage. Returns false and changes nothing
   * if consecutive batches share one, which corruption does not explain. Do not append meanwhile.
   */
  rejectEpochsAbove(leaderEpoch: number): Promise<boolean> {
    return this.#log.io.run("Checking the leader epochs", this.path, () => rejectEpochsAbove(this.#log, leaderEpoch));
  }

  get isCheckAborted(): boolean {
    return this.#log.checks().isAborted;
  }

  /** Fills the damaged ranges as far as the source can, while appends and reads continue. Throws as `clean` does. */
  repair(source: RepairSource): Promise<void> {
    return repairLog(this.#log, { appends: this.#appends, compaction: this.#compactor() }, source);
  }

  /** Ends `hasIncompleteTransactions` after a repair. Do not append meanwhile, and load the producers' state afterwards. */
  async rebuildTransactions(): Promise<void> {
    let isComplete = false;
    await this.#runExclusively("Rebuilding the transaction indexes", async () => {
      isComplete = await rebuildTransactions(this.#log);
    });
    if (!isComplete) await this.check();
  }

  // --- compaction --------------------------------------------------------------------------------------------------

  /** The end offset (exclusive) of the last compaction round; undefined if there was none. */
  get cleanOffset(): number | undefined {
    return this.#log.compaction?.cleanOffset;
  }

  set cleanOffset(offset: number | undefined) {
    this.#compactor().cleanOffset = offset;
  }

  /** Compaction has removed tombstones or transaction markers below this offset, in this log or in one from which it was copied. */
  get purgedOffset(): number {
    return this.#log.inventory.purgedOffset ?? 0;
  }

  /** Adopts the `purgedOffset` of the log that this log is about to copy. */
  async notePurged(offset: number): Promise<void> {
    if (offset <= this.purgedOffset) return;
    this.#log.inventory.purgedOffset = offset;
    await this.#log.inventory.save();
  }

  /**
   * How much of the log a compaction round would read and clean, and whether one is due. Corrects a checkpoint with an offset that the log
   * does not have. Throws KAFKA_STORAGE_ERROR.
   */
  dirtiness(lastStableOffset: number, nowMs: number): Promise<Dirtiness> {
    return this.#compactor().dirtiness(lastStableOffset, nowMs);
  }

  /**
   * Runs one compaction round, which ends where a segment begins; only one at a time. Truncating, closing or deleting the log aborts the
   * round and waits for its end. Throws CleaningAborted, a StorageError CORRUPT_MESSAGE for a damaged batch (segments before it may be
   * compacted already), or KAFKA_STORAGE_ERROR.
   */
  clean(round: CleaningRound): Promise<CleaningStats> {
    return this.#compactor().clean(round);
  }

  get isBeingCleaned(): boolean {
    return this.#log.compaction?.isRunning ?? false;
  }

  /** Grows each time that compaction replaces segments. */
  get replacements(): number {
    return this.#log.segments.replacements;
  }

  /** Whether another operation waits for the end of the compaction round. The round must then no longer be throttled. */
  get isCleaningAborted(): boolean {
    return this.#compactor().isAborted;
  }

  /** Aborts the compaction round in progress; resolves when there is none. Source: LogManager.abortAndPauseCleaning. */
  async abortCleaning(): Promise<void> {
    await this.#log.compaction?.abort();
  }

  #compactor(): LogCompaction {
    return (this.#log.compaction ??= new LogCompaction(this.#log));
  }

  /** Closes the active segment, so that retention, compaction and copies can include it. */
  roll(): void {
    this.#log.io.throwIfRefused();
    if (this.#log.segments.active.sizeBytes > 0) this.#appends.roll(this.#log.bounds.logEndOffset, "forced");
  }

  /** Writes a producer snapshot. The owner has the state, and rebuilds it. */
  writeProducerSnapshot(offset: number, entries: readonly ProducerSnapshotEntry[]): Promise<void> {
    this.#log.io.throwIfRefused();
    // The state is loaded again after the repair, from a snapshot that precedes the damage.
    if (this.hasIncompleteTransactions) return Promise.resolve();
    // Snapshots are written one after another, because two with the same offset use the same file.
    const written = this.#snapshotsWritten.then(() =>
      this.#log.io.run("Writing a producer snapshot", this.#log.path, () => this.#log.snapshots.write(offset, entries)),
    );
    this.#snapshotsWritten = bothSettled(this.#snapshotsWritten, written);
    return written;
  }

  /** The newest readable snapshot at or below `offset`. Deletes damaged ones. */
  latestProducerSnapshot(offset = Infinity): Promise<{ offset: number; entries: ProducerSnapshotEntry[] } | undefined> {
    this.#log.io.throwIfRefused();
    return this.#log.io.run("Reading a producer snapshot", this.#log.path, () => this.#log.snapshots.latest(offset));
  }

  /** Whether the disk has space for such a write. `append` does not check this: if no space is left, it waits. */
  hasSpaceFor(kind: WriteKind): boolean {
    return this.#log.home.reserve.hasSpaceFor(kind);
  }

  /** Flushes the log and writes the indexes. Only the store calls this method. Later calls fail. */
  async close(): Promise<void> {
    await this.#runExclusively("Closing", async () => {
      if (!this.#log.isUntouched) await this.#closeActive();
      await this.#log.flusher.run();
      await this.#log.inventory.save();
    });
    this.#log.io.end("is closed");
  }

  async #closeActive(): Promise<void> {
    const { active } = this.#log.segments;
    await this.#log.segments.syncTransactions(active);
    if (active.isNew) await this.#log.segments.createFiles(active);
    await active.transactions.writeOut(this.#log.environment, { sync: true });
    active.sealTimeIndex();
    await active.writeIndexes(this.#log.environment, { sync: true });
    this.#log.flusher.directoryDirty = true;
  }

  /** Ends the use of the log before the directory is renamed and deleted. Later calls fail; reads in progress finish. */
  async retire(): Promise<void> {
    this.#log.io.end("was deleted");
    await this.#idle();
    for (const segment of this.#log.segments.all) detachSegment(this.#log.environment, segment);
    this.#log.tail.clear();
  }

  /** Lets the store set the topic id of a directory that an old broker wrote without one. */
  adoptTopicId(topicId: Uuid): void {
    assert(this.#topicId === undefined, `${this.#log.path} has a topic id already`);
    this.#topicId = topicId;
  }

  // --- exclusive operations -----------------------------------------------------------------------------------------

  /** Runs `work` after the writes and exclusive operations before it. An I/O error takes the directory offline. */
  #runExclusively(doing: string, work: () => Promise<void>): Promise<void> {
    this.#log.io.throwIfRefused();
    this.#exclusive += 1;
    const done = this.#lastExclusive.then(async () => {
      try {
        await this.#idle();
        this.#log.io.throwIfRefused();
        assert(this.#log.writer.queuedBytes === 0, "an exclusive operation overlaps a write");
        await this.#log.io.run(doing, this.#log.path, work);
      } finally {
        this.#exclusive -= 1;
      }
    });
    this.#lastExclusive = done.catch(() => undefined);
    return done;
  }

  async #idle(): Promise<void> {
    await this.#log.compaction?.idle();
    await this.#log.checks().idle();
    await this.#log.writer.idle();
    await this.#log.segments.idle();
    await this.#log.flusher.idle();
    await this.#log.epochFile.idle();
    await this.#log.inventory.idle();
    // Renaming the directory during a snapshot's write would look like a disk error.
    await this.#snapshotsWritten;
  }
}
