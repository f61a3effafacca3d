import { ZERO_UUID } from "@moldau/base";
import { type MetadataResponseTopic, readResponseTag } from "@moldau/protocol";

/** A partition according to the last metadata answer. */
export interface PartitionInfo {
  partition: number;
  /** -1 if there is no leader. */
  leader: number;
  /** -1 where the cluster is too old to report it. */
  leaderEpoch: number;
  replicas: number[];
  isr: number[];
  offline: number[];
}

/** A topic according to the last metadata answer; `partitions[i].partition === i`. */
export interface TopicInfo {
  name: string;
  topicId: string;
  internal: boolean;
  partitions: PartitionInfo[];
  /** The topic's `moldau.deduplication.ms`, if it has one. */
  deduplicationMs?: number;
}

/** The leader that a node names when it rejects a request for a partition (KIP-951); -1 if it names none. */
export interface LeaderHint {
  leaderId: number;
  leaderEpoch: number;
}

/** The topic with the hinted leader; unchanged unless the hint is newer than what is known. */
export function withLeader(topic: TopicInfo, partition: number, { leaderId, leaderEpoch }: LeaderHint): TopicInfo {
  const known = topic.partitions[partition];
  if (known === undefined || leaderId < 0 || leaderEpoch <= known.leaderEpoch) return topic;
  return { ...topic, partitions: topic.partitions.with(partition, { ...known, leader: leaderId, leaderEpoch }) };
}

/**
 * Merges a metadata answer into the cache. Partitions with a lower leader epoch than the known one come from a node with outdated
 * metadata and are ignored; a topic with another id replaces the old one. Source: KIP-320.
 */
export function mergeTopic(known: TopicInfo | undefined, topic: MetadataResponseTopic): TopicInfo {
  const isSameTopic = known !== undefined && (known.topicId === topic.topicId || topic.topicId === ZERO_UUID);
  const partitions = topic.partitions
    .map((partition): PartitionInfo => {
      const before = isSameTopic ? known.partitions[partition.partitionIndex] : undefined;
      if (before !== undefined && before.leaderEpoch > partition.leaderEpoch && partition.leaderEpoch >= 0)
        return before;
      return {
        partition: partition.partitionIndex,
        leader: partition.leaderId,
        leaderEpoch: partition.leaderEpoch,
        replicas: partition.replicaNodes,
        isr: partition.isrNodes,
        offline: partition.offlineReplicas,
      };
    })
    .sort((a, b) => a.partition - b.partition);
  const info = { name: topic.name ?? "", topicId: topic.topicId, internal: topic.isInternal, partitions };
  const deduplicationMs = readResponseTag("deduplication", topic.unknownTags);
  return deduplicationMs === undefined ? info : { ...info, deduplicationMs };
}
