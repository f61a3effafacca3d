// A replica on this broker: its state machine (`replica`), its log, and the requests that wait on it.
//
//   idle ⇄ busy          a step changes the role, truncates, repairs or moves the log; steps run one after another
//   any → offline        the disk or a step has failed, or the replica is removed; this is final
//
// `replica` and the log must agree on their offsets. An append changes both in one synchronous call. A truncation
// changes the log first, and `replica` only after an `await`, so it runs as a step, during which callers neither append
// nor fetch. It also raises `generation`, so that a write from before it cannot report offsets that now belong to other
// records.
//
// After each call of `replica`, `settle` carries out its effects. Only there does a waiting append get its result.
//
// A stream is a connection on which the leader pushes batches to a follower or a gateway. The low watermark is the lowest log
// start offset of the in-sync replicas, for which DeleteRecords waits.
import {
  assert,
  InFlightMap,
  InvariantError,
  KafkaError,
  type KafkaErrorCode,
  NO_NODE,
  type NodeId,
  type Uuid,
} from "@moldau/base";
import type { Phases } from "@moldau/contracts";
import { type Effects, PartitionReplica, type ProducerSnapshotEntry } from "@moldau/partition";
import type { PartitionLog } from "@moldau/segment-store";
import { AppendQueue } from "./append-queue";
import { loadProducers, ProducerSnapshots } from "./producer-snapshots";
import { WaitLists } from "./read-wait";
import type { SampledOffsets } from "./sampled-offsets";
import type { TracedAppends } from "./traced-appends";
import type { TopicCells } from "../broker-metrics";
import type { MirroredPartition } from "../mirroring/mirrored-partition";
import type { RepeatedFetches } from "../repair/repeated-fetches";
import type { PushedBatch } from "../replication/stream/pushed-batch";
import type { RemoteLog } from "../tiering/remote-log";
import type { TopicSettings } from "./topic-settings";

export interface Refusal {
  error: KafkaErrorCode;
  message: string;
}

/** A DeleteRecords request that waits until the low watermark has reached `offset`. */
interface LogStartWait {
  readonly offset: number;
  /** The follower that was last seen to hold the low watermark back. */
  awaitedId: NodeId;
  done(error: KafkaErrorCode): void;
}

/** A leader's question to the coordinator of a transaction. Times are monotonic. */
export interface TimedVerification {
  readonly startMs: number;
  /** Infinity until the coordinator's last reply. */
  endMs: number;
  coordinatorId: NodeId;
  phases: Phases | undefined;
}

/** A batch that waits behind one whose transaction is being verified. */
export interface QueuedBatch {
  producerEpoch: number;
  /** Restarts the batch's append from the beginning, after that verification. */
  proceed(after: TimedVerification): void;
  refuse(refusal: Refusal): void;
}

/** One end of a replication stream that carries the partition, or a gateway's subscription to it. */
export interface StreamListener {
  onEffects(effects: Effects): void;
  /** Called at a leader when a batch is written, and is about to become readable. */
  onWritten?(batch: PushedBatch, nowMs: number): void;
  /** Compaction or a repair has replaced committed batches. */
  onReplacement?(): void;
  /** `logStartOffset` may have changed without an effect of the replica. */
  onTierChange?(): void;
}

/** An append that waits for replicas or the disk. */
export interface AppendWaiter {
  /** The append is replicated as its acks setting requires, or has failed. For `lastWriter`, see `settle`. */
  onWaitOver(error: KafkaErrorCode, lastWriter: NodeId): void;
}

const NO_STREAMS: readonly StreamListener[] = [];

/** What all partitions of a broker have in common. */
export interface PartitionHost {
  nodeId: number;
  nowMs: () => number;
  /** The ISR may have to change. */
  onIsrChangeDue: (partition: HostedPartition) => void;
  onIsrChanged: (shrinks: number, expands: number) => void;
  /** A step has broken an invariant, and the replica goes offline. */
  onBroken: (partition: HostedPartition, error: InvariantError) => void;
}

export interface HostedPartitionOptions {
  topicId: Uuid;
  topic: string;
  partition: number;
  log: PartitionLog;
  settings: TopicSettings;
  cells: TopicCells;
  isNew?: boolean;
}

export class HostedPartition {
  readonly topicId: Uuid;
  readonly topic: string;
  readonly partition: number;
  #log: PartitionLog;
  readonly replica: PartitionReplica;
  /** The metric counters of the topic. */
  readonly cells: TopicCells;
  /** Whether this process has created the log, as it does after the loss of a disk. */
  readonly isNew: boolean;
  /** Set from the start of a download from the bucket to its end, also across a restart. */
  mayBePartial = false;
  readonly snapshots: ProducerSnapshots;
  readonly readWaits = new WaitLists();
  readonly appendQueue = new AppendQueue();
  settings: TopicSettings;
  /** Set while this broker leads a tiered partition. */
  remote: RemoteLog | undefined;
  /** Set if the topic belongs to a mirror. */
  mirror: MirroredPartition | undefined;
  /** The appends that were sampled for tracing, and that followers still have to fetch. */
  traced: TracedAppends | undefined;
  /** The offsets of traced records; undefined until a producer samples a record. */
  sampled: SampledOffsets | undefined;
  /** The batches that wait while a coordinator verifies the transaction of an earlier one, by producer id. */
  #verifying: Map<number, QueuedBatch[]> | undefined;
  /** Detects readers that are stuck at a corrupt batch; undefined until a fetch returns records. */
  repeatedFetches: RepeatedFetches | undefined;
  /** Grows with each truncation: operations that began before it must not report afterwards. */
  generation = 0;
  /** Grows when waiting reads have to look again: the role, the epoch or the log start changed. */
  changes = 0;
  /** The directory that is announced to the controller while the replica moves there; see `ReplicaMove`. */
  announcedDirectory: string | undefined;
  readonly #host: PartitionHost;
  /** The number of appends whose write has not been reported to `replica` yet; `#onReported` is called when there are none. */
  #unreported = 0;
  #onReported: (() => void) | undefined;
  #isMoving = false;
  #isSyncing = false;
  /** The value of `replica.isConfirmingHighWatermark` at the last `settle`. Consumers' reads wait while it is true. */
  #isConfirming = false;
  /** Requests that wait for the low watermark to reach an offset. */
  #startWaits: Set<LogStartWait> | undefined;
  readonly #appendWaits = new InFlightMap<number, AppendWaiter>();
  /** Replaced on each change, so that a listener can remove itself during a loop. */
  #streams = NO_STREAMS;
  #step: Promise<void> | undefined;
  #removed = false;

  private constructor(host: PartitionHost, options: HostedPartitionOptions) {
    this.#host = host;
    this.topicId = options.topicId;
    this.topic = options.topic;
    this.partition = options.partition;
    this.#log = options.log;
    this.settings = options.settings;
    this.isNew = options.isNew ?? true;
    this.cells = options.cells;
    this.replica = new PartitionReplica({
      nodeId: host.nodeId,
      settings: options.settings.partition,
      logStartOffset: options.log.logStartOffset,
      logEndOffset: options.log.logEndOffset,
      syncedEnd: options.log.recoveryPoint,
      highWatermark: options.log.highWatermark,
    });
    this.snapshots = new ProducerSnapshots(this);
    this.#listenTo(this.#log);
  }

  #listenTo(log: PartitionLog): void {
    log.onRoll = (baseOffset) => this.snapshots.onRoll(baseOffset);
    log.onReplacement = () => {
      for (const stream of this.#streams) stream.onReplacement?.();
    };
  }

  /** Reads the producers' state from the newest snapshot and the log. */
  static async open(host: PartitionHost, options: HostedPartitionOptions): Promise<HostedPartition> {
    const hosted = new HostedPartition(host, options);
    await loadProducers(hosted, host.nowMs());
    return hosted;
  }

  get verifying(): Map<number, QueuedBatch[]> {
    return (this.#verifying ??= new Map());
  }
  get name(): string {
    return `${this.topic}-${this.partition}`;
  }
  /** Read this property again after each `await`: a move to another log directory replaces the log. */
  get log(): PartitionLog {
    return this.#log;
  }
  /** The log start offset for clients. Those of `log` and `replica` are local, and a tiered partition begins earlier. */
  get logStartOffset(): number {
    return this.settings.tier.isTiered ? (this.remote?.logStartOffset ?? 0) : this.replica.logStartOffset;
  }
  /** Whether a record at this offset can be in remote storage only. */
  isRemote(offset: number): boolean {
    return this.settings.tier.isTiered && offset < this.#log.logStartOffset;
  }
  /**
   * Whether the partition's log is being replaced by a copy in another directory. Both have the same records, so reads
   * continue.
   */
  get isMoving(): boolean {
    return this.#isMoving;
  }
  /** The topic was deleted, the replica was moved to another broker, or this broker stops. */
  get isRemoved(): boolean {
    return this.#removed;
  }

  /** Call it before the append's write is reported, which may end the wait at once. */
  addAppendWait(waitId: number, waiter: AppendWaiter): void {
    assert(waitId > 0, "an append waits although it is complete");
    this.#appendWaits.set(waitId, waiter);
  }

  /** Cancels the wait of an append whose client has timed out. */
  cancelAppendWait(waitId: number): void {
    this.#appendWaits.delete(waitId);
    this.replica.cancelWait(waitId);
  }

  /** Appends that wait for replicas or the disk. */
  get waitingAppends(): number {
    return this.#appendWaits.size;
  }

  /** Registers a wait, which `noteLogStarts` completes. Returns a function that cancels it. */
  onLowWatermark(wait: LogStartWait): () => void {
    (this.#startWaits ??= new Set()).add(wait);
    return () => this.#startWaits?.delete(wait);
  }

  /** Completes the waits for the low watermark that are over. Call this after a follower's report or a change of the ISR. */
  noteLogStarts(): void {
    if (!this.#startWaits || this.#startWaits.size === 0) return;
    const error = this.replica.checkLeader(-1);
    const { lowWatermark, state, isr } = this.replica;
    for (const wait of this.#startWaits) {
      if (error === KafkaError.NONE && lowWatermark < wait.offset) {
        const isBehind = (id: NodeId) =>
          state.role === "leader" && state.followers.get(id)?.logStartOffset === lowWatermark;
        wait.awaitedId = isr.values().find(isBehind) ?? NO_NODE;
        continue;
      }
      this.#startWaits.delete(wait);
      wait.done(error);
    }
  }

  addStream(listener: StreamListener): void {
    this.#streams = [...this.#streams, listener];
  }

  removeStream(listener: StreamListener): void {
    this.#streams = this.#streams.filter((each) => each !== listener);
  }

  /** Call it after a change of `settings`, of `remote` or of its manifest, from which `logStartOffset` follows. */
  noteTierChange(): void {
    for (const stream of this.#streams) stream.onTierChange?.();
  }

  /** Offers a written batch to the streaming followers. Call it before the batch is reported to `replica`. */
  push(batch: PushedBatch, nowMs: number): void {
    // If a later batch was reported first, this append may be complete, and its memory reused.
    if (batch.endOffset <= this.replica.readable("log-end")) return;
    for (const stream of this.#streams) stream.onWritten?.(batch, nowMs);
  }

  /**
   * Carries out the effects of the last steps of `replica`. Call it after each step. `writer` is the replica whose write or sync
   * the step has reported, if any: the appends that complete now have waited for that one.
   */
  settle(writer: NodeId = NO_NODE): void {
    const effects = this.replica.takeEffects();
    if (!effects) return;
    if (effects.highWatermarkMoved) this.log.highWatermark = this.replica.highWatermark;
    for (const stream of this.#streams) stream.onEffects(effects);
    for (const { waitId, error } of effects.completed) {
      const waiter = this.#appendWaits.get(waitId);
      this.#appendWaits.delete(waitId);
      waiter?.onWaitOver(error, writer);
    }
    const { readWaits } = this;
    const wasConfirming = this.#isConfirming;
    this.#isConfirming = this.replica.isConfirmingHighWatermark;
    if (effects.wakeReaders || wasConfirming !== this.#isConfirming) {
      this.changes++;
      for (const wait of readWaits.all()) wait.end();
    } else {
      readWaits.onBytes("written", effects.writtenBytes);
      readWaits.onBytes("committed", effects.committedBytes);
      readWaits.onBytes("stable", effects.stableBytes);
      if (effects.highWatermarkMoved)
        for (const wait of readWaits.on("written")) if (wait.wantsHighWatermark) wait.end();
    }
    if (effects.isrShrinks + effects.isrExpands > 0) {
      this.#host.onIsrChanged(effects.isrShrinks, effects.isrExpands);
    }
    if (effects.wakeReaders || effects.isrShrinks > 0) this.noteLogStarts();
    if (effects.isrChangeDue) this.#host.onIsrChangeDue(this);
    if (effects.syncDue && !this.#isSyncing) void this.#sync();
  }

  /** Syncs the written records. Those that are written meanwhile share the next sync, which `replica` then requests. */
  async #sync(): Promise<void> {
    this.#isSyncing = true;
    while (this.#isMoving) await this.whenIdle();
    const { generation } = this;
    const endOffset = this.replica.logEndOffset;
    // A move to another directory waits for the sync, as it does for a write.
    const markReported = this.noteAppend();
    try {
      await this.#log.flushUpTo(endOffset);
    } catch {
      // The store has taken the directory offline and reported it. This completes the requests that wait.
      if (!this.#removed) this.fail();
    }
    this.#isSyncing = false;
    this.replica.onSynced(this.generation === generation ? endOffset : 0, this.#host.nowMs());
    this.settle(this.#host.nodeId);
    markReported();
  }

  /**
   * Runs steps that change the role or truncate the log, one after another. A synchronous step is done on return if no other is
   * in progress.
   */
  step(work: () => void | Promise<void>): void {
    if (!this.#step) {
      const result = work();
      if (result) this.#trackStep(result);
    } else {
      this.#trackStep(this.#step.then(work));
    }
  }

  #trackStep(work: Promise<void>): void {
    const step = work
      .catch((error: unknown) => {
        // The store reports its own failures.
        if (error instanceof InvariantError) this.#host.onBroken(this, error);
        this.fail();
      })
      .then(() => {
        if (this.#step === step) this.#step = undefined;
      });
    this.#step = step;
  }

  /** A step is in progress: do not append or fetch now. */
  get isBusy(): boolean {
    return this.#step !== undefined;
  }
  whenIdle(): Promise<void> {
    return this.#step ?? Promise.resolve();
  }

  /**
   * Runs a step while no append is in progress, so that it may replace the log. Never rejects: a failure takes the replica offline.
   */
  whileMoving(work: () => Promise<void>): Promise<void> {
    return new Promise((resolve) => {
      this.step(async () => {
        this.#isMoving = true;
        try {
          await this.#log.append([]);
          if (this.#unreported > 0) await new Promise<void>((done) => (this.#onReported = done));
          await work();
        } finally {
          this.#isMoving = false;
          resolve();
        }
      });
    });
  }

  /** Call this only within `whileMoving`. */
  replaceLog(log: PartitionLog): void {
    assert(this.#isMoving, "a log is replaced while appends may be running");
    this.#log = log;
    log.config = this.settings.log;
    log.highWatermark = this.replica.highWatermark;
    this.#listenTo(log);
  }

  get hasUnreportedAppends(): boolean {
    return this.#unreported > 0;
  }

  /** Notes that an append has begun. Call the returned function when its end is reported. */
  noteAppend(): () => void {
    this.#unreported++;
    return () => {
      assert(this.#unreported > 0, "an append is reported twice");
      if (--this.#unreported > 0) return;
      this.#onReported?.();
      this.#onReported = undefined;
    };
  }

  /** Truncates the log and loads the producers' state for the rest of it. Call this only within `step`, or while offline. */
  async truncate(truncateLog: (log: PartitionLog) => Promise<void>): Promise<void> {
    const before = this.log.logEndOffset;
    await truncateLog(this.log);
    this.#assertExclusive();
    const end = this.log.logEndOffset;
    // Only an epoch without batches was removed.
    if (end === before) return;
    this.generation++;
    this.sampled?.truncate(end);
    this.replica.onTruncated(end);
    await loadProducers(this, this.#host.nowMs());
    this.settle();
  }

  /** Empties the log, which continues at `offset` with this state of the producers. Call this only within `step`. */
  async restartAt(offset: number, producers: readonly ProducerSnapshotEntry[]): Promise<void> {
    await this.log.truncateFullyAndStartAt(offset, producers);
    this.#assertExclusive();
    this.generation++;
    this.sampled = undefined;
    this.replica.onTruncated(offset);
    await loadProducers(this, this.#host.nowMs());
    this.replica.onLogStartOffset(offset);
    this.settle();
  }

  /** Before its first assignment, a replica is offline, and so has no appends either. */
  #assertExclusive(): void {
    assert(this.isBusy || this.replica.state.role === "offline", "a log is truncated while appends may be running");
  }

  /** Takes the replica offline after a disk failure. */
  fail(): void {
    this.#goOffline(KafkaError.KAFKA_STORAGE_ERROR);
  }

  /** Takes the replica offline when it is removed from this broker, or when the broker stops. */
  remove(error: KafkaErrorCode): void {
    this.#removed = true;
    this.#goOffline(error);
  }

  #goOffline(error: KafkaErrorCode): void {
    this.replica.goOffline(error);
    this.settle();
  }
}
