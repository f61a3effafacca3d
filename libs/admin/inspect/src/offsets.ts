import type { Admin } from "@moldau/client";

export interface TopicPartition {
  topic: string;
  partition: number;
}

/** Kafka's usual name of a partition, also the key in the client's maps. */
export function partitionName({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

/** End offsets by partition name; empty if the request fails, since they are only additional information. */
export async function endOffsetsWhereKnown(
  admin: Admin,
  partitions: readonly TopicPartition[],
): Promise<ReadonlyMap<string, number>> {
  return partitions.length === 0 ? new Map() : admin.listOffsets(partitions, "latest").catch(() => new Map());
}

/** First offsets, in the same way. */
export async function firstOffsetsWhereKnown(
  admin: Admin,
  partitions: readonly TopicPartition[],
): Promise<ReadonlyMap<string, number>> {
  return partitions.length === 0 ? new Map() : admin.listOffsets(partitions, "earliest").catch(() => new Map());
}
