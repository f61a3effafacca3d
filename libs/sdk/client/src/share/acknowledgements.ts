// Acknowledgements as ranges of offsets.
import type { Uuid } from "@moldau/base";
import { groupBy } from "../group-by";
import type { TopicPartition } from "../topic-partition";

/** Source: org.apache.kafka.clients.consumer.AcknowledgeType. A gap is an acquired offset without a record. */
const typeCodes = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const;
export type RangeType = keyof typeof typeCodes;

export interface SharePartition extends TopicPartition {
  topicId: Uuid;
  /** Identifies the partition in maps. A recreated topic has other keys. */
  key: string;
}

export function partitionKey(topicId: Uuid, partition: number): string {
  return `${topicId}:${partition}`;
}

export interface AcknowledgedRange {
  firstOffset: number;
  lastOffset: number;
  type: RangeType;
}

/** What one request acknowledges in one partition. The cluster applies all of the ranges or none. */
export interface PartitionAcknowledgements {
  at: SharePartition;
  ranges: AcknowledgedRange[];
}

/** Appends a range, or extends the last range if the new one continues it. */
export function addRange(ranges: AcknowledgedRange[], firstOffset: number, lastOffset: number, type: RangeType): void {
  const previous = ranges.at(-1);
  if (previous?.type === type && previous.lastOffset + 1 === firstOffset) previous.lastOffset = lastOffset;
  else ranges.push({ firstOffset, lastOffset, type });
}

/** One entry for each partition, with merged ranges in ascending order, as the cluster requires. */
export function combined(all: readonly PartitionAcknowledgements[]): PartitionAcknowledgements[] {
  return [...groupBy(all, ({ at }) => at.key).values()].map((list) => {
    const ranges: AcknowledgedRange[] = [];
    const sorted = list.flatMap((each) => each.ranges).sort((a, b) => a.firstOffset - b.firstOffset);
    for (const { firstOffset, lastOffset, type } of sorted) addRange(ranges, firstOffset, lastOffset, type);
    return { at: list[0]!.at, ranges };
  });
}

/** The `topics` of a ShareFetch or ShareAcknowledge request. */
export function requestTopics(all: readonly PartitionAcknowledgements[]) {
  return [...groupBy(all, ({ at }) => at.topicId)].map(([topicId, list]) => ({
    topicId,
    partitions: list.map(({ at, ranges }) => ({
      partitionIndex: at.partition,
      acknowledgementBatches: ranges.map(({ firstOffset, lastOffset, type }) => ({
        firstOffset,
        lastOffset,
        acknowledgeTypes: [typeCodes[type]],
      })),
    })),
  }));
}
