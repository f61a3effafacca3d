import { NO_NODE, type NodeId, shardOf, type Uuid } from "@moldau/base";
import { type MetadataImage, SHARE_GROUP_STATE_TOPIC } from "./image";

/** One partition as one share group consumes it (KIP-932). */
export interface SharePartitionId {
  readonly groupId: string;
  readonly topicId: Uuid;
  readonly partition: number;
}

/** The key of FindCoordinator type 2, whose hash selects the shard. Source: SharePartitionKey.asCoordinatorKey. */
export function shareStateKey({ groupId, topicId, partition }: SharePartitionId): string {
  return `${groupId}:${topicId}:${partition}`;
}

/**
 * The shard of `__share_group_state` that stores a share-partition's state, and the coordinator that owns it.
 * Undefined while the topic does not exist or the shard has no owner.
 */
export function shareStateOwner(
  image: MetadataImage,
  id: SharePartitionId,
): { readonly shard: number; readonly ownerId: NodeId } | undefined {
  const topic = image.topicsByName.get(SHARE_GROUP_STATE_TOPIC);
  if (topic === undefined || topic.partitions.length === 0) return undefined;
  const shard = shardOf(shareStateKey(id), topic.partitions.length);
  const ownerId = image.shardOwner(topic.id, shard)?.ownerId ?? NO_NODE;
  return ownerId === NO_NODE ? undefined : { shard, ownerId };
}

/** Splits partitions of one group by the owner of their state, keeping their order. Key -1 has those without an owner. */
export function byShareStateOwner<P extends Omit<SharePartitionId, "groupId">>(
  image: MetadataImage,
  groupId: string,
  partitions: readonly P[],
): Map<NodeId, P[]> {
  const byOwner = new Map<NodeId, P[]>();
  for (const each of partitions) {
    const { topicId, partition } = each;
    const ownerId = shareStateOwner(image, { groupId, topicId, partition })?.ownerId ?? NO_NODE;
    const owned = byOwner.get(ownerId);
    if (owned === undefined) byOwner.set(ownerId, [each]);
    else owned.push(each);
  }
  return byOwner;
}
