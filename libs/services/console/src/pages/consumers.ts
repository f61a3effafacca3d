// The groups that read a topic.
import type { GroupRow } from "@moldau/console-api";
import { validateInput } from "@moldau/services-kit";
import { topicInput } from "../input";
import { ownersOf } from "../pipeline/stages";
import { listedGroups, textsForFilter, topicsByGroup } from "./group-index";
import { type AnyGroup, groupOf } from "./group-kinds";
import { byLargestLag, rowOf } from "./groups";
import { filterOf, type Readers, sortedPageOf } from "./page";

export const consumerReads: Readers<"consumers"> = {
  async consumers(input, ctx) {
    const { topic } = validateInput(topicInput, input);
    const [all, index] = await Promise.all([listedGroups(ctx), topicsByGroup(ctx)]);
    const owners = await ownersOf(ctx, "internalGroups");
    const readers = all.filter(
      ({ groupId: id }) => index.get(id)?.includes(topic) && owners.get(id)?.kind !== "service",
    );
    const page = sortedPageOf(input, readers, await textsForFilter(ctx, filterOf(input), { showsTopics: false }));
    // A group may have been deleted since it was listed.
    const groups = await Promise.all(page.rows.map(({ groupId }) => groupOf(ctx, groupId).catch(() => undefined)));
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
