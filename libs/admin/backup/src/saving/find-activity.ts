import { isStreamsMetadata } from "@moldau/extensions";
import { type Admin, KafkaClientError, type TopicPartitionName } from "@moldau/client";
import type { Activity, SavedGroup } from "../format/snapshot";
import { nameOf } from "../partition-reader";
import { forEachAbortable, type Watcher } from "../work";

interface Fixed {
  readonly groups: readonly SavedGroup[];
  readonly partitions: readonly { at: TopicPartitionName; endOffset: number; isBlocked: boolean }[];
}

/**
 * Finds the groups and topics that changed while the backup read its end offsets. It reads the committed offsets of streams
 * applications again, and then the end offsets. A value that is unchanged was constant in between, so all such values are
 * consistent.
 */
export async function findActivity(admin: Admin, { groups, partitions }: Fixed, watcher: Watcher): Promise<Activity> {
  const topics = [...new Set(partitions.map(({ at }) => at.topic))];
  const applications = groups.filter(
    ({ groupId, offsets }) =>
      groupId.startsWith("_moldau-sql-") ||
      offsets.some(({ metadata }) => isStreamsMetadata(metadata)) ||
      topics.some((topic) => topic.startsWith(`${groupId}-`)),
  );
  const moved: string[] = [];
  await forEachAbortable(applications, watcher, async (group) => {
    if (!(await isUnchanged(admin, group))) moved.push(group.groupId);
  });
  // Unlike `listOffsets`, this call tolerates a topic that was deleted just now.
  const found = await admin.offsetsFor(partitions.map(({ at }) => ({ timestamp: "latest", ...at })));
  const ends = new Map(found.map((each) => [nameOf(each), each.error ? undefined : each.offset]));
  const topicsWhere = (matches: (partition: Fixed["partitions"][number]) => boolean) => [
    ...new Set(partitions.filter(matches).map(({ at }) => at.topic)),
  ];
  return {
    groups: moved,
    topics: topicsWhere(({ at, endOffset }) => ends.get(nameOf(at)) !== endOffset),
    blockedTopics: topicsWhere(({ isBlocked }) => isBlocked),
  };
}

async function isUnchanged(admin: Admin, { groupId, offsets }: SavedGroup): Promise<boolean> {
  const saved = new Map(offsets.map((each) => [nameOf(each), each.offset]));
  try {
    // A transaction's marker may reach the offsets later than the topics.
    const current = await admin.committedOffsets(groupId, { requireStable: true });
    return current.every((each) => each.offset === (saved.get(nameOf(each)) ?? -1));
  } catch (error) {
    if (error instanceof KafkaClientError) return false;
    throw error;
  }
}
