import { effectiveMinIsr, KafkaError, type KafkaErrorCode, type NodeId } from "@moldau/base";
import { EffectCollector } from "./effects";
import { lowestLogStart } from "./in-sync-replicas";
import { ProducerState } from "./producer-state";
import type { Producers } from "./producers";
import { ReplicaLog } from "./replica-log";
import type { ReplicaState } from "./replica-state";
import type { Seal } from "./seal";
import type { PartitionSettings, PartitionStart, ReadBounds, ReaderKind } from "./steps";

const EMPTY: ReadonlySet<NodeId> = new Set();

/** The state of a replica, and what requests may read of it. No method changes it; `PartitionReplica` adds the steps that do. */
export abstract class ReplicaView {
  readonly nodeId: NodeId;
  protected settings: PartitionSettings;
  protected current: ReplicaState = { role: "offline", leaderEpoch: -1, error: KafkaError.NOT_LEADER_OR_FOLLOWER };
  protected knownPartitionEpoch = -1;
  protected assigned: readonly NodeId[] = [];
  /** The number of replicas that a reassignment is adding. */
  protected addingCount = 0;
  /** The other replicas that advertise this replica's host. */
  protected colocated: readonly NodeId[] = [];
  /** The last high watermark that a follower has received from the leader. */
  protected leaderHighWatermark = -1;
  protected readonly producerState = new ProducerState();
  protected readonly effects = new EffectCollector();
  protected readonly log: ReplicaLog;

  constructor(start: PartitionStart) {
    this.nodeId = start.nodeId;
    this.settings = start.settings;
    this.log = new ReplicaLog(start, this.producerState, this.effects);
  }

  get state(): Readonly<ReplicaState> {
    return this.current;
  }
  get leaderEpoch(): number {
    return this.current.leaderEpoch;
  }
  get partitionEpoch(): number {
    return this.knownPartitionEpoch;
  }
  get isLeader(): boolean {
    return this.current.role === "leader";
  }
  /** The leader, as far as this replica knows; -1 if unknown. */
  get leaderId(): NodeId {
    const state = this.current;
    if (state.role === "leader") return this.nodeId;
    return state.role === "follower" ? state.leaderId : -1;
  }
  get bounds(): ReadBounds {
    return this.log.bounds;
  }
  get logStartOffset(): number {
    return this.log.logStartOffset;
  }
  get highWatermark(): number {
    return this.log.highWatermark;
  }
  get lastStableOffset(): number {
    return this.log.lastStableOffset;
  }
  /** The end of the records that are written; a follower fetches from there. */
  get logEndOffset(): number {
    return this.log.writtenEnd;
  }
  /** The end of the assigned records; the next append goes here. */
  get assignedEndOffset(): number {
    return this.log.assignedEnd;
  }
  get producers(): Producers {
    return this.producerState.producers;
  }
  get seal(): Seal | undefined {
    return this.producerState.seal;
  }
  /** Replicas that are being added do not raise the minimum. */
  get effectiveMinIsr(): number {
    return effectiveMinIsr(this.settings.minInsyncReplicas, this.replicationFactor);
  }
  /** The number of replicas, without those that a reassignment is adding. */
  get replicationFactor(): number {
    return this.assigned.length - this.addingCount;
  }
  /** The committed ISR; empty unless this replica leads. */
  get isr(): ReadonlySet<NodeId> {
    return this.current.role === "leader" ? this.current.inSync.isr : EMPTY;
  }
  get replicas(): readonly NodeId[] {
    return this.assigned;
  }
  /** Whether this leader has to sync records before it commits them, because no in-sync replica is on another machine. */
  get isAlone(): boolean {
    const state = this.current;
    if (state.role !== "leader" || this.settings.syncsWhenAlone !== true) return false;
    for (const id of state.inSync.isr) {
      if (id !== this.nodeId && !this.colocated.includes(id) && !state.followers.get(id)?.sharesKernel) return false;
    }
    return true;
  }
  get isUnderMinIsr(): boolean {
    return this.current.role === "leader" && this.current.inSync.isr.size < this.effectiveMinIsr;
  }

  /**
   * Whether this leader's high watermark may be below records that an earlier leader has acknowledged, and is about to reach them.
   * A new leader starts from the high watermark that it had as a follower (KIP-207). Below `min.insync.replicas` it cannot advance
   * (KIP-966), so waiting for it would keep consumers from the records that are committed.
   */
  get isConfirmingHighWatermark(): boolean {
    const state = this.current;
    return state.role === "leader" && this.log.highWatermark < state.epochStartOffset && !this.isUnderMinIsr;
  }

  /** Whether a follower has fetched in this leader epoch. Until then, it may have records that this leader lacks. */
  hasFetched(replicaId: NodeId): boolean {
    const state = this.current;
    return state.role === "leader" && (state.followers.get(replicaId)?.logEndOffset ?? -1) >= 0;
  }

  /**
   * The smallest log start of leader and in-sync followers: no replica has records below. -1 until every one has reported its
   * own. DeleteRecords waits for it (KIP-107).
   */
  get lowWatermark(): number {
    const state = this.current;
    if (state.role !== "leader") return -1;
    return lowestLogStart(state, this.log.logStartOffset);
  }

  /** The end (exclusive) of what such a reader may read. */
  readable(reader: ReaderKind): number {
    return this.log.readable(reader);
  }

  /** Whether a transaction has been inactive for so long that its coordinator should have ended it. */
  hasLateTransaction(nowMs: number, transactionTimeoutMaxMs: number): boolean {
    return this.producerState.hasLateTransaction(nowMs, transactionTimeoutMaxMs);
  }

  /**
   * Whether the request's leader epoch is this replica's, for leader and follower; -1 skips the check. Source:
   * Partition.checkCurrentLeaderEpoch.
   */
  checkEpoch(currentLeaderEpoch: number): KafkaErrorCode {
    if (this.current.role === "offline") return this.current.error;
    if (currentLeaderEpoch < 0 || currentLeaderEpoch === this.current.leaderEpoch) return KafkaError.NONE;
    return currentLeaderEpoch < this.current.leaderEpoch
      ? KafkaError.FENCED_LEADER_EPOCH
      : KafkaError.UNKNOWN_LEADER_EPOCH;
  }

  /**
   * Whether a consumer may read from `fetchOffset`. If this follower does not have the offset yet but the leader does, the result
   * is OFFSET_NOT_AVAILABLE, after which clients try again. An offset that neither is known to have is out of range. Source:
   * KIP-392.
   */
  checkOffset(fetchOffset: number): KafkaErrorCode {
    if (fetchOffset >= this.log.logStartOffset && fetchOffset <= this.log.readableEnd) return KafkaError.NONE;
    const isOnItsWay = this.current.role === "follower" && fetchOffset > this.log.readableEnd;
    return isOnItsWay && fetchOffset <= this.leaderHighWatermark
      ? KafkaError.OFFSET_NOT_AVAILABLE
      : KafkaError.OFFSET_OUT_OF_RANGE;
  }

  /** Works like `checkEpoch`, and also requires that this replica leads. */
  checkLeader(currentLeaderEpoch: number): KafkaErrorCode {
    const error = this.checkEpoch(currentLeaderEpoch);
    if (error !== KafkaError.NONE) return error;
    return this.current.role === "leader" ? KafkaError.NONE : KafkaError.NOT_LEADER_OR_FOLLOWER;
  }

  /**
   * The end for ListOffsets "latest". OFFSET_NOT_AVAILABLE until the high watermark has reached the start of this epoch, since an
   * earlier leader may have returned a higher offset (KIP-207).
   */
  latestOffset(reader: ReaderKind): { error: KafkaErrorCode; offset: number } {
    const state = this.current;
    if (reader !== "log-end" && state.role === "leader" && this.log.highWatermark < state.epochStartOffset) {
      return { error: KafkaError.OFFSET_NOT_AVAILABLE, offset: -1 };
    }
    return { error: KafkaError.NONE, offset: this.readable(reader) };
  }
}
