import type { Admin } from "@moldau/client";
import type { TopicPartition } from "@moldau/health";

/** End offsets by partition name; empty if the request fails, since they are only additional information. */
export async function endOffsetsWhereKnown(
  admin: Admin,
  partitions: readonly TopicPartition[],
): Promise<ReadonlyMap<string, number>> {
  return partitions.length === 0 ? new Map() : admin.listOffsets(partitions, "latest").catch(() => new Map());
}

/** Log start offsets by partition name; empty if the request fails. */
export async function firstOffsetsWhereKnown(
  admin: Admin,
  partitions: readonly TopicPartition[],
): Promise<ReadonlyMap<string, number>> {
  return partitions.length === 0 ? new Map() : admin.listOffsets(partitions, "earliest").catch(() => new Map());
}
