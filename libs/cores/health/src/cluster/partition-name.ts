export interface TopicPartition {
  topic: string;
  partition: number;
}

/** Kafka's usual name of a partition, also the key in the client's maps. */
export function partitionName({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}
