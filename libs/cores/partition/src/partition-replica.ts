import { assert, KafkaError, type KafkaErrorCode, type NodeId } from "@moldau/base";
import { NO_PRODUCER_ID, type BatchHeader, type ControlMarker } from "@moldau/record-batch";
import { closestReplica, type RackAwareReader } from "./closest-replica";
import type { Effects } from "./effects";
import { onAcknowledged, onFetch, type FollowerFetch, type FollowerProgress } from "./follower-progress";
import {
  FollowerStream,
  type BatchRange,
  type StreamEndReason,
  type StreamJoin,
  type StreamWindow,
} from "./follower-stream";
import {
  isrDifference,
  isAboutToJoin,
  nextProposal,
  replicatedEnd,
  trackFollowers,
  type LeaderView,
} from "./in-sync-replicas";
import type { ProducerSnapshotEntry } from "./producers";
import type { Assignment, IsrResponse, IsrProposal, Transition } from "./replica-state";
import { ReplicaView } from "./replica-view";
import type { AppendCandidate, AppendDecision, PartitionSettings } from "./steps";
import type { AbortedTransaction } from "./transactions";
import { divergence } from "./truncation";

/**
 * One replica of one partition, as a state machine that decides and performs no I/O. The driver (roles/broker) writes what
 * `append` returns, reports it with `onWritten`, and takes the effects after each step: which waiting appends have ended, and
 * what became readable.
 */
export class PartitionReplica extends ReplicaView {
  /** Permanently offline. */
  #isClosed = false;
  /** Of a leader: the streams that have not ended, at most one for each follower. */
  #streams: readonly FollowerStream[] = NO_STREAMS;

  // ---- loading -------------------------------------------------------------------------------------------------------

  /** The entries for a snapshot: the producers, and the claim if this is a coordinator shard. */
  exportProducers(): ProducerSnapshotEntry[] {
    return this.producerState.export();
  }

  /** Restores the producers' state of a snapshot. Later batches follow through `replay`. */
  importProducers(entries: readonly ProducerSnapshotEntry[], nowMs: number): void {
    this.producerState.import(entries, nowMs);
    this.log.onProducersLoaded();
  }

  /** Applies a batch that is already in the log, to rebuild the producers' state. */
  replay(header: BatchHeader, marker: ControlMarker | undefined, nowMs: number): void {
    this.producerState.apply(header, marker, nowMs);
    this.producerState.onHighWatermark(this.log.highWatermark);
    this.log.onProducersLoaded();
  }

  /** Forgets inactive producers and abandoned verifications. Returns the number of producers. */
  expireProducers(nowMs: number): number {
    return this.producerState.expire(nowMs, this.settings.producerIdExpirationMs);
  }

  // ---- controller ----------------------------------------------------------------------------------------------------

  configure(settings: PartitionSettings, nowMs: number): void {
    this.settings = settings;
    this.#advanceHighWatermark(nowMs);
  }

  /** The owner epoch that the controller has granted for this coordinator shard. Older owners are fenced. */
  grantOwner(ownerEpoch: number): void {
    this.producerState.owners.grant(ownerEpoch);
  }

  assign(assignment: Assignment, nowMs: number): Transition {
    const state = this.current;
    if (this.#isClosed) return { kind: "unchanged" };
    const first = this.knownPartitionEpoch < 0;
    if (!first && assignment.leaderEpoch < state.leaderEpoch) return { kind: "unchanged" };
    if (!first && assignment.partitionEpoch < this.knownPartitionEpoch) return { kind: "unchanged" };
    // The response to a proposal has only the ISR, so the metadata of the same partition epoch still add to it.
    this.addingCount = assignment.adding?.length ?? 0;
    this.mayHaveElr = (assignment.elr?.length ?? 0) > 0;
    if (!first && assignment.partitionEpoch === this.knownPartitionEpoch) {
      this.#advanceHighWatermark(nowMs);
      return { kind: "unchanged" };
    }
    const { leaderEpoch, leaderId, isRecovering: isRecoveryUnreported = false } = assignment;
    assert(
      leaderEpoch !== state.leaderEpoch || this.leaderId < 0 || this.leaderId === leaderId,
      "a leader epoch must have one leader",
    );
    // A coordinator's verification may be outdated if another replica has led meanwhile.
    if (leaderEpoch !== state.leaderEpoch) this.producerState.clearVerifications();
    if (leaderEpoch !== state.leaderEpoch || leaderId !== this.nodeId) this.#endStreams("leader-epoch-changed", nowMs);
    this.knownPartitionEpoch = assignment.partitionEpoch;
    this.assigned = assignment.replicas;
    const isr: ReadonlySet<NodeId> = new Set(assignment.isr);

    if (leaderId !== this.nodeId) {
      if (state.role === "follower" && state.leaderEpoch === leaderEpoch && state.leaderId === leaderId) {
        return { kind: "unchanged" };
      }
      this.#follow({ leaderEpoch, leaderId });
      return { kind: "became-follower", leaderId, leaderEpoch };
    }

    if (state.role === "leader" && state.leaderEpoch === leaderEpoch) {
      trackFollowers(state.followers, { replicas: assignment.replicas, ownId: this.nodeId, isr }, nowMs);
      state.isRecoveryUnreported = isRecoveryUnreported;
      this.#settleIsr(isr, nowMs);
      return { kind: "isr-changed" };
    }

    const followers = new Map<NodeId, FollowerProgress>();
    trackFollowers(followers, { replicas: assignment.replicas, ownId: this.nodeId, isr }, nowMs);
    const epochStartOffset = this.log.assignedEnd;
    const inSync = { kind: "settled", isr } as const;
    this.current = { role: "leader", leaderEpoch, epochStartOffset, followers, inSync, isRecoveryUnreported };
    this.effects.current.wakeReaders = true;
    this.#advanceHighWatermark(nowMs);
    return { kind: "became-leader", leaderEpoch, epochStartOffset };
  }

  /**
   * This replica is the leader of the epoch, but first has to take records from remote storage. It follows no broker
   * until `assign` is called, and accepts those records through `appendAsFollower`.
   */
  awaitLeadership(leaderEpoch: number, nowMs: number): void {
    if (this.#isClosed) return;
    this.producerState.clearVerifications();
    this.#endStreams("leader-epoch-changed", nowMs);
    this.#follow({ leaderEpoch, leaderId: -1 });
  }

  #follow(leader: { leaderEpoch: number; leaderId: NodeId }): void {
    this.current = { role: "follower", ...leader };
    this.log.failCommits(KafkaError.NOT_LEADER_OR_FOLLOWER);
    this.effects.current.wakeReaders = true;
  }

  /** Disk failure, deletion or stop. All requests get `error` from now on. */
  goOffline(error: KafkaErrorCode): void {
    this.#isClosed = true;
    this.#endStreams("leader-offline", -Infinity);
    this.current = { role: "offline", leaderEpoch: this.current.leaderEpoch, error };
    this.log.failCommits(error);
    this.log.failWrites(error);
    this.effects.current.wakeReaders = true;
  }

  // ---- leader: appends -----------------------------------------------------------------------------------------------

  /** Decides about one batch. After a `write` decision the state already includes the batch, so the next one may follow at once. */
  append(ask: AppendCandidate): AppendDecision {
    const { header, marker, acks, nowMs } = ask;
    const error = this.checkLeader(ask.leaderEpoch);
    if (error !== KafkaError.NONE) return refused(error, "this node does not lead the partition in that epoch");
    if (ask.ownerEpoch >= 0) {
      const { ownerEpoch, claimOffset = -1 } = ask;
      const fenced = this.producerState.owners.refusal({ ownerEpoch, claimOffset, isClaim: marker?.kind === "claim" });
      if (fenced !== undefined) return refused(KafkaError.NOT_COORDINATOR, fenced);
    }
    if (acks === -1 && this.isUnderMinIsr) {
      return refused(
        KafkaError.NOT_ENOUGH_REPLICAS,
        `${this.isr.size} of ${this.effectiveMinIsr} required replicas are in sync`,
      );
    }
    const decided = header.producerId === NO_PRODUCER_ID ? undefined : this.#judgeProducer(ask);
    if (decided) return decided;
    const baseOffset = this.log.assignedEnd;
    header.baseOffset = baseOffset;
    this.log.assign(header);
    const aborted = this.producerState.apply(header, marker, nowMs);
    const waitId = this.log.wait(acks, this.log.assignedEnd);
    return { kind: "write", baseOffset, leaderEpoch: this.current.leaderEpoch, waitId, aborted };
  }

  /** A batch that the leader writes unchanged and unchecked, at or above its assigned end: one of a mirror's source, or a seal. */
  appendMirrored(
    header: BatchHeader,
    marker: ControlMarker | undefined,
    nowMs: number,
  ): { aborted?: AbortedTransaction } {
    this.log.assign(header);
    return { aborted: this.producerState.apply(header, marker, nowMs) };
  }

  /** Begins the verification of a client's transactional batch, if it needs one; see `ProducerState.beginVerification`. */
  beginVerification(header: BatchHeader, how: { beginsAtZero: boolean; nowMs: number }): number | undefined {
    return this.producerState.beginVerification(header, how);
  }

  /**
   * Replicas may read everything below `upTo`, although it is not yet written durably: with durability=fsync, followers sync
   * records at the same time as the leader.
   */
  onReadable(upTo: number, bytes: number, nowMs: number): void {
    this.log.onReadable(upTo, bytes);
    this.#endStreamsWithGap(nowMs);
  }

  /** Everything below `upTo` is written (with `durability=fsync` also on disk). */
  onWritten(upTo: number, bytes: number, nowMs: number): void {
    if (upTo <= this.log.writtenEnd) return;
    this.log.onWritten(upTo, bytes);
    this.#endStreamsWithGap(nowMs);
    if (this.current.role === "leader") this.#advanceHighWatermark(nowMs);
    else this.log.raiseHighWatermark(Math.min(this.leaderHighWatermark, upTo));
  }

  /** The caller has stopped waiting. */
  cancelWait(waitId: number): void {
    this.log.cancelWait(waitId);
  }

  /** A new owner claims this coordinator shard. Earlier owners are fenced from this point. */
  claim(ownerEpoch: number): KafkaErrorCode {
    return this.producerState.owners.claim(ownerEpoch) ? KafkaError.NONE : KafkaError.NOT_COORDINATOR;
  }

  // ---- leader: followers ---------------------------------------------------------------------------------------------

  /** Returns the error for a follower's fetch. */
  onFollowerFetch(fetch: FollowerFetch, nowMs: number): KafkaErrorCode {
    const state = this.current;
    if (state.role !== "leader") return KafkaError.NOT_LEADER_OR_FOLLOWER;
    const follower = state.followers.get(fetch.replicaId);
    if (!follower) return KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
    if (fetch.nodeEpoch >= 0 && fetch.nodeEpoch < follower.nodeEpoch) return KafkaError.NOT_LEADER_OR_FOLLOWER;
    // The fetch may be a delayed one with an old offset, which no acknowledgement of an idle partition would correct.
    this.#endStreams("follower-fetched", nowMs, (stream) => stream.follower === follower);
    onFetch(follower, fetch, this.log.readableEnd, nowMs);
    this.#advanceHighWatermark(nowMs);
    if (isAboutToJoin(state, follower, this.log.highWatermark)) this.effects.current.isrChangeDue = true;
    return KafkaError.NONE;
  }

  /**
   * The nodes have changed. `nodeEpochOf` returns the epoch of a node that may be in the ISR, and -1 for others (fenced, shutting
   * down, unknown). Followers that cannot join no longer hold back the high watermark, not even until their next fetch. Source:
   * Partition.isReplicaIsrEligible.
   */
  onNodesChanged(nodeEpochOf: (nodeId: NodeId) => number, nowMs: number): void {
    const state = this.current;
    if (state.role !== "leader") return;
    for (const follower of state.followers.values()) {
      follower.eligible = follower.nodeEpoch >= 0 && nodeEpochOf(follower.replicaId) === follower.nodeEpoch;
    }
    this.#endStreams("follower-ineligible", nowMs, ({ follower }) => !follower.eligible);
    this.#advanceHighWatermark(nowMs);
  }

  /** Followers with a full disk leave the ISR sooner if they fall behind. */
  onFullDisks(hasFullDisk: (nodeId: NodeId) => boolean): void {
    if (this.current.role !== "leader") return;
    for (const follower of this.current.followers.values()) follower.hasFullDisk = hasFullDisk(follower.replicaId);
  }

  /** The replica from which a consumer should read (KIP-392), see `closestReplica`; -1 for this one. */
  closestReplica(reader: RackAwareReader): NodeId {
    return this.current.role === "leader" ? closestReplica(this.current, this.nodeId, reader) : -1;
  }

  /**
   * Returns the ISR change that is due, if any. It counts as in progress until `onIsrResponse` or a newer assignment. Call it when
   * the effects request it, and also periodically: falling behind is not an event. Unlike Kafka's, a proposal may add and remove
   * replicas at once.
   */
  proposeIsr(ownNodeEpoch: number, nowMs: number): IsrProposal | undefined {
    const state = this.current;
    if (state.role !== "leader") return undefined;
    const wanted = nextProposal(state, this.#view(nowMs));
    if (!wanted) return undefined;
    return {
      leaderEpoch: state.leaderEpoch,
      partitionEpoch: this.knownPartitionEpoch,
      newIsr: [...wanted].map((brokerId) => ({
        brokerId,
        brokerEpoch: brokerId === this.nodeId ? ownNodeEpoch : (state.followers.get(brokerId)?.nodeEpoch ?? -1),
      })),
    };
  }

  /**
   * Handles the controller's response to a proposal. After a rejection the previous ISR applies, and the change is
   * proposed again when it is due. If the outcome is unknown, the maximal ISR stays: the controller may have accepted
   * the proposal and may elect the joining replica, so nothing that this replica lacks may be committed. Responses for
   * an older epoch are ignored.
   */
  onIsrResponse(proposal: IsrProposal, answer: IsrResponse, nowMs: number): void {
    const state = this.current;
    if (state.role !== "leader" || state.leaderEpoch !== proposal.leaderEpoch) return;
    if (answer.kind === "accepted") {
      if (answer.leaderEpoch !== state.leaderEpoch || answer.partitionEpoch <= this.knownPartitionEpoch) return;
      this.knownPartitionEpoch = answer.partitionEpoch;
      state.isRecoveryUnreported = false;
      const isr = new Set(answer.isr);
      this.mayHaveElr ||= isrDifference(state.inSync.isr, isr).shrank;
      this.#settleIsr(isr, nowMs);
    } else if (state.inSync.kind === "pending" && this.knownPartitionEpoch === proposal.partitionEpoch) {
      if (answer.kind === "unknown") state.inSync.unanswered = true;
      else {
        state.inSync = { kind: "settled", isr: state.inSync.isr };
        this.#advanceHighWatermark(nowMs);
      }
    }
  }

  // ---- leader: streams -----------------------------------------------------------------------------------------------

  /** Starts pushing to a follower. Undefined unless the follower is in the ISR and its fetch would return records. */
  openStream(join: StreamJoin, window: StreamWindow, nowMs: number): FollowerStream | undefined {
    const state = this.current;
    const { fetch, lastFetchedEpoch } = join;
    const { fetchOffset, replicaId } = fetch;
    if (state.role !== "leader" || state.leaderEpoch !== join.leaderEpoch) return undefined;
    if (!fetch.eligible || !state.inSync.isr.has(replicaId)) return undefined;
    if (this.checkOffset(fetchOffset) !== KafkaError.NONE) return undefined;
    if (divergence({ lastFetchedEpoch, fetchOffset }, join.epochEnd)) return undefined;
    if (this.onFollowerFetch(fetch, nowMs) !== KafkaError.NONE) return undefined;
    const stream = new FollowerStream(state.followers.get(replicaId)!, window, this.log.readableEnd);
    this.#streams = [...this.#streams, stream];
    return stream;
  }

  /** Whether the driver pushes these batches. Offer a new batch before it is reported to `onReadable` or `onWritten`. */
  offerToStream(stream: FollowerStream, range: BatchRange, nowMs: number): boolean {
    const decision = stream.offer(range, this.log.readableEnd, nowMs);
    if (decision === "window-full") this.endStream(stream, decision, nowMs);
    return decision === "push";
  }

  /** The follower acknowledges everything below `logEndOffset`. Returns whether that counts. */
  onStreamProgress(
    stream: FollowerStream,
    progress: { logEndOffset: number; logStartOffset: number },
    nowMs: number,
  ): boolean {
    if (!stream.isPlausible(progress.logEndOffset)) this.endStream(stream, "invalid-offset", nowMs);
    if (stream.state.at === "ended") return false;
    onAcknowledged(stream.follower, progress, this.log.readableEnd, nowMs);
    this.#advanceHighWatermark(nowMs);
    return true;
  }

  endStream(stream: FollowerStream, reason: StreamEndReason, nowMs: number): void {
    if (stream.state.at === "ended") return;
    stream.end(reason, nowMs);
    this.#streams = this.#streams.filter((each) => each !== stream);
    this.effects.current.streamEnded = true;
  }

  #endStreams(reason: StreamEndReason, nowMs: number, ends: (stream: FollowerStream) => boolean = () => true): void {
    for (const stream of this.#streams) if (ends(stream)) this.endStream(stream, reason, nowMs);
  }

  #endStreamsWithGap(nowMs: number): void {
    for (const stream of this.#streams) if (stream.hasGap(this.log.readableEnd)) this.endStream(stream, "gap", nowMs);
  }

  // ---- follower ------------------------------------------------------------------------------------------------------

  /** Whether this replica follows in that leader epoch, and its next batch belongs at `offset`. */
  isFollowingAt({ leaderEpoch, offset }: { leaderEpoch: number; offset: number }): boolean {
    const state = this.current;
    return state.role === "follower" && state.leaderEpoch === leaderEpoch && this.log.assignedEnd === offset;
  }

  /**
   * A batch from the leader, to be written unchanged. Undefined: it does not continue this log, so it belongs to an older fetch
   * and is dropped.
   */
  appendAsFollower(
    header: BatchHeader,
    marker: ControlMarker | undefined,
    nowMs: number,
  ): { aborted?: AbortedTransaction } | undefined {
    if (this.current.role !== "follower" || header.baseOffset < this.log.assignedEnd) return undefined;
    // The leader lost its leadership while it was responding: the log that was read has changed since (KAFKA-18723).
    if (header.partitionLeaderEpoch > this.current.leaderEpoch) return undefined;
    this.log.assign(header);
    return { aborted: this.producerState.apply(header, marker, nowMs) };
  }

  /** The leader's high watermark; it applies as far as this log is written. */
  onLeaderHighWatermark(highWatermark: number): void {
    if (this.current.role !== "follower") return;
    this.leaderHighWatermark = highWatermark;
    this.log.raiseHighWatermark(Math.min(highWatermark, this.log.writtenEnd));
  }

  /**
   * The log was truncated to `logEndOffset` (divergence), or begins again there. The producers' state cannot be reverted batch by
   * batch, so it must be loaded again with importProducers and replay.
   */
  onTruncated(logEndOffset: number): void {
    assert(!this.isLeader || logEndOffset >= this.highWatermark, "a leader must not truncate committed records");
    this.#endStreams("gap", -Infinity);
    this.log.truncate(logEndOffset);
    this.leaderHighWatermark = Math.min(this.leaderHighWatermark, logEndOffset);
  }

  /** The log start has moved: by retention, DeleteRecords, or the leader's log start on a follower. */
  onLogStartOffset(logStartOffset: number): void {
    this.log.moveStart(logStartOffset);
  }

  // ---- effects -------------------------------------------------------------------------------------------------------

  /** The effects of all steps since the last call; undefined if there are none. */
  takeEffects(): Effects | undefined {
    return this.effects.take();
  }

  /** The decision about a producer's batch or marker if it must not be written; undefined: write it. */
  #judgeProducer(ask: AppendCandidate): AppendDecision | undefined {
    const verdict = this.producerState.check(ask);
    if (verdict.kind === "new") return undefined;
    if (verdict.kind === "refused") return verdict;
    if (verdict.kind === "done") {
      const waitId = this.log.wait(ask.acks, this.log.assignedEnd);
      return { kind: "duplicate", baseOffset: -1, timestamp: -1, waitId };
    }
    const { baseOffset, timestamp } = verdict;
    return { kind: "duplicate", baseOffset, timestamp, waitId: this.log.wait(ask.acks, verdict.lastOffset + 1) };
  }

  #settleIsr(isr: ReadonlySet<NodeId>, nowMs: number): void {
    const state = this.current;
    if (state.role !== "leader") return;
    const before = state.inSync.isr;
    state.inSync = { kind: "settled", isr };
    this.#endStreams("left-isr", nowMs, ({ follower }) => !isr.has(follower.replicaId));
    const { shrank, expanded } = isrDifference(before, isr);
    if (shrank) this.effects.current.isrShrinks++;
    if (expanded) this.effects.current.isrExpands++;
    this.#advanceHighWatermark(nowMs);
    // The ISR fell below the minimum: waiting appends with acks=all cannot be confirmed. Kafka lets them time out. Here the
    // client can try again at once, and its repetition is recognized as a duplicate.
    if (this.isUnderMinIsr) this.log.failCommits(KafkaError.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
  }

  #view(nowMs: number): LeaderView {
    const { writtenEnd, readableEnd, highWatermark } = this.log;
    return { writtenEnd, readableEnd, highWatermark, nowMs, settings: this.settings };
  }

  /** The high watermark: the end that the maximal ISR has. It does not move while the ISR is below its minimum. */
  #advanceHighWatermark(nowMs: number): void {
    const state = this.current;
    if (state.role !== "leader" || this.isUnderMinIsr) return;
    this.log.raiseHighWatermark(replicatedEnd(state, this.#view(nowMs)));
  }
}

const NO_STREAMS: readonly FollowerStream[] = [];

function refused(error: KafkaErrorCode, message: string): AppendDecision {
  return { kind: "refused", error, message };
}
