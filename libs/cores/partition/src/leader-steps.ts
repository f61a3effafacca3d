// The steps of a replica while it leads: appends, the progress of followers, changes of the ISR, and streams.
//
// 1. `append` checks the leader epoch, the shard's owner, the size of the ISR and the producer's sequence, and assigns
//    offsets.
// 2. Followers fetch the batch, or get it through their streams, and report their log ends.
// 3. The high watermark follows the lowest end in the maximal ISR, which completes the appends below it.
//
// The controller elects only from the ISR and the eligible leader replicas, so each of those must have all committed
// records. A joining follower therefore counts as soon as it is proposed, and a leaving one until the controller has
// agreed (KIP-497). Below the minimum ISR the high watermark does not advance, so the replicas that left last still have all
// committed records (KIP-966).
//
// A committed record survives the power failure of one machine: it is either in the page caches of two machines, or on the
// leader's disk. While the ISR is on one machine, the high watermark therefore waits for a sync, also for the appends that were
// already waiting when the ISR shrank.
import { assert, KafkaError, type KafkaErrorCode, type NodeId } from "@moldau/base";
import { NO_PRODUCER_ID, type BatchHeader, type ControlMarker } from "@moldau/record-batch";
import { closestReplica, type RackAwareReader } from "./closest-replica";
import { onAcknowledged, onFetch, type FollowerFetch } from "./follower-progress";
import {
  FollowerStream,
  type BatchRange,
  type StreamEndReason,
  type StreamJoin,
  type StreamWindow,
} from "./follower-stream";
import { isrDifference, isAboutToJoin, nextProposal, replicatedEnd, type LeaderView } from "./in-sync-replicas";
import type { IsrResponse, IsrProposal } from "./replica-state";
import { ReplicaView } from "./replica-view";
import type { AppendCandidate, AppendDecision } from "./steps";
import type { AbortedTransaction } from "./transactions";
import { divergence } from "./truncation";

export abstract class LeaderSteps extends ReplicaView {
  /** The streams that have not ended, at most one for each follower. */
  #streams: readonly FollowerStream[] = NO_STREAMS;

  protected get hasStreams(): boolean {
    return this.#streams.length > 0;
  }

  // ---- appends ------------------------------------------------------------------------------------------------------

  /** Decides about one batch. After a `write` decision the state already includes the batch, so the next one may follow at once. */
  append(ask: AppendCandidate): AppendDecision {
    const { header, marker, acks, nowMs } = ask;
    const error = this.checkLeader(ask.leaderEpoch);
    if (error !== KafkaError.NONE) return refused(error, "this node does not lead the partition in that epoch");
    // Only a coordinator's append to its internal topic has an owner epoch, which fences coordinators that have lost the
    // partition.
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
    const waitId = this.#wait(acks, this.log.assignedEnd);
    return { kind: "write", baseOffset, leaderEpoch: this.current.leaderEpoch, waitId, aborted };
  }

  /**
   * Appends a batch unchanged and unchecked, at or above the assigned end. It is a batch that a mirror has copied from another
   * cluster, or the control record that ends such a copy (`seal.ts`).
   */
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

  /** A new owner claims this coordinator shard. Earlier owners are fenced from this point. */
  claim(ownerEpoch: number): KafkaErrorCode {
    return this.producerState.owners.claim(ownerEpoch) ? KafkaError.NONE : KafkaError.NOT_COORDINATOR;
  }

  // ---- followers ----------------------------------------------------------------------------------------------------

  /** Returns the error for a follower's fetch. */
  onFollowerFetch(fetch: FollowerFetch, nowMs: number): KafkaErrorCode {
    const state = this.current;
    if (state.role !== "leader") return KafkaError.NOT_LEADER_OR_FOLLOWER;
    const follower = state.followers.get(fetch.replicaId);
    if (!follower) return KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
    if (fetch.nodeEpoch >= 0 && fetch.nodeEpoch < follower.nodeEpoch) return KafkaError.NOT_LEADER_OR_FOLLOWER;
    // The fetch may be a delayed one with an old offset, which no acknowledgement of an idle partition would correct.
    this.endStreams("follower-fetched", nowMs, (stream) => stream.follower === follower);
    onFetch(follower, fetch, this.log.readableEnd, nowMs);
    this.advanceHighWatermark(nowMs);
    if (isAboutToJoin(state, follower, this.log.highWatermark)) this.effects.current.isrChangeDue = true;
    return KafkaError.NONE;
  }

  /**
   * Updates which followers may be in the ISR, after the nodes have changed. `nodeEpochOf` returns the epoch of a node that
   * may be in the ISR, and -1 for others (fenced, shutting down, unknown). Followers that cannot join no longer hold back
   * the high watermark, not even until their next fetch. Source: Partition.isReplicaIsrEligible.
   */
  onNodesChanged(nodeEpochOf: (nodeId: NodeId) => number, nowMs: number): void {
    const state = this.current;
    if (state.role !== "leader") return;
    for (const follower of state.followers.values()) {
      follower.eligible = follower.nodeEpoch >= 0 && nodeEpochOf(follower.replicaId) === follower.nodeEpoch;
    }
    this.endStreams("follower-ineligible", nowMs, ({ follower }) => !follower.eligible);
    this.advanceHighWatermark(nowMs);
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
      this.settleIsr(new Set(answer.isr), nowMs);
    } else if (state.inSync.kind === "pending" && this.knownPartitionEpoch === proposal.partitionEpoch) {
      if (answer.kind === "unknown") state.inSync.unanswered = true;
      else {
        state.inSync = { kind: "settled", isr: state.inSync.isr };
        this.advanceHighWatermark(nowMs);
      }
    }
  }

  // ---- streams ------------------------------------------------------------------------------------------------------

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

  /** Handles a follower's acknowledgement of all records below `logEndOffset`. Returns false if the stream has ended. */
  onStreamProgress(
    stream: FollowerStream,
    progress: { logEndOffset: number; logStartOffset: number },
    nowMs: number,
  ): boolean {
    if (!stream.isPlausible(progress.logEndOffset)) this.endStream(stream, "invalid-offset", nowMs);
    if (stream.state.at === "ended") return false;
    assert(this.isr.has(stream.follower.replicaId), "a follower outside the ISR has a stream");
    onAcknowledged(stream.follower, progress, this.log.readableEnd, nowMs);
    this.advanceHighWatermark(nowMs);
    return true;
  }

  endStream(stream: FollowerStream, reason: StreamEndReason, nowMs: number): void {
    if (stream.state.at === "ended") return;
    stream.end(reason, nowMs);
    this.#streams = this.#streams.filter((each) => each !== stream);
    this.effects.current.streamEnded = true;
  }

  protected endStreams(
    reason: StreamEndReason,
    nowMs: number,
    ends: (stream: FollowerStream) => boolean = () => true,
  ): void {
    for (const stream of this.#streams) if (ends(stream)) this.endStream(stream, reason, nowMs);
  }

  protected endStreamsWithGap(nowMs: number): void {
    for (const stream of this.#streams) if (stream.hasGap(this.log.readableEnd)) this.endStream(stream, "gap", nowMs);
  }

  /** Returns the decision for a producer's batch or marker that must not be written, or undefined if it is to be written. */
  #judgeProducer(ask: AppendCandidate): AppendDecision | undefined {
    const verdict = this.producerState.check(ask);
    if (verdict.kind === "new") return undefined;
    if (verdict.kind === "refused") return verdict;
    if (verdict.kind === "done") {
      const waitId = this.#wait(ask.acks, this.log.assignedEnd);
      return { kind: "duplicate", baseOffset: -1, timestamp: -1, waitId };
    }
    const { baseOffset, timestamp } = verdict;
    return { kind: "duplicate", baseOffset, timestamp, waitId: this.#wait(ask.acks, verdict.lastOffset + 1) };
  }

  /** With a single replica, acks=1 means the same as acks=all, so that a producer can read what was acknowledged. */
  #wait(acks: number, requiredOffset: number): number {
    const awaitsSync = acks === 1 && this.replicationFactor === 1 && this.isAlone;
    return this.log.wait(awaitsSync ? -1 : acks, requiredOffset);
  }

  /** Adopts an ISR that the controller has confirmed, which ends any pending proposal. */
  protected settleIsr(isr: ReadonlySet<NodeId>, nowMs: number): void {
    const state = this.current;
    if (state.role !== "leader") return;
    const before = state.inSync.isr;
    state.inSync = { kind: "settled", isr };
    this.endStreams("left-isr", nowMs, ({ follower }) => !isr.has(follower.replicaId));
    const { shrank, expanded } = isrDifference(before, isr);
    if (shrank) this.effects.current.isrShrinks++;
    if (expanded) this.effects.current.isrExpands++;
    this.advanceHighWatermark(nowMs);
    // The ISR fell below the minimum: waiting appends with acks=all cannot be confirmed. Kafka lets them time out. Here the
    // client can try again at once, and its repetition is recognized as a duplicate.
    if (this.isUnderMinIsr) this.log.failCommits(KafkaError.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
  }

  #view(nowMs: number): LeaderView {
    const { writtenEnd, readableEnd, highWatermark } = this.log;
    return { writtenEnd, readableEnd, highWatermark, nowMs, settings: this.settings };
  }

  /** Raises the high watermark to the offset that the whole maximal ISR has reached, unless the ISR is below its minimum. */
  protected advanceHighWatermark(nowMs: number): void {
    const state = this.current;
    if (state.role !== "leader") return;
    const { syncedEnd, writtenEnd } = this.log;
    // Records that were committed by a larger ISR are synced too, because this machine may now have their only copy.
    const awaitsSync = syncedEnd < writtenEnd && this.isAlone;
    if (awaitsSync) this.effects.current.syncDue = true;
    if (this.isUnderMinIsr) return;
    const replicated = replicatedEnd(state, this.#view(nowMs));
    this.log.raiseHighWatermark(awaitsSync ? Math.min(replicated, syncedEnd) : replicated);
  }
}

const NO_STREAMS: readonly FollowerStream[] = [];

function refused(error: KafkaErrorCode, message: string): AppendDecision {
  return { kind: "refused", error, message };
}
