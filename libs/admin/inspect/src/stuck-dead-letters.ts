// Finds share groups whose dead letters cannot be written. Moldau keeps such records until their topic accepts them.
import type { Admin, TopicDescription } from "@moldau/client";
import type { StuckDeadLetters } from "@moldau/health";

const STATE_TOPIC = "__share_group_state";

/** Leaves out the groups that this user may not describe. A cluster that never had a share group gets no request. */
export async function findStuckDeadLetters(
  admin: Admin,
  topics: readonly TopicDescription[],
): Promise<StuckDeadLetters[]> {
  if (!topics.some(({ name }) => name === STATE_TOPIC)) return [];
  const groups = await admin.listGroups({ types: ["share"] });
  const found = await Promise.all(groups.map(({ groupId }) => examine(admin, groupId).catch(() => undefined)));
  return found.filter((each) => each !== undefined);
}

async function examine(admin: Admin, groupId: string): Promise<StuckDeadLetters | undefined> {
  const stuck = (await admin.describeShareGroupOffsets(groupId)).filter((at) => at.deadLetterProblem !== null);
  const records = stuck.reduce((sum, at) => sum + (at.deadLettersPending ?? 0), 0);
  return records === 0 ? undefined : { groupId, records, reason: stuck[0]!.deadLetterProblem! };
}
