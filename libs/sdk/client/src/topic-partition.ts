export interface TopicPartition {
  topic: string;
  partition: number;
}

/** Kafka's usual name of a partition: `orders-3`. */
export function partitionName({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}
