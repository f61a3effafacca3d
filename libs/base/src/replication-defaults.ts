/** The replicas of a topic without an explicit replication factor, if the cluster has as many brokers. */
export const DEFAULT_REPLICAS = 3;

/**
 * The in-sync replicas that a partition needs to commit records. `configured` is min.insync.replicas, and is capped at the
 * replication factor. Without it, the result is the most that still lets any one broker restart, up to two.
 */
export function effectiveMinIsr(configured: number | undefined, replicationFactor: number): number {
  return Math.max(1, Math.min(configured ?? Math.min(2, replicationFactor - 1), replicationFactor));
}
