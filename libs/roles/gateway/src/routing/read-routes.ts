import { KafkaError, type NodeId, ZERO_UUID } from "@moldau/base";
import { newReadResult, type LocalReadResult } from "@moldau/contracts";
import type { PartitionRead, WantedPartition } from "@moldau/fetch";
import type { MetadataImage } from "@moldau/metadata";
import { leaderAfter, routeToLeader } from "./routes";

/** A rack that no node has: it allows reads from followers, as for any consumer with a rack, without making a replica the closest. */
export const rackWithoutNodes = "(replica verification)";

/** What a fetch request says about its sender. */
export interface Consumer {
  replicaId: NodeId;
  rackId: string;
  usesTopicIds: boolean;
  /** The node that serves the fetch if it has a replica; -1 to read from the leader. */
  target: NodeId;
}

/** Finds the broker to ask for a partition. If there is none, the read has its result, an error, at once. */
export function routeRead(
  image: MetadataImage,
  wanted: WantedPartition,
  consumer: Consumer,
  mayRead: (topic: string) => boolean,
): PartitionRead {
  const { replicaId, target, usesTopicIds } = consumer;
  const route = routeToLeader(
    image,
    usesTopicIds ? { id: wanted.topicId } : { name: wanted.topicName },
    wanted.partition,
  );
  const topicId = "topicId" in route ? route.topicId : ZERO_UUID;
  const leaderId = "leaderId" in route ? route.leaderId : -1;
  const asksFollower = target >= 0 && image.partition(topicId, wanted.partition)?.replicas.includes(target);
  const read: PartitionRead = { wanted, topicId, nodeId: asksFollower ? target : leaderId, result: undefined };
  if (route.error !== KafkaError.UNKNOWN_TOPIC_ID && !mayRead(wanted.topicName)) {
    read.result = failedRead(read, KafkaError.TOPIC_AUTHORIZATION_FAILED);
  } else if (replicaId >= 0 && route.error === undefined) {
    // Brokers replicate by a protocol of their own, so a client that claims to be a replica cannot be a replica of this partition.
    const moved = leaderAfter(image, { topicId, partition: wanted.partition }, -1);
    read.result = { ...failedRead(read, KafkaError.NOT_LEADER_OR_FOLLOWER), ...moved };
  } else if (route.error !== undefined) {
    read.result = failedRead(read, route.error);
  }
  return read;
}

export function failedRead(
  { topicId, wanted }: { topicId: string; wanted: WantedPartition },
  errorCode: number,
): LocalReadResult {
  return newReadResult({ topicId, partition: wanted.partition }, errorCode);
}
