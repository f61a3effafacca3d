// How far the dead letters of a topic have been sent back. The positions are the committed offsets of a consumer group
// without members: one group for the whole topic, and one for each share group whose letters were sent back alone.
import type { Admin, TopicDescription } from "@moldau/client";
import { partitionName } from "./offsets";

/** Topic names have no colon, so the ids are unambiguous. */
export function progressGroupId(topic: string, shareGroupId?: string): string {
  return `moldau-redrive:${topic}${shareGroupId === undefined ? "" : `:${shareGroupId}`}`;
}

/** The next offset by partition. Offsets of an earlier topic with this name are ignored. */
export async function readProgress(
  admin: Admin,
  { name, topicId }: TopicDescription,
  shareGroupId?: string,
): Promise<Map<number, number>> {
  const committed = await admin.committedOffsets(progressGroupId(name, shareGroupId));
  const own = committed.filter(({ topic, metadata }) => topic === name && (metadata === "" || metadata === topicId));
  return new Map(own.map(({ partition, offset }) => [partition, offset]));
}

export interface PendingRange {
  partition: number;
  start: number;
  /** Exclusive. */
  end: number;
}

/** The part of each partition that has not been sent back, up to its current end. */
export async function pendingRanges(
  admin: Admin,
  topic: TopicDescription,
  shareGroupId?: string,
): Promise<PendingRange[]> {
  const partitions = topic.partitions.map(({ partition }) => ({ topic: topic.name, partition }));
  const [starts, ends, ofTopic, ofGroup] = await Promise.all([
    admin.listOffsets(partitions, "earliest"),
    admin.listOffsets(partitions, "latest", { isolation: "read_committed" }),
    readProgress(admin, topic),
    shareGroupId === undefined ? undefined : readProgress(admin, topic, shareGroupId),
  ]);
  return partitions.map((at) => {
    const { partition } = at;
    const end = ends.get(partitionName(at)) ?? 0;
    const start = Math.max(
      starts.get(partitionName(at)) ?? 0,
      ofTopic.get(partition) ?? 0,
      ofGroup?.get(partition) ?? 0,
    );
    return { partition, start: Math.min(start, end), end };
  });
}
