import { KafkaError, type NodeId } from "@moldau/base";
import type { DescribeSharePartitionsReply } from "@moldau/contracts";
import type { MetadataImage } from "@moldau/metadata";
import { type PeersOf, PeerUnavailable } from "@moldau/rpc";
import type { TopicPartitionId } from "./share-state-client";

/** A share-partition as its leader sees it. */
export type QueueFigures = DescribeSharePartitionsReply["partitions"][number];

const PARTITIONS_PER_REQUEST = 500;
const TIMEOUT_MS = 5000;

/** Records that the group has not finished (KIP-1226). */
export function lagOf({ waiting, running, delayed, deadLettersPending }: QueueFigures): number {
  return waiting + running + delayed + deadLettersPending;
}

/**
 * Asks the partitions' leaders, and returns their figures in order. A partition has none if its leader does not
 * respond, or if the group has no start offset for it yet.
 */
export async function queueFigures(
  { peers, nodeId, image }: { peers: PeersOf<"coordinator">; nodeId: NodeId; image(): MetadataImage },
  groupId: string,
  partitions: readonly TopicPartitionId[],
  { countsOnly = false } = {},
): Promise<(QueueFigures | undefined)[]> {
  const byLeader = new Map<NodeId, TopicPartitionId[]>();
  for (const each of partitions) {
    const leader = image().partition(each.topicId, each.partition)?.leader ?? -1;
    if (leader >= 0 && !byLeader.has(leader)) byLeader.set(leader, []);
    byLeader.get(leader)?.push(each);
  }
  const figures = new Map<TopicPartitionId, QueueFigures>();
  const call = { traceparent: "", deadlineMs: TIMEOUT_MS, callerNodeId: nodeId };
  const ask = async ([leader, led]: [NodeId, TopicPartitionId[]]): Promise<void> => {
    try {
      for (let from = 0; from < led.length; from += PARTITIONS_PER_REQUEST) {
        const some = led.slice(from, from + PARTITIONS_PER_REQUEST);
        const reply = await peers
          .broker(leader)
          .describeSharePartitions({ groupId, partitions: some, countsOnly }, call);
        reply.partitions.forEach((each, i) => {
          if (each.errorCode === KafkaError.NONE && each.startOffset >= 0) figures.set(some[i]!, each);
        });
      }
    } catch (error) {
      if (!(error instanceof PeerUnavailable)) throw error;
    }
  };
  await Promise.all([...byLeader].map(ask));
  return partitions.map((each) => figures.get(each));
}
