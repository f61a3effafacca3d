/**
 * Detects nodes whose metadata comes from another log with the same cluster id, for example after all controllers have
 * started on empty volumes. Each metadata log has a random *history id*, which nodes present when they register.
 */
import type { RegisterNodeRequest } from "@moldau/contracts";
import { bucketClaimOf, historyIdOf, type MetadataImage } from "@moldau/metadata";

/** Whether a node's metadata comes from another log than `image`. Metadata without a history is compared by its cluster id only. */
export function isOtherHistory(image: MetadataImage, historyId: string | undefined): boolean {
  const own = historyIdOf(image);
  return historyId !== undefined && own !== undefined && historyId !== own;
}

/**
 * Whether what the broker has applied was replaced on purpose. The cluster's *generation* in its tiered-storage bucket rises
 * with a restore, and when an operator accepts metadata that is older than the bucket.
 */
export function isSuperseded(image: MetadataImage, applied: RegisterNodeRequest["appliedMetadata"]): boolean {
  return (bucketClaimOf(image)?.generation ?? 0) > (applied?.bucketGeneration ?? 0);
}

/** Why a node of another history cannot register, and what to do; undefined if it belongs to this one. */
export function historyObjection(image: MetadataImage, request: RegisterNodeRequest): string | undefined {
  const { nodeId, clusterId, historyId, appliedMetadata: applied } = request;
  // The registration itself rejects another cluster id.
  if (clusterId !== "" && clusterId !== image.clusterId) return undefined;
  const differs = (other: string | undefined) =>
    `Node ${nodeId} has followed history ${other} of the metadata, but the controllers have history ${historyIdOf(image)}.`;
  if (isOtherHistory(image, applied?.historyId) && !isSuperseded(image, applied)) {
    return (
      `${differs(applied?.historyId)} Its files are kept. Start all nodes on their own volumes. If the controllers' volumes are lost, ` +
      "stop all brokers, and start them once with moldau.broker.accept.older.metadata=true."
    );
  }
  return isOtherHistory(image, historyId)
    ? `${differs(historyId)} Check that the controllers run on their own volumes, and start this node again.`
    : undefined;
}
