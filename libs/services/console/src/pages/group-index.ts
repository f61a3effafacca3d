// What lists of groups are filtered by. Describing a group exactly takes several requests, which only the rows of a page get.
import { hasCode, KafkaError } from "@moldau/base";
import type { Admin } from "@moldau/client";
import { forEachLimited } from "@moldau/timers";
import type { UserContext } from "../access/user-context";
import { ownersOf, troublesOf } from "../pipeline/stages";
import { groupOf, kindOf } from "./group-kinds";
import type { Texts } from "./page";
import { groupTexts } from "./row-texts";

type ListedGroup = Record<"groupId" | "state" | "type", string>;

const REQUESTS_MAX = 16;
const QUEUE_STATES = ["paused", "stable", "empty"];

export const listedGroups = ({ cache, admin }: UserContext) => cache.get("groups", () => admin.listGroups());

/** The topics of each group, by its id. Kafka's protocol cannot look up a topic's groups, so each group is examined. */
export function topicsByGroup(ctx: UserContext): Promise<Map<string, string[]>> {
  const load = async () => {
    const index = new Map<string, string[]>();
    await forEachLimited(await listedGroups(ctx), REQUESTS_MAX, async (group) => {
      index.set(group.groupId, [...(await topicsOf(ctx.admin, group))].sort());
    });
    return index;
  };
  return ctx.cache.get("consumers", load, { isCostly: true });
}

/** Returns the function that gives a listed group's texts. It reads only what the filter `wanted` could match. */
export async function textsForFilter(
  ctx: UserContext,
  wanted: string,
  { showsTopics }: { showsTopics: boolean },
): Promise<(group: ListedGroup) => Texts> {
  const [owners, troubles] = await Promise.all([ownersOf(ctx, "internalGroups"), troublesOf(ctx, "queue", "streams")]);
  const namesTopic = async () =>
    (await ctx.admin.describeTopics()).some(({ name }) => name.toLowerCase().includes(wanted.split(",")[0]!));
  const topics = showsTopics && wanted !== "" && (await namesTopic()) ? await topicsByGroup(ctx) : undefined;
  const namesState = wanted !== "" && QUEUE_STATES.some((state) => state.includes(wanted) || wanted.includes(state));
  const states = namesState
    ? await ctx.cache.get("queue states", () => queueStates(ctx), { isCostly: true })
    : undefined;
  return ({ groupId: id, state, type }) =>
    groupTexts({
      id,
      owner: owners.get(id),
      kind: kindOf(type),
      state: states?.get(id) ?? state,
      trouble: troubles.get(id),
      topics: topics?.get(id) ?? [],
    });
}

/** Kafka's list of groups does not show that a queue is paused. */
async function queueStates(ctx: UserContext): Promise<Map<string, string | undefined>> {
  const states = new Map<string, string | undefined>();
  const queues = (await listedGroups(ctx)).filter(({ type }) => kindOf(type) === "share");
  await forEachLimited(queues, REQUESTS_MAX, async ({ groupId }) => {
    states.set(groupId, (await groupOf(ctx, groupId).catch(() => undefined))?.state);
  });
  return states;
}

async function topicsOf(admin: Admin, { groupId, state, type }: ListedGroup): Promise<Set<string>> {
  try {
    if (kindOf(type) === "share")
      return new Set((await admin.describeShareGroupOffsets(groupId)).map(({ topic }) => topic));
    const describe = kindOf(type) === "streams" ? admin.describeStreamsGroups : admin.describeGroups;
    const [committed, described] = await Promise.all([
      admin.committedOffsets(groupId),
      state === "Empty" ? [] : describe([groupId]),
    ]);
    const assigned = described.flatMap(({ members }) => members.flatMap(({ assignment }) => assignment));
    return new Set([...committed, ...assigned].map(({ topic }) => topic));
  } catch (error) {
    if (hasCode(error, KafkaError.GROUP_AUTHORIZATION_FAILED, KafkaError.GROUP_ID_NOT_FOUND)) return new Set();
    throw error;
  }
}
