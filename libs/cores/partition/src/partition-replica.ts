// One replica of one partition, as a state machine that performs no I/O. Its driver calls a step, writes what the step
// returns, reports the write with `onWritten`, and then takes the effects: the appends that have ended, and what became
// readable.
//
//   offline → leader, follower   the first assignment
//   follower ⇄ leader            an assignment with a higher leader epoch, or the end of a download from the bucket
//   any → offline                the disk has failed, or the replica is removed; this is final
//
// `replica-state.ts` has the details of these transitions, `ReplicaView` what requests may read, and `LeaderSteps` what
// only a leader does. This class adds the changes of the role, and the steps of a follower.
//
// A record that is acknowledged with acks=all survives a change of the leader for these reasons:
// - Epochs only rise here, and each has one leader, so a late assignment changes nothing.
// - A replica that stops leading fails the appends that wait for followers, and ends its streams. It can no longer tell
//   whether their records will stay.
// - A follower takes batches only at or after its end, and none from a later epoch than its own. Its driver first
//   truncates what diverges from the leader (KIP-101), and then loads the producers' state again.
// - A follower's high watermark never passes its own written records.
import { assert, KafkaError, type KafkaErrorCode, type NodeId } from "@moldau/base";
import type { BatchHeader, ControlMarker } from "@moldau/record-batch";
import type { Effects } from "./effects";
import type { FollowerProgress } from "./follower-progress";
import { trackFollowers } from "./in-sync-replicas";
import { LeaderSteps } from "./leader-steps";
import type { ProducerSnapshotEntry } from "./producers";
import type { Assignment, Transition } from "./replica-state";
import type { PartitionSettings } from "./steps";
import type { AbortedTransaction } from "./transactions";

export class PartitionReplica extends LeaderSteps {
  /** Permanently offline. */
  #isClosed = false;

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
    this.advanceHighWatermark(nowMs);
  }

  /** The owner epoch that the controller has granted for this coordinator shard. Older owners are fenced. */
  grantOwner(ownerEpoch: number): void {
    this.producerState.owners.grant(ownerEpoch);
  }

  /** Applies the partition's state from the metadata, unless it is outdated, and returns how the replica's role has changed. */
  assign(assignment: Assignment, nowMs: number): Transition {
    const state = this.current;
    if (this.#isClosed) return { kind: "unchanged" };
    const isFirstAssignment = this.knownPartitionEpoch < 0;
    if (!isFirstAssignment && assignment.leaderEpoch < state.leaderEpoch) return { kind: "unchanged" };
    if (!isFirstAssignment && assignment.partitionEpoch < this.knownPartitionEpoch) return { kind: "unchanged" };
    // The response to a proposal has only the ISR, so the metadata of the same partition epoch still add to it.
    this.addingCount = assignment.adding?.length ?? 0;
    this.colocated = assignment.colocated ?? [];
    if (!isFirstAssignment && assignment.partitionEpoch === this.knownPartitionEpoch) {
      this.advanceHighWatermark(nowMs);
      return { kind: "unchanged" };
    }
    const { leaderEpoch, leaderId, isRecovering: isRecoveryUnreported = false } = assignment;
    assert(
      leaderEpoch !== state.leaderEpoch || this.leaderId < 0 || this.leaderId === leaderId,
      "a leader epoch must have one leader",
    );
    // A coordinator's verification may be outdated if another replica has led meanwhile.
    if (leaderEpoch !== state.leaderEpoch) this.producerState.clearVerifications();
    if (leaderEpoch !== state.leaderEpoch || leaderId !== this.nodeId) this.endStreams("leader-epoch-changed", nowMs);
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
      this.settleIsr(isr, nowMs);
      return { kind: "isr-changed" };
    }

    assert(!this.hasStreams, "a stream has outlived its leader epoch");
    const followers = new Map<NodeId, FollowerProgress>();
    trackFollowers(followers, { replicas: assignment.replicas, ownId: this.nodeId, isr }, nowMs);
    const epochStartOffset = this.log.assignedEnd;
    const inSync = { kind: "settled", isr } as const;
    this.current = { role: "leader", leaderEpoch, epochStartOffset, followers, inSync, isRecoveryUnreported };
    this.effects.current.wakeReaders = true;
    this.advanceHighWatermark(nowMs);
    return { kind: "became-leader", leaderEpoch, epochStartOffset };
  }

  /**
   * Delays the leadership of an epoch while the replica takes records from remote storage. The replica follows no broker
   * until `assign` is called, and accepts those records through `appendAsFollower`.
   */
  awaitLeadership(leaderEpoch: number, nowMs: number): void {
    if (this.#isClosed) return;
    this.producerState.clearVerifications();
    this.endStreams("leader-epoch-changed", nowMs);
    this.#follow({ leaderEpoch, leaderId: -1 });
  }

  #follow(leader: { leaderEpoch: number; leaderId: NodeId }): void {
    assert(!this.hasStreams, "a follower still pushes records to other replicas");
    this.current = { role: "follower", ...leader };
    this.log.failCommits(KafkaError.NOT_LEADER_OR_FOLLOWER);
    this.effects.current.wakeReaders = true;
  }

  /** Disk failure, deletion or stop. All requests get `error` from now on. */
  goOffline(error: KafkaErrorCode): void {
    this.#isClosed = true;
    this.endStreams("leader-offline", -Infinity);
    this.current = { role: "offline", leaderEpoch: this.current.leaderEpoch, error };
    this.log.failCommits(error);
    this.log.failWrites(error);
    this.effects.current.wakeReaders = true;
  }

  // ---- writes --------------------------------------------------------------------------------------------------------

  /**
   * Replicas may read everything below `upTo`, although it is not yet written durably: with durability=fsync, followers sync
   * records at the same time as the leader.
   */
  onReadable(upTo: number, bytes: number, nowMs: number): void {
    this.log.onReadable(upTo, bytes);
    this.endStreamsWithGap(nowMs);
  }

  /** Everything below `upTo` is written (with `durability=fsync` also on disk). */
  onWritten(upTo: number, bytes: number, nowMs: number): void {
    if (upTo <= this.log.writtenEnd) return;
    this.log.onWritten(upTo, bytes);
    this.endStreamsWithGap(nowMs);
    if (this.current.role === "leader") this.advanceHighWatermark(nowMs);
    else this.log.raiseHighWatermark(Math.min(this.leaderHighWatermark, upTo));
  }

  /** The sync that the effect `syncDue` has requested has ended, and everything below `upTo` is on the disk. */
  onSynced(upTo: number, nowMs: number): void {
    assert(upTo <= this.log.writtenEnd, "records are synced before they are written");
    this.log.syncedEnd = Math.max(this.log.syncedEnd, upTo);
    this.advanceHighWatermark(nowMs);
  }

  /** Cancels a wait that the caller has given up. */
  cancelWait(waitId: number): void {
    this.log.cancelWait(waitId);
  }

  // ---- follower ------------------------------------------------------------------------------------------------------

  /** Whether this replica follows in that leader epoch, and its next batch belongs at `offset`. */
  isFollowingAt({ leaderEpoch, offset }: { leaderEpoch: number; offset: number }): boolean {
    const state = this.current;
    return state.role === "follower" && state.leaderEpoch === leaderEpoch && this.log.assignedEnd === offset;
  }

  /**
   * Accepts a batch from the leader, which the driver writes unchanged. Returns undefined if the batch does not continue this
   * log: it then belongs to an older fetch and is dropped.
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
    this.endStreams("gap", -Infinity);
    this.log.truncate(logEndOffset);
    this.leaderHighWatermark = Math.min(this.leaderHighWatermark, logEndOffset);
  }

  /** Notes a new log start offset, which comes from retention, from DeleteRecords, or on a follower from the leader. */
  onLogStartOffset(logStartOffset: number): void {
    this.log.moveStart(logStartOffset);
  }

  // ---- effects -------------------------------------------------------------------------------------------------------

  /** The effects of all steps since the last call; undefined if there are none. */
  takeEffects(): Effects | undefined {
    return this.effects.take();
  }
}
