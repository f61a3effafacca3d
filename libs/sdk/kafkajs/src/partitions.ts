// Converts between the client's flat lists of partitions and the nested lists of kafkajs.
import { KafkaError, type TopicDescription } from "@moldau/client";
import type { PartitionMetadata, TopicPartition } from "./api";

/** The key of a partition in the result of the client's `listOffsets`. */
export function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

export function byTopic<Item extends { topic: string }, Entry>(
  items: Iterable<Item>,
  entryOf: (item: Item) => Entry,
): { topic: string; partitions: Entry[] }[] {
  const topics = new Map<string, Entry[]>();
  for (const item of items) {
    if (!topics.has(item.topic)) topics.set(item.topic, []);
    topics.get(item.topic)!.push(entryOf(item));
  }
  return Array.from(topics, ([topic, partitions]) => ({ topic, partitions }));
}

export function partitionsOf(assignment: Readonly<Record<string, readonly number[]>>): TopicPartition[] {
  return Object.entries(assignment).flatMap(([topic, partitions]) =>
    partitions.map((partition) => ({ topic, partition })),
  );
}

export function assignmentOf(partitions: Iterable<TopicPartition>): Record<string, number[]> {
  return Object.fromEntries(byTopic(partitions, (each) => each.partition).map((each) => [each.topic, each.partitions]));
}

export function partitionMetadataOf(topic: TopicDescription | undefined): PartitionMetadata[] {
  return (topic?.partitions ?? []).map(({ partition, leader, replicas, isr, offline }) => ({
    partitionErrorCode: leader < 0 ? KafkaError.LEADER_NOT_AVAILABLE : KafkaError.NONE,
    partitionId: partition,
    leader,
    replicas,
    isr,
    offlineReplicas: offline,
  }));
}
