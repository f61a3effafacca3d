import { assert, type NodeId } from "@moldau/base";
import { isCaughtUp, newFollower, type FollowerProgress } from "./follower-progress";
import { maximalIsr, type ReplicaState } from "./replica-state";
import type { PartitionSettings } from "./steps";

/**
 * What a leader knows about its followers, and what follows from it: the replicated end, and which replicas join or leave the
 * ISR. Source: kafka.cluster.Partition (maybeIncrementLeaderHW, isFollowerInSync, getOutOfSyncReplicas); KIP-841, KIP-903.
 */
export type LeaderState = Extract<ReplicaState, { role: "leader" }>;

/** The leader's state at the time of a decision. */
export interface LeaderView {
  /** The end of what the leader itself has written (with durability=fsync: has on disk). */
  writtenEnd: number;
  /** The highest log end that a follower can have. With durability=fsync, it can exceed `writtenEnd`. */
  readableEnd: number;
  highWatermark: number;
  nowMs: number;
  settings: Pick<PartitionSettings, "replicaLagTimeMaxMs">;
}

/** Follows the assignment: new replicas begin with unknown progress, removed ones are forgotten. */
export function trackFollowers(
  followers: Map<NodeId, FollowerProgress>,
  assigned: { replicas: readonly NodeId[]; ownId: NodeId; isr: ReadonlySet<NodeId> },
  nowMs: number,
): void {
  const { replicas, ownId, isr } = assigned;
  for (const replicaId of replicas) {
    if (replicaId !== ownId && !followers.has(replicaId)) {
      followers.set(replicaId, newFollower(replicaId, isr.has(replicaId), nowMs));
    }
  }
  for (const replicaId of followers.keys()) if (!replicas.includes(replicaId)) followers.delete(replicaId);
}

/**
 * The offset to which the high watermark may rise: the smallest log end in the maximal ISR, which is the ISR with the replicas
 * of a pending proposal. Followers that are about to join count too, because they would otherwise never catch up with a busy
 * leader. Source: Partition.maybeIncrementLeaderHW.
 */
export function replicatedEnd(leader: LeaderState, view: LeaderView): number {
  const isr = maximalIsr(leader.inSync);
  assert(isr.size >= leader.inSync.isr.size, "the high watermark ignores a replica that the controller may elect");
  let lowest = view.writtenEnd;
  for (const follower of leader.followers.values()) {
    if (follower.logEndOffset >= lowest) continue;
    const counts = isr.has(follower.replicaId) || (follower.eligible && hasFetchedAndCaughtUp(follower, view));
    if (counts) lowest = follower.logEndOffset;
  }
  return lowest;
}

function hasFetchedAndCaughtUp(follower: FollowerProgress, view: LeaderView): boolean {
  const hasFetched = follower.logEndOffset >= 0;
  return hasFetched && isCaughtUp(follower, view.readableEnd, view.nowMs, view.settings.replicaLagTimeMaxMs);
}

/**
 * Whether a follower is about to join: it has everything committed and records of this epoch, and may be in the ISR. KIP-841,
 * KIP-903.
 */
export function isAboutToJoin(leader: LeaderState, follower: FollowerProgress, highWatermark: number): boolean {
  return (
    !leader.inSync.isr.has(follower.replicaId) &&
    follower.eligible &&
    follower.logEndOffset >= highWatermark &&
    follower.logEndOffset >= leader.epochStartOffset
  );
}

/** Returns the ISR without the replicas that lag too long and with those that have caught up; undefined if nothing changes. */
function wantedIsr(leader: LeaderState, view: LeaderView): Set<NodeId> | undefined {
  const { isr } = leader.inSync;
  let wanted: Set<NodeId> | undefined;
  for (const follower of leader.followers.values()) {
    if (isr.has(follower.replicaId)) {
      if (isCaughtUp(follower, view.readableEnd, view.nowMs, view.settings.replicaLagTimeMaxMs)) continue;
      (wanted ??= new Set(isr)).delete(follower.replicaId);
    } else if (isAboutToJoin(leader, follower, view.highWatermark)) {
      (wanted ??= new Set(isr)).add(follower.replicaId);
    }
  }
  return wanted;
}

/** The ISR to propose now; undefined if no change is due. The proposal counts as pending from now on. */
export function nextProposal(leader: LeaderState, view: LeaderView): ReadonlySet<NodeId> | undefined {
  const { inSync } = leader;
  if (inSync.kind === "pending") {
    // The outcome of the last proposal is unknown, so nothing else may be proposed. The response to the same proposal will tell.
    if (!inSync.unanswered) return undefined;
    inSync.unanswered = false;
    return inSync.proposed;
  }
  const proposed = wantedIsr(leader, view) ?? (leader.isRecoveryUnreported ? inSync.isr : undefined);
  if (!proposed) return undefined;
  const { isr } = inSync;
  leader.inSync = { kind: "pending", isr, proposed, maximal: new Set([...isr, ...proposed]), unanswered: false };
  return proposed;
}

/** The smallest log start of the in-sync followers and `ownStart`; -1 until each of them has reported its own. */
export function lowestLogStart(leader: LeaderState, ownStart: number): number {
  let lowest = ownStart;
  for (const { replicaId, logStartOffset } of leader.followers.values()) {
    if (logStartOffset < lowest && leader.inSync.isr.has(replicaId)) lowest = logStartOffset;
  }
  return lowest;
}

/** Whether replicas left or joined the ISR. A change counts once however many replicas it affects, as in Kafka's meters. */
export function isrDifference(
  before: ReadonlySet<NodeId>,
  after: ReadonlySet<NodeId>,
): { shrank: boolean; expanded: boolean } {
  return { shrank: !before.isSubsetOf(after), expanded: !after.isSubsetOf(before) };
}
