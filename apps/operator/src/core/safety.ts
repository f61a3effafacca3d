// The operator's checks before it restarts a pod or discards its disk. Each returns the reason why that would now endanger the
// controller quorum or a partition, or undefined if it is safe. A `leader` below 0 means that the partition is offline.
import type { ClusterView, Member } from "./steps";

/** Followers of the metadata log fetch several times in this period, even when the log is idle. */
const VOTER_LAG_MS = 5_000;

/** Why the node must not stop now. A quorum or partition without a spare member is exempt, because it would wait forever. */
export function obstacleToRestart(cluster: ClusterView, { role, nodeId }: Member): string | undefined {
  if (role === "controller") {
    const { length } = cluster.voters;
    const others = otherCurrentVoters(cluster, nodeId);
    if (length === 1 || others > length / 2) return undefined;
    return `the quorum would have only ${others} of ${length} voters`;
  }
  const endangered = cluster.partitions.find(
    ({ leader, replicas, isr, minIsr }) =>
      leader >= 0 && isr.includes(nodeId) && replicas.length > minIsr && isr.length <= minIsr,
  );
  return endangered && `${endangered.name} would have fewer in-sync replicas than min.insync.replicas`;
}

/** Why the node's disk must not be discarded now. */
export function obstacleToWipe(cluster: ClusterView, member: Member): string | undefined {
  const { role, nodeId } = member;
  if (role === "controller") {
    const others = otherCurrentVoters(cluster, nodeId);
    const isSafe = others > 1 && others === cluster.voters.length - 1;
    return isSafe
      ? undefined
      : "a controller's disk is replaced only while all other voters, and at least two, are current";
  }
  const last = cluster.partitions.find(
    ({ leader, replicas, isr }) => replicas.includes(nodeId) && (leader < 0 || isr.every((id) => id === nodeId)),
  );
  return last
    ? `the disk may hold the last copy of ${last.name}; add a replica, or bring the others in sync`
    : obstacleToRestart(cluster, member);
}

/** Counts the voters, apart from `nodeId`, that have recently caught up with the metadata log. */
function otherCurrentVoters({ voters }: ClusterView, nodeId: number): number {
  const latest = Math.max(...voters.map(({ lastCaughtUpTimestamp }) => lastCaughtUpTimestamp));
  return voters.filter(({ id, lastCaughtUpTimestamp: at }) => id !== nodeId && at >= 0 && latest - at < VOTER_LAG_MS)
    .length;
}
