// Finds share groups whose dead letters cannot be written. Moldau keeps such records until their topic accepts them.
import type { Admin, TopicDescription } from "@moldau/client";
import { partitionName } from "./offsets";
import { deadLetterTopicOf } from "./queue";

export interface StuckDeadLetters {
  groupId: string;
  records: number;
  /** The cause and its remedy. */
  reason: string;
}

const STATE_TOPIC = "__share_group_state";
const ENABLE_KEY = "errors.deadletterqueue.group.enable";
/** A dead letter is normally written within milliseconds. */
const SECOND_LOOK_MS = 1_000;

/** Leaves out the groups that this user may not describe. A cluster that never had a share group gets no request. */
export async function findStuckDeadLetters(
  admin: Admin,
  topics: readonly TopicDescription[],
): Promise<StuckDeadLetters[]> {
  if (!topics.some(({ name }) => name === STATE_TOPIC)) return [];
  const groups = await admin.listGroups({ types: ["share"] });
  const found = await Promise.all(groups.map(({ groupId }) => examine(admin, groupId, topics).catch(() => undefined)));
  return found.filter((each) => each !== undefined);
}

async function examine(
  admin: Admin,
  groupId: string,
  topics: readonly TopicDescription[],
): Promise<StuckDeadLetters | undefined> {
  const pending = async () => (await admin.describeShareGroupOffsets(groupId)).filter((at) => at.deadLettersPending);
  const first = await pending();
  if (first.length === 0) return undefined;
  const records = first.reduce((sum, at) => sum + at.deadLettersPending!, 0);
  const topic = await deadLetterTopicOf(admin, groupId).catch(() => undefined);
  if (topic !== undefined && !topics.some(({ name }) => name === topic)) {
    const remedy = `moldau topic create ${topic} --config ${ENABLE_KEY}=true`;
    return { groupId, records, reason: `topic ${topic} does not exist; run ${remedy}` };
  }
  if (topic !== undefined && (await admin.topicConfigValues([topic], ENABLE_KEY)).get(topic) === "false") {
    return { groupId, records, reason: `topic ${topic} needs ${ENABLE_KEY}=true` };
  }
  await new Promise((resolve) => setTimeout(resolve, SECOND_LOOK_MS));
  const starts = new Map(first.map((at) => [partitionName(at), at.startOffset]));
  if (!(await pending()).some((at) => starts.get(partitionName(at)) === at.startOffset)) return undefined;
  return { groupId, records, reason: "the broker's log has the cause" };
}
