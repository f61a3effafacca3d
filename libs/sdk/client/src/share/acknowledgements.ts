// Acknowledgements as ranges of offsets.
import { type Uuid } from "@moldau/base";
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

/** Moldau's additions to an acknowledgement (see share.proto). Apache Kafka ignores them. */
export interface AcknowledgementDetails {
  keepsAttempt?: boolean;
  delayMs?: number;
  failure?: string;
  runsAlone?: boolean;
}

/** The details for the release of records that have not failed. */
export const UNUSED: AcknowledgementDetails = { keepsAttempt: true };

export interface AcknowledgedRange {
  firstOffset: number;
  lastOffset: number;
  type: RangeType;
  details?: AcknowledgementDetails | undefined;
}

/** What one request acknowledges in one partition. The cluster applies all of the ranges or none. */
export interface PartitionAcknowledgements {
  at: SharePartition;
  ranges: AcknowledgedRange[];
  /** Only a ShareFetch request can carry a reclaim. */
  reclaim?: Reclaim;
}

/** What a worker still has of a partition in which it may have lost locks. The broker releases the member's other records. */
export interface Reclaim {
  at: SharePartition;
  /** Running jobs without a lock, which the broker delivers again. */
  reclaimedOffsets: number[];
  /** The records of leases that are not known to be lost. */
  keptOffsets: number[];
}

/** Appends a range, or extends the last range if the new one continues it. */
export function addRange(
  ranges: AcknowledgedRange[],
  firstOffset: number,
  lastOffset: number,
  type: RangeType,
  details?: AcknowledgementDetails,
): void {
  const previous = ranges.at(-1);
  const continues = previous?.type === type && previous.details === details && previous.lastOffset + 1 === firstOffset;
  if (continues) previous.lastOffset = lastOffset;
  else ranges.push({ firstOffset, lastOffset, type, details });
}

/** One entry for each partition, with merged ranges in ascending order, as the cluster requires. */
export function combined(all: readonly PartitionAcknowledgements[]): PartitionAcknowledgements[] {
  return [...Map.groupBy(all, ({ at }) => at.key).values()].map((list) => {
    const ranges: AcknowledgedRange[] = [];
    const sorted = list.flatMap((each) => each.ranges).sort((a, b) => a.firstOffset - b.firstOffset);
    for (const each of sorted) addRange(ranges, each.firstOffset, each.lastOffset, each.type, each.details);
    return { at: list[0]!.at, ranges };
  });
}

/** The `topics` of a ShareFetch or ShareAcknowledge request. */
export function requestTopics(all: readonly PartitionAcknowledgements[]) {
  return [...Map.groupBy(all, ({ at }) => at.topicId)].map(([topicId, list]) => ({
    topicId,
    partitions: list.map(({ at, ranges, reclaim }) => ({
      reclaims: reclaim !== undefined,
      reclaimedOffsets: reclaim?.reclaimedOffsets,
      keptOffsets: reclaim?.keptOffsets,
      partitionIndex: at.partition,
      acknowledgementBatches: ranges.map(({ firstOffset, lastOffset, type, details }) => ({
        firstOffset,
        lastOffset,
        acknowledgeTypes: [typeCodes[type]],
        ...details,
      })),
    })),
  }));
}
