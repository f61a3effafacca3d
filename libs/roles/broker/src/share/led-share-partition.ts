import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import { JOB_DELAY_HEADER } from "@moldau/extensions";
import { type ShareGroupConfig, shareGroupConfigOf } from "@moldau/config";
import type { SharePartitionId } from "@moldau/metadata";
import { StorageError } from "@moldau/segment-store";
import { type Acknowledgement, type Loss, type Rejection, SharePartition } from "@moldau/share-partition";
import type { HostedPartition } from "../partitions/hosted-partition";
import { electionRewindsOf } from "../replication/election-rewinds";
import { ReadWait } from "../partitions/read-wait";
import type { WheelTimer } from "../timer-wheel";
import { DeadLetterWriter } from "./dead-letter-writer";
import { DurableRecords, nowOf, rejectionOf, sleep } from "./durable-records";
import { initialOffset, settingsOf } from "./group-settings";
import { reportLostJobs } from "./lost-jobs-incident";
import { PageCache } from "./page-cache";
import { isCoordinatorUnavailable, type ReadOutcome } from "./persister";
import { readableOffset, readPage } from "./read-page";
import type { ShareHost } from "./share-host";
import type { FetchPart, RecordSource, WaitingFetch } from "./waiting-fetch";

const RETRY_MS = 100;
const LOG_WAIT_MS = 60_000;
/** A share-partition without requests and without work is unloaded after this time. */
const IDLE_MS = 5 * 60_000;
/** The idle time of a share-partition without a state. Clients choose the group ids, so such entries must not accumulate. */
const UNLOADED_IDLE_MS = 5_000;

const notLoaded: Rejection = {
  error: KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
  message: "This leader has not delivered records of the partition to the group.",
};
const isLoading: Rejection = {
  error: KafkaError.COORDINATOR_LOAD_IN_PROGRESS,
  message: "The leader is loading the group's state.",
};
const wasReset: Rejection = { error: KafkaError.NOT_LEADER_OR_FOLLOWER, message: "The group's offsets were reset." };

/**
 * A share-partition (the state of one partition for one share group) at its leader, for one leader epoch. `records` makes
 * the decisions about each record, and this class performs the I/O. It loads the state from the share coordinator, reads
 * pages of the log for the fetches in its queue, runs the one timer for locks and pauses, and starts the writes of state
 * changes and dead letters. Every event ends in `serve`.
 *
 * Records are delivered only under a lease, which each successful write renews, so that a deposed leader stops in time. A
 * holder is the share session that has acquired a record.
 */
export class LedSharePartition implements RecordSource {
  readonly key: SharePartitionId;
  /** See `RecordSource` for this field and the next. */
  servedFetch = -1;
  servedTimestampMs = -1;
  /** Set if the share coordinator has responded that the group has no start offset here. */
  isUninitialized = false;
  readonly #leaderEpoch: number;
  readonly #queue: FetchPart[] = [];
  readonly #pages: PageCache;
  #config: ShareGroupConfig;
  /** Undefined until the state is loaded, and while the start offset of a new share-partition is not needed. */
  #state: DurableRecords | undefined;
  #deadLetters: DeadLetterWriter | undefined;
  #loading: Promise<void> | undefined;
  #isReading = false;
  #awaitsLease = false;
  #deletedCount = 0;
  #logWait: ReadWait | undefined;
  #timer: { dueMs: number; timer: WheelTimer } | undefined;
  #usedMs: number;
  #closedBy: Rejection | undefined;

  constructor(
    private readonly host: ShareHost,
    groupId: string,
    readonly hosted: HostedPartition,
    private readonly onClosed: () => void,
  ) {
    this.key = { groupId, topicId: hosted.topicId, partition: hosted.partition };
    this.#leaderEpoch = hosted.replica.leaderEpoch;
    this.#pages = new PageCache(host.pageBudget);
    this.#config = this.#currentConfig();
    this.#usedMs = host.core.clock.monotonicMs();
  }

  get records(): SharePartition | undefined {
    return this.#state?.records;
  }
  get state(): DurableRecords | undefined {
    return this.#state;
  }
  get config(): ShareGroupConfig {
    return this.#config;
  }
  get closedBy(): Rejection | undefined {
    return this.#closedBy;
  }
  get deadLetterProblem(): string {
    return this.#deadLetters?.problem ?? "";
  }
  get labels(): [group: string, topic: string, partition: string] {
    return [this.key.groupId, this.hosted.topic, String(this.key.partition)];
  }
  get isBusy(): boolean {
    return this.#loading !== undefined || this.#isReading || this.#awaitsLease;
  }
  get isAtRest(): boolean {
    return !this.isBusy && (this.#state?.isDurable ?? true);
  }

  /** Whether this broker still leads the partition in the same epoch. If not, the share-partition is closed. */
  checkLeader(): boolean {
    const { replica } = this.hosted;
    if (replica.isLeader && replica.leaderEpoch === this.#leaderEpoch) return this.#closedBy === undefined;
    this.close({ error: replica.checkLeader(-1) || KafkaError.NOT_LEADER_OR_FOLLOWER, message: "" });
    return false;
  }

  // ---- requests ------------------------------------------------------------------------------------------------------

  enqueue(part: FetchPart): void {
    if (this.#closedBy !== undefined) return part.fetch.fail(part, this.#closedBy);
    this.#usedMs = this.host.core.clock.monotonicMs();
    this.#queue.push(part);
    if (this.#state === undefined) void this.load();
  }

  hasRecordsFor({ worker }: FetchPart): boolean {
    return (this.records?.nextOffset(0, worker) ?? Infinity) < readableOffset(this.hosted, this.#config.readCommitted);
  }

  /** The unfinished records that were deleted since the last call, which the member that continues after them reports. */
  takeDeletedCount(): number {
    const count = this.#deletedCount;
    this.#deletedCount = 0;
    return count;
  }

  dequeue(part: FetchPart): void {
    const index = this.#queue.indexOf(part);
    if (index >= 0) this.#queue.splice(index, 1);
  }

  /**
   * Applies the acknowledgements at once. Success is reported only when the whole state is durable, even if nothing has changed: a
   * repeated acknowledgement must not confirm what the first one has not written yet.
   */
  acknowledge(
    holder: string,
    batches: readonly Acknowledgement[],
  ): Rejection | Promise<Rejection | undefined> | undefined {
    const state = this.#state;
    if (state === undefined) return notLoaded;
    this.#followConfig();
    const rejection = state.records.acknowledge(holder, batches, nowOf(this.host), this.host.metrics.countAcknowledged);
    if (rejection !== undefined) return rejection;
    const durable = state.whenDurable();
    this.serve();
    return durable;
  }

  /** Ends a worker's reclaim of its records: releases all of them except `kept`, the offsets that the worker still has. */
  releaseForgotten(fetch: WaitingFetch, kept: ReadonlySet<number>): Rejection | undefined {
    if (this.#state === undefined) return this.#closedBy ?? isLoading;
    this.#state.records.releaseForgotten(fetch, kept, nowOf(this.host));
    this.serve();
    return undefined;
  }

  /** With order by key, acquired records are delivered only when the next leader would know their locks. */
  whenLocksAreStored(): Rejection | Promise<Rejection | undefined> | undefined {
    if (!this.#config.orderByKey) return undefined;
    return this.#state === undefined ? (this.#closedBy ?? wasReset) : this.#state.whenDurable();
  }

  /** Ends the fetches of sessions that have ended, and releases their records. */
  release(hasEnded: (holder: string) => boolean, loss: Loss): void {
    for (const { fetch } of this.#queue.filter(({ fetch }) => hasEnded(fetch.holder))) fetch.end();
    this.records?.release(hasEnded, loss, nowOf(this.host));
    this.serve();
  }

  // ---- loading -------------------------------------------------------------------------------------------------------

  /**
   * Reads the state from the share coordinator. If it is already loaded, this only finds out whether the group's offsets were reset
   * or deleted. Both need an empty group, so a check for each new session is enough. Nothing is delivered meanwhile.
   */
  load(): Promise<void> {
    this.#usedMs = this.host.core.clock.monotonicMs();
    return (this.#loading ??= this.#load().then(() => {
      this.#loading = undefined;
      // A fetch may have arrived just after a load that had no reason to choose a start offset.
      if (this.#state === undefined && this.#queue.length > 0) void this.load();
      this.#resume();
    }));
  }

  async #load(): Promise<void> {
    const { host } = this;
    const startedMs = host.core.clock.monotonicMs();
    for (; this.checkLeader(); await sleep(host, RETRY_MS)) {
      // A check needs only the state epoch, which a reset changes, so it requests a page beyond all ranges.
      const isCheck = this.#state !== undefined;
      const stored = await this.#readState(isCheck ? Number.MAX_SAFE_INTEGER : 0);
      if (this.#closedBy !== undefined) return;
      if (stored === undefined) continue;
      if (stored.stateEpoch === this.#state?.stateEpoch) return;
      this.#dropState(wasReset);
      if (isCheck) return this.#load();
      const isNew = stored.startOffset! < 0;
      // Describing a group must not choose its start offset.
      if (isNew && this.#queue.length === 0) return;
      this.#followConfig();
      const startOffset = isNew ? await initialOffset(host.core, this.hosted, this.#config) : stored.startOffset;
      if (startOffset === undefined || !this.checkLeader()) continue;
      const settings = settingsOf(this.#config);
      const records = new SharePartition({ startOffset, batches: stored.stateBatches! }, settings, nowOf(host));
      if (stored.hasMore === true && !(await this.#restoreRest(records, stored.stateEpoch!))) continue;
      if (isNew) records.requestWrite();
      this.#setState(records, stored.stateEpoch!);
      return host.metrics.loadTimeMs.of().observe(host.core.clock.monotonicMs() - startedMs);
    }
  }

  /** Returns undefined if the read has to be repeated, or has closed the share-partition. */
  async #readState(pageOffset: number): Promise<ReadOutcome | undefined> {
    const rewinds = electionRewindsOf(this.host.context.observer.image, this.hosted);
    const part = { partition: this.key.partition, leaderEpoch: this.#leaderEpoch, pageOffset, rewinds };
    const stored = await this.host.persister.reads.call(this.key, () => (this.#closedBy ? undefined : part));
    if (isCoordinatorUnavailable(stored.errorCode) || !this.checkLeader()) return undefined;
    this.isUninitialized =
      stored.errorCode === KafkaError.NONE
        ? (stored as ReadOutcome).startOffset! < 0
        : stored.errorCode === KafkaError.INVALID_REQUEST;
    if (stored.errorCode === KafkaError.NONE) return stored;
    this.close(rejectionOf(stored));
    return undefined;
  }

  /** Reads the further pages of a large state. Returns false if the load has to start again. */
  async #restoreRest(records: SharePartition, stateEpoch: number): Promise<boolean> {
    for (;;) {
      const page = await this.#readState(records.endOffset);
      if (page?.stateEpoch !== stateEpoch) return false;
      records.restore(page.stateBatches!, nowOf(this.host));
      if (page.hasMore !== true) return true;
    }
  }

  #setState(records: SharePartition, stateEpoch: number): void {
    const { host, key } = this;
    const { logEndOffset } = this.hosted.replica;
    if (records.endOffset > logEndOffset) {
      host.log.warn(
        { endOffset: records.endOffset, logEndOffset, ...key },
        "a share group is ahead of the log, and will skip the records in between; reset its offsets to get them",
      );
    }
    // An alert on the increase of a counter needs the counter before its first event.
    host.metrics.expiredRecords.cell(key.groupId, this.hosted.topic);
    this.#state = new DurableRecords(host, {
      key,
      leaderEpoch: this.#leaderEpoch,
      stateEpoch,
      records,
      onWritten: () => (this.#awaitsLease ? this.#resume() : this.serve()),
      onFenced: (rejection) => this.close(rejection),
    });
  }

  #dropState(rejection: Rejection): void {
    this.#state?.close(rejection);
    this.#state = undefined;
    this.#deadLetters = undefined;
  }

  #currentConfig(): ShareGroupConfig {
    const { observer, config } = this.host.context;
    return shareGroupConfigOf(observer.image, config, this.key.groupId);
  }

  #followConfig(): void {
    const config = this.#currentConfig();
    if (config === this.#config) return;
    this.#config = config;
    this.#pages.clear();
    this.#logWait?.end();
    this.records?.configure(settingsOf(config));
  }

  #followLogStart(records: SharePartition): void {
    const { logStartOffset, name } = this.hosted;
    const skipped = records.onLogStartOffset(logStartOffset);
    if (skipped === 0) return;
    this.#deletedCount += skipped;
    this.host.metrics.expiredRecords.cell(this.key.groupId, this.hosted.topic).value += skipped;
    void reportLostJobs(this.host.context, { groupId: this.key.groupId, topic: this.hosted.topic });
    this.host.log.warn(
      { groupId: this.key.groupId, partition: name, skipped, logStartOffset },
      "records were deleted before a share group finished them; check the topic's retention and the group's lag",
    );
  }

  // ---- serving -------------------------------------------------------------------------------------------------------

  /** Gives records to the fetches in the queue, first come, first served. Then starts what the changes require. */
  serve(): void {
    const state = this.#state;
    if (state === undefined || !this.checkLeader()) return;
    const { records } = state;
    this.#followConfig();
    this.#followLogStart(records);
    const queue = this.#queue;
    this.#awaitsLease = false;
    for (let i = 0; i < queue.length && this.#loading === undefined && !this.#isReading;) {
      const part = queue[i]!;
      if (this.#mayServe(records, part)) {
        this.#awaitsLease = !state.hasLease(part.fetch.arrivedMs);
        if (this.#awaitsLease) break;
        this.#fill(part, records);
        part.fetch.check();
      }
      if (queue[i] === part) i++;
    }
    this.#pages.trim(records.startOffset);
    state.writeChanges();
    this.#setTimer(records);
    if (records.counts.archiving > 0) (this.#deadLetters ??= new DeadLetterWriter(this.host, this, state)).start();
    this.#reportDropped(records.takeDropped());
  }

  #reportDropped(records: number): void {
    if (records === 0) return;
    const { groupId } = this.key;
    this.host.metrics.droppedRecords.cell(groupId).value += records;
    this.host.log.warn(
      { groupId, partition: this.hosted.name, records },
      "failed records are dropped, because the share group has no errors.deadletterqueue.topic.name",
    );
  }

  /** After a load, a read or a new lease, fetches that only waited for it may end. */
  #resume(): void {
    this.serve();
    for (const { fetch } of [...this.#queue]) fetch.check();
  }

  /** Whether a record can be acquired. If only new records are missing, waits for them. */
  #mayServe(records: SharePartition, { worker }: FetchPart): boolean {
    const offset = records.nextOffset(0, worker);
    if (offset === undefined) return false;
    if (offset < readableOffset(this.hosted, this.#config.readCommitted)) return true;
    this.hosted.log.noteReaderAt(offset);
    this.#awaitLog();
    return false;
  }

  /** Acquires records for one fetch, until it is full or has to wait for a read or for new records. */
  #fill(part: FetchPart, records: SharePartition): void {
    const { fetch } = part;
    const readable = readableOffset(this.hosted, this.#config.readCommitted);
    while (!fetch.isFull) {
      const fromOffset = part.fromOffset || records.firstOffset(readable, part.worker);
      const offset = records.nextOffset(fromOffset, part.worker);
      if (offset === undefined) return;
      if (offset >= readable) return this.#awaitLog();
      const page = this.#pages.at(offset);
      if (page === undefined) return void this.#read(offset, offset >= records.endOffset);
      if (!fetch.accepts(part)) return;
      const request = fetch.wanted(part, { fromOffset, readableOffset: readable });
      const acquisition = records.acquire(request, page, nowOf(this.host));
      const bytes = fetch.add(part, acquisition);
      this.hosted.cells.bytesOut.value += bytes;
      this.host.core.load.noteConsumed(this.hosted, bytes);
    }
  }

  async #read(offset: number, isNew: boolean): Promise<void> {
    const { hosted, host } = this;
    const config = this.#config;
    const { readCommitted, orderByKey: withKeys } = config;
    const onMalformedDelay = (at: number): void =>
      host.log.warn(
        { partition: hosted.name, offset: at },
        `a record is not delayed, because its header ${JOB_DELAY_HEADER} is not milliseconds in decimal digits`,
      );
    this.#isReading = true;
    try {
      const isRead = await this.#pages.load(isNew, (maxBytes) =>
        readPage(hosted, { offset, maxBytes, readCommitted, withKeys, onMalformedDelay }),
      );
      if (!isRead) await sleep(host, RETRY_MS);
    } catch (error) {
      await this.#onReadFailed(offset, error);
    }
    this.#isReading = false;
    if (config !== this.#config || !this.checkLeader()) this.#pages.clear();
    this.#resume();
  }

  async #onReadFailed(offset: number, error: unknown): Promise<void> {
    const { hosted, host } = this;
    const code: KafkaErrorCode = error instanceof StorageError ? error.code : KafkaError.UNKNOWN_SERVER_ERROR;
    // The log start has moved, or the replica is moving to another directory.
    if (code === KafkaError.OFFSET_OUT_OF_RANGE || hosted.isMoving) return sleep(host, 0);
    host.log.error({ err: error, offset, ...this.key }, "a share-partition cannot read its log");
    for (const part of [...this.#queue]) part.fetch.fail(part, { error: code, message: "" });
  }

  #awaitLog(): void {
    this.#logWait ??= new ReadWait({
      partitions: [this.hosted],
      unreadable: [],
      events: this.#config.readCommitted ? "stable" : "committed",
      missingBytes: 1,
      maxWaitMs: LOG_WAIT_MS,
      wantsHighWatermark: false,
      timers: this.host.core.timers,
      done: () => {
        this.#logWait = undefined;
        queueMicrotask(() => this.serve());
      },
    });
  }

  #setTimer({ dueMs }: SharePartition): void {
    if (dueMs >= (this.#timer?.dueMs ?? Infinity)) return;
    const { core, metrics } = this.host;
    this.#timer?.timer.cancel();
    const timer = core.timers.after(dueMs - core.clock.monotonicMs(), () => {
      this.#timer = undefined;
      const expired = this.records?.expire(nowOf(this.host)) ?? 0;
      if (expired > 0) metrics.lockTimeouts.cell(...this.labels).value += expired;
      this.serve();
    });
    this.#timer = { dueMs, timer };
  }

  // ---- ending --------------------------------------------------------------------------------------------------------

  /** Called every second: notices changes that wake nothing, and frees memory that is not used. */
  sweep(): void {
    if (!this.checkLeader()) return;
    this.#pages.sweep();
    this.serve();
    const state = this.#state;
    if (state?.records.isFull === true) {
      this.host.log.warn(
        { groupId: this.key.groupId, partition: this.hosted.name },
        "new records wait, because a share-partition tracks its maximum of unfinished records; add partitions",
      );
    }
    const idleMs = this.host.core.clock.monotonicMs() - this.#usedMs;
    if (idleMs <= (state === undefined ? UNLOADED_IDLE_MS : IDLE_MS)) return;
    const hasWork =
      state !== undefined && (!state.isDurable || state.records.counts.acquired + state.records.counts.archiving > 0);
    // Dead letters can wait forever, and only a read shows that their group was deleted.
    if (hasWork) void this.load();
    else this.close({ error: KafkaError.NOT_LEADER_OR_FOLLOWER, message: "" });
  }

  #reportDeletedTopic(): void {
    const { host, hosted, key, records } = this;
    if (records === undefined || host.context.observer.image.topicsById.has(key.topicId)) return;
    if (records.startOffset < hosted.replica.highWatermark)
      void reportLostJobs(host.context, { groupId: key.groupId, topic: hosted.topic });
  }

  close(rejection: Rejection): void {
    if (this.#closedBy !== undefined) return;
    this.#closedBy = rejection;
    this.#reportDeletedTopic();
    this.#dropState(rejection);
    this.#pages.clear();
    this.#timer?.timer.cancel();
    this.#logWait?.end();
    for (const part of this.#queue.splice(0)) part.fetch.fail(part, rejection);
    this.onClosed();
  }
}
