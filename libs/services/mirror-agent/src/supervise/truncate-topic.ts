import { NO_NODE, type NodeId, type Uuid } from "@moldau/base";
import { isActive, mirroredTopicOf, type PartitionImage, type SourceTopic } from "@moldau/metadata";
import { messageOf, notYet } from "../mirror-error";
import type { Session } from "../session";
import { succeeded } from "./compare-logs";

/**
 * Removes the saved records from all replicas of a frozen topic, which then follows the source. Leader epochs cannot show a
 * replica this truncation later, since both clusters may have used the same ones. So if one is down, or cannot
 * truncate its log, the topic is replaced and copied in full.
 */
export async function truncateTopic(session: Session, topicId: Uuid, atSource: SourceTopic): Promise<void> {
  const { local, name } = session;
  const { image } = local;
  const { truncationOffsets: offsets, sourceTopicId } = mirroredTopicOf(image, topicId) ?? {};
  if (offsets === undefined) return;
  const { partitions } = image.topicsById.get(topicId)!;
  const diverged = partitions.filter(({ partition }) => offsets[partition]! >= 0);
  const nodeIds = [...new Set(diverged.flatMap(({ replicas }) => replicas))];
  // The leader of a tiered partition may go back to the start of a remote segment.
  const ends = [...offsets];

  async function truncateAt(nodeId: NodeId, own: readonly PartitionImage[]): Promise<boolean> {
    const queries = own.map(({ partition }) => ({
      topicId,
      partition,
      maxWaitMs: 0,
      awaitedOffset: 0,
      truncationOffset: ends[partition],
    }));
    const request = { partitions: queries, includesLastBatch: false, metadataOffset: image.offset };
    const reply = await local.context.peers
      .broker(nodeId)
      .describeMirrored(request, local.call())
      .catch((error: unknown) => {
        throw notYet(messageOf(error));
      });
    for (const [i, { leader, partition }] of own.entries()) {
      const { logEndOffset } = succeeded(reply.partitions[i]);
      if (leader === nodeId) ends[partition] = Math.min(ends[partition]!, logEndOffset);
    }
    return reply.partitions.every(({ isTruncated }) => isTruncated);
  }
  async function truncate(role: "leaders" | "followers"): Promise<boolean> {
    const ownOf = (nodeId: NodeId) =>
      diverged.filter(
        ({ leader, replicas }) => replicas.includes(nodeId) && (leader === nodeId) === (role === "leaders"),
      );
    return (await Promise.all(nodeIds.map((nodeId) => truncateAt(nodeId, ownOf(nodeId))))).every(Boolean);
  }

  const isPossible =
    offsets.length > 0 &&
    sourceTopicId === atSource.sourceTopicId &&
    diverged.every(({ leader }) => leader !== NO_NODE) &&
    nodeIds.every((nodeId) => isActive(image.brokers.get(nodeId)));
  // Leaders are truncated first, because a follower that was truncated before its leader would fetch the records again.
  if (isPossible && (await truncate("leaders")) && (await truncate("followers"))) {
    const partitionEpochs = partitions.map(({ partitionEpoch }) => partitionEpoch);
    await local.change(name, { kind: "adopt-topic", topicId, partitionEpochs });
  } else await local.change(name, { kind: "add-topic", topic: atSource, replaces: topicId });
}
