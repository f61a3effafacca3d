import type { TopicPartitions } from "./consumer-protocol";

/** The assignor's name in the group protocol. */
export const RANGE = "range";

/**
 * Divides each topic's partitions, in order, into one range per subscribed member; the first members get one more if the number
 * is uneven. Members are sorted by id. Source: org.apache.kafka.clients.consumer.RangeAssignor, without racks.
 */
export function assignRanges(
  members: readonly { memberId: string; topics: readonly string[] }[],
  partitionCounts: ReadonlyMap<string, number>,
): Map<string, TopicPartitions[]> {
  const assignments = new Map<string, TopicPartitions[]>(members.map(({ memberId }) => [memberId, []]));
  const wishes = members.flatMap(({ memberId, topics }) => [...new Set(topics)].map((topic) => ({ memberId, topic })));
  for (const [topic, wanting] of Map.groupBy(wishes, (wish) => wish.topic)) {
    const count = partitionCounts.get(topic) ?? 0;
    const memberIds = wanting.map(({ memberId }) => memberId).sort((a, b) => (a < b ? -1 : 1));
    const each = Math.floor(count / memberIds.length);
    const extra = count % memberIds.length;
    let next = 0;
    memberIds.forEach((memberId, index) => {
      const length = each + (index < extra ? 1 : 0);
      if (length === 0) return;
      const partitions = Array.from({ length }, (_, i) => next + i);
      next += length;
      assignments.get(memberId)!.push({ topic, partitions });
    });
  }
  return assignments;
}
