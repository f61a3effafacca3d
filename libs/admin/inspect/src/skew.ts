// How a topic's records are spread over its partitions. It needs only offsets, so it works against any Kafka.
import type { Admin, TopicDescription } from "@moldau/client";
import { partitionName } from "@moldau/health";

export const SKEW_PERIOD_MS = 3_600_000;

const HOT_RATIO = 2;
/** Fewer records can be a single batch of a sticky partitioner. */
const HOT_RECORDS_MIN = 1_000;

export interface PartitionRange {
  partition: number;
  leader: number;
  fromOffset: number;
  endOffset: number;
}

export interface PartitionSkew extends PartitionRange {
  /** The number of offsets, which includes transaction markers and records that compaction has removed. */
  records: number;
  /** Of the topic's records, from 0 to 1. */
  share: number;
  /** The ratio to the median of the other partitions; null if that is 0. */
  ratio: number | null;
  isHot: boolean;
}

export interface TopicSkew {
  /** The start of the period, or null if the whole log was counted. */
  sinceMs: number | null;
  /** The busiest first. */
  partitions: PartitionSkew[];
  /** Partitions without a leader, which are not counted. */
  offline: number[];
  summary: string;
}

/** Counts from the first record whose timestamp is at least `sinceMs`. If there is none, it counts the whole log. */
export async function readSkew(
  admin: Pick<Admin, "listOffsets">,
  { name: topic, partitions: all }: TopicDescription,
  sinceMs: number,
): Promise<TopicSkew> {
  const led = all.filter(({ leader }) => leader >= 0).map(({ partition, leader }) => ({ topic, partition, leader }));
  // Negative timestamps have other meanings in ListOffsets.
  const recent = await admin.listOffsets(led, Math.max(0, Math.floor(sinceMs)));
  const hasRecent = [...recent.values()].some((offset) => offset >= 0);
  const starts = hasRecent ? recent : await admin.listOffsets(led, "earliest");
  const ends = await admin.listOffsets(led, "latest");
  const partitions = rankPartitions(
    led.map((at) => {
      const start = starts.get(partitionName(at)) ?? -1;
      const endOffset = Math.max(start, ends.get(partitionName(at)) ?? 0);
      return { partition: at.partition, leader: at.leader, fromOffset: start < 0 ? endOffset : start, endOffset };
    }),
  );
  const offline = all.filter(({ leader }) => leader < 0).map(({ partition }) => partition);
  const summary = [
    led.length > 0 && verdictOf(partitions),
    !hasRecent && partitions[0]?.records && "No record has a timestamp in this period, so the whole log was counted.",
    offline.length > 0 && `Partitions without a leader were not counted: ${offline.length} of ${all.length}.`,
  ];
  return { sinceMs: hasRecent ? sinceMs : null, partitions, offline, summary: summary.filter(Boolean).join(" ") };
}

export function rankPartitions(ranges: readonly PartitionRange[]): PartitionSkew[] {
  const sorted = ranges
    .map((range) => ({ ...range, records: range.endOffset - range.fromOffset }))
    .sort((a, b) => b.records - a.records || a.partition - b.partition);
  const total = sorted.reduce((sum, { records }) => sum + records, 0);
  const middle = (sorted.length - 2) / 2;
  return sorted.map((row, rank) => {
    // This indexes the sorted partitions without the current one, and `middle` is the center of that list.
    const other = (index: number) => sorted[index < rank ? index : index + 1]?.records ?? 0;
    const median = (other(Math.floor(middle)) + other(Math.ceil(middle))) / 2;
    const isHot = row.records >= Math.max(HOT_RECORDS_MIN, HOT_RATIO * median) && row.records > total / sorted.length;
    return { ...row, share: row.records / (total || 1), ratio: median === 0 ? null : row.records / median, isHot };
  });
}

function verdictOf(partitions: readonly PartitionSkew[]): string {
  const { partition, records, share } = partitions[0]!;
  if (records === 0) return "There are no records.";
  if (partitions.length === 1) return "There is only one partition to compare.";
  const busiest = `${percentOf(share)} of the records; an even share is ${percentOf(1 / partitions.length)}.`;
  const hot = partitions.filter(({ isHot }) => isHot).length;
  if (hot === 1) return `Partition ${partition} is hot. It has ${busiest}`;
  if (hot > 1) return `${hot} partitions are hot. Partition ${partition} has ${busiest}`;
  const verdict = records < HOT_RECORDS_MIN ? "There are too few records to judge" : "No partition is hot";
  return `${verdict}. The busiest partition has ${busiest}`;
}

export function percentOf(share: number): string {
  return `${(100 * share).toFixed(1)}%`;
}
