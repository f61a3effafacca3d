import type { NodeId } from "@moldau/base";

/** A follower with a full disk is unlikely to catch up, so commits wait for it only briefly. */
const FULL_DISK_LAG_MS = 2_000;

/** A follower from the leader's point of view, according to its fetches and acknowledgements in this leader epoch. */
export interface FollowerProgress {
  readonly replicaId: NodeId;
  /** The follower's log end offset, or -1 before its first fetch. */
  logEndOffset: number;
  logStartOffset: number;
  /** The node epoch in its last fetch, or -1 before its first fetch. */
  nodeEpoch: number;
  /** Whether it may be in the ISR: it is unfenced, not shutting down, and its node epoch is current (KIP-841, KIP-903). */
  eligible: boolean;
  hasFullDisk: boolean;
  /** Whether it runs on the leader's kernel. False before its first fetch, until which nothing is committed with it in the ISR. */
  sharesKernel: boolean;
  /** The last time (ms) at which it had everything that the leader had. */
  lastCaughtUpMs: number;
  lastFetchMs: number;
  /** The leader's log end at its last fetch. When the follower reaches it, it was caught up at that time. */
  leaderEndAtLastFetch: number;
}

/**
 * A follower's fetch, which confirms that it has all records below `fetchOffset`. The follower is `eligible` for the ISR if it is
 * unfenced, is not shutting down, and `nodeEpoch` is the epoch that the controller knows (KIP-841, KIP-903).
 */
export interface FollowerFetch {
  replicaId: NodeId;
  fetchOffset: number;
  logStartOffset: number;
  nodeEpoch: number;
  eligible: boolean;
  /** The follower has reported the leader's own boot id. */
  sharesKernel?: boolean;
}

/**
 * A follower in a new leader epoch. A member of the ISR counts as caught up until it had time to fetch. Source:
 * kafka.cluster.Replica.resetReplicaState.
 */
export function newFollower(replicaId: NodeId, inSync: boolean, nowMs: number): FollowerProgress {
  return {
    replicaId,
    logEndOffset: -1,
    logStartOffset: -1,
    nodeEpoch: -1,
    eligible: false,
    hasFullDisk: false,
    sharesKernel: false,
    lastCaughtUpMs: inSync ? nowMs : -Infinity,
    lastFetchMs: -Infinity,
    leaderEndAtLastFetch: -1,
  };
}

/** Records a fetch. Source: kafka.cluster.Replica.updateFetchStateOrThrow. */
export function onFetch(
  follower: FollowerProgress,
  fetch: Omit<FollowerFetch, "replicaId">,
  leaderEnd: number,
  nowMs: number,
): void {
  if (fetch.fetchOffset >= leaderEnd) follower.lastCaughtUpMs = Math.max(follower.lastCaughtUpMs, nowMs);
  else if (fetch.fetchOffset >= follower.leaderEndAtLastFetch && follower.leaderEndAtLastFetch >= 0) {
    follower.lastCaughtUpMs = Math.max(follower.lastCaughtUpMs, follower.lastFetchMs);
  }
  follower.logEndOffset = fetch.fetchOffset;
  follower.logStartOffset = fetch.logStartOffset;
  follower.nodeEpoch = fetch.nodeEpoch;
  follower.eligible = fetch.eligible;
  follower.sharesKernel = fetch.sharesKernel === true;
  follower.lastFetchMs = nowMs;
  follower.leaderEndAtLastFetch = leaderEnd;
}

/**
 * Records an acknowledgement on a stream. Under load, more batches are always in transit, so a follower may never reach the log
 * end that the leader had at the previous acknowledgement. `leaderEndAtLastFetch` therefore moves only once the follower has
 * reached it.
 */
export function onAcknowledged(
  follower: FollowerProgress,
  progress: { logEndOffset: number; logStartOffset: number },
  leaderEnd: number,
  nowMs: number,
): void {
  follower.logEndOffset = progress.logEndOffset;
  follower.logStartOffset = progress.logStartOffset;
  if (progress.logEndOffset < follower.leaderEndAtLastFetch) return;
  const caughtUpMs = progress.logEndOffset >= leaderEnd ? nowMs : follower.lastFetchMs;
  follower.lastCaughtUpMs = Math.max(follower.lastCaughtUpMs, caughtUpMs);
  follower.lastFetchMs = nowMs;
  follower.leaderEndAtLastFetch = leaderEnd;
}

/** Whether it is in sync by time: it has everything now, or had it at most `lagMaxMs` ago. */
export function isCaughtUp(follower: FollowerProgress, leaderEnd: number, nowMs: number, lagMaxMs: number): boolean {
  const limitMs = follower.hasFullDisk ? Math.min(lagMaxMs, FULL_DISK_LAG_MS) : lagMaxMs;
  return follower.logEndOffset === leaderEnd || nowMs - follower.lastCaughtUpMs <= limitMs;
}
