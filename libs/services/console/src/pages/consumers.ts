// The groups that read a topic.
import { hasCode, KafkaError } from "@moldau/base";
import type { Admin } from "@moldau/client";
import type { GroupRow } from "@moldau/console-api";
import { validateInput } from "@moldau/services-kit";
import { forEachLimited } from "@moldau/timers";
import { topicInput } from "../input";
import { ownersOf } from "../pipeline/stages";
import { type AnyGroup, groupOf, kindOf } from "./group-kinds";
import { byLargestLag, rowOf } from "./groups";
import { type Readers, sortedPageOf } from "./page";

const REQUESTS_MAX = 16;

export const consumerReads: Readers<"consumers"> = {
  async consumers(input, ctx) {
    const { topic } = validateInput(topicInput, input);
    const index = await ctx.cache.get("consumers", () => groupsByTopic(ctx.admin), { isCostly: true });
    const owners = await ownersOf(ctx, "internalGroups");
    const ids = (index.get(topic) ?? []).filter((id) => owners.get(id)?.kind !== "service");
    const page = sortedPageOf(input, ids, (id) => id);
    // A group may have been deleted since the index was built.
    const groups = await Promise.all(page.rows.map((id) => groupOf(ctx, id).catch(() => undefined)));
    const rows = groups.flatMap((group) => (group ? { ...rowIn(topic, group), owner: owners.get(group.groupId) } : []));
    return { ...page, rows: rows.sort(byLargestLag) };
  },
};

function rowIn(topic: string, group: AnyGroup): GroupRow {
  const known = (field: "lag" | "lagSeconds") =>
    group.partitions.flatMap((partition) => (partition.topic === topic ? (partition[field] ?? []) : []));
  const [lags, seconds] = [known("lag"), known("lagSeconds")];
  return {
    ...rowOf(group),
    lag: lags.length === 0 ? null : lags.reduce((a, b) => a + b),
    lagSeconds: seconds.length === 0 ? null : seconds.reduce((a, b) => Math.max(a, b)),
  };
}

/** Kafka's protocol cannot look up a topic's groups, so each group is examined for its offsets and assignments. */
async function groupsByTopic(admin: Admin): Promise<Map<string, string[]>> {
  const index = new Map<string, string[]>();
  await forEachLimited(await admin.listGroups(), REQUESTS_MAX, async (group) => {
    for (const topic of await topicsOf(admin, group)) {
      if (!index.has(topic)) index.set(topic, []);
      index.get(topic)!.push(group.groupId);
    }
  });
  return index;
}

async function topicsOf(
  admin: Admin,
  { groupId, state, type }: Record<"groupId" | "state" | "type", string>,
): Promise<Set<string>> {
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
