import type { GroupRow, Lag } from "@moldau/console-api";
import { HttpError, validateInput } from "@moldau/services-kit";
import {
  applyReset,
  effectText,
  offsetsOfGroup,
  partitionName,
  planReset,
  resetEffect,
  type ResetTarget,
} from "@moldau/inspect";
import { integerLike, nullable, type Static, stringEnum, Type } from "@moldau/validation";
import { flag, int32, nonNegative, text } from "../input";
import { ownersOf, troublesOf } from "../pipeline/stages";
import { listedGroups, textsForFilter } from "./group-index";
import { type AnyGroup, groupOf, kindOf } from "./group-kinds";
import { filterOf, pageOf, type Readers, sortedPageOf, type Writers } from "./page";
import { textsOf } from "./row-texts";

/** The protocols of the groups in which the registry and Connect elect their leaders. */
const SERVICE_PROTOCOLS = ["sr", "moldau-connect"];
const TOPICS_MAX = 100;
const ASSIGNMENT_LENGTH_MAX = 500;
const RESET_PARTITIONS_MAX = 10_000;

const groupsInput = Type.Object({ sort: Type.Optional(stringEnum(["name", "lag"])), internal: flag });
const groupInput = Type.Object({ group: text });
const resetKind = stringEnum(["earliest", "latest", "time", "offset", "shift"]);
const previewInput = Type.Object({
  to: resetKind,
  group: text,
  topic: Type.Optional(text),
  partition: Type.Optional(nonNegative),
});
const positionInput = Type.Object({ value: nonNegative });
const shiftInput = Type.Object({ value: integerLike({ minimum: Number.MIN_SAFE_INTEGER }) });
const resetInput = Type.Object({
  group: text,
  keepFinished: Type.Boolean(),
  effect: Type.Object({ repeated: nonNegative, skipped: nonNegative, isEstimate: Type.Boolean() }),
  offsets: Type.Array(
    Type.Object({
      topic: text,
      partition: int32,
      before: nullable(nonNegative),
      after: nonNegative,
      clamped: Type.Boolean(),
    }),
  ),
});

export const groupReads: Readers<"groups" | "group" | "offsets" | "members" | "reset-preview"> = {
  /** Sorts by the coordinators' estimates of the lag, and reads the exact lag only for the groups of the requested page. */
  async groups(input, ctx) {
    const { sort, internal } = validateInput(groupsInput, input);
    const byLag = sort !== "name";
    const [all, owners, troubles, estimates] = await Promise.all([
      listedGroups(ctx),
      ownersOf(ctx, "internalGroups"),
      troublesOf(ctx, "queue", "streams"),
      byLag ? ctx.reportsIfAllowed().then((clusterReports) => clusterReports?.lagSeconds()) : undefined,
    ]);
    // The group of a query or a sink stays in the list under its owner's name, because its lag matters.
    const isInternal = ({ groupId, protocolType }: (typeof all)[number]) => {
      const owner = owners.get(groupId);
      return owner
        ? owner.kind === "service"
        : groupId.startsWith("_moldau-") || SERVICE_PROTOCOLS.includes(protocolType);
    };
    const sorted = all
      .filter((group) => internal === "true" || !isInternal(group))
      .sort((a, b) => (estimates?.get(b.groupId) ?? 0) - (estimates?.get(a.groupId) ?? 0));
    const page = pageOf(input, sorted, await textsForFilter(ctx, filterOf(input), { showsTopics: true }));
    const rows = await Promise.all(
      page.rows.map(({ groupId: id, state, type }) =>
        // A user may be allowed to list a group, but not to describe it.
        groupOf(ctx, id).then(rowOf, (): GroupRow => ({
          id,
          kind: kindOf(type),
          state,
          members: null,
          topics: [],
          lag: null,
          lagSeconds: null,
        })),
      ),
    );
    for (const row of rows) Object.assign(row, { owner: owners.get(row.id), trouble: troubles.get(row.id) });
    return { ...page, rows: byLag ? rows.sort(byLargestLag) : rows };
  },

  async group(input, ctx) {
    const group = await groupOf(ctx, validateInput(groupInput, input).group);
    const rebalances = group.rebalances
      .map(({ members, ...facts }) => ({ ...facts, slowest: members.at(-1) ?? null }))
      .reverse();
    const { type, protocol: assignor, coordinator, queue, topology } = group;
    const trouble = (await troublesOf(ctx, "queue", "streams")).get(group.groupId);
    return { ...rowOf(group), trouble, type, assignor, coordinator, queue, topology, rebalances };
  },

  offsets: async (input, ctx) =>
    pageOf(
      input,
      (await groupOf(ctx, validateInput(groupInput, input).group)).partitions.toSorted(byLargestLag),
      textsOf.offsets,
    ),

  async members(input, ctx) {
    const { members } = await groupOf(ctx, validateInput(groupInput, input).group);
    const rows = members.map(({ memberId, instanceId, clientId, host, assignment, tasks }) => {
      const text = assignment.map(({ topic, partitions }) => `${topic}: ${partitions.join(", ")}`).join("; ");
      return {
        memberId,
        instanceId,
        clientId,
        host,
        partitions: assignment.reduce((sum, { partitions }) => sum + partitions.length, 0),
        assignment: shortened(text),
        tasks: tasks === undefined ? null : shortened(tasks),
      };
    });
    return sortedPageOf(input, rows, textsOf.members);
  },

  async "reset-preview"(input, ctx) {
    const preview = validateInput(previewInput, input);
    const target = targetOf(preview.to, input);
    const group = await offsetsOfGroup(ctx.admin, preview.group);
    const committed = await group.read();
    const named = preview.topic === undefined ? undefined : await ctx.topic(preview.topic);
    const partitions = (named?.partitions.map(({ partition }) => ({ topic: named.name, partition })) ?? committed)
      .filter(({ partition }) => partition === (preview.partition ?? partition))
      .sort((a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition);
    if (partitions.length === 0)
      throw new HttpError(400, "there is no such partition, or the group has no committed offsets");
    if (partitions.length > RESET_PARTITIONS_MAX)
      throw new HttpError(
        400,
        `these are more than ${RESET_PARTITIONS_MAX} partitions: choose a topic, or use moldau group reset-offsets`,
      );
    const plan = await planReset(ctx.admin, target, { partitions, committed });
    const effect = await resetEffect(ctx.admin, group, plan);
    return { ...plan, effect, summary: `The group would ${effectText(effect, group)}.` };
  },
};

export const groupWrites: Writers<"reset"> = {
  /** Commits exactly what the preview showed. */
  async reset(input, { admin }) {
    const { group: id, effect: previewed, ...plan } = validateInput(resetInput, input);
    const group = await offsetsOfGroup(admin, id);
    if (group.members > 0)
      throw new HttpError(409, "the group has members, which would overwrite the change: stop them first");
    const now = new Map((await group.read()).map((at) => [partitionName(at), at.offset]));
    if (plan.offsets.some((at) => at.before !== (now.get(partitionName(at)) ?? null)))
      throw new HttpError(409, "the group's offsets have changed since the preview: preview again");
    // A queue can finish jobs while its start offsets stay where they are.
    const effect = group.isShare && !previewed.isEstimate ? await resetEffect(admin, group, plan) : undefined;
    if (
      effect?.isEstimate === false &&
      (effect.repeated !== previewed.repeated || effect.skipped !== previewed.skipped)
    )
      throw new HttpError(409, "the group's jobs have changed since the preview: preview again");
    await applyReset(group, plan);
  },
};

export function rowOf({ groupId, kind, state, members, partitions, lag, lagSeconds }: AnyGroup): GroupRow {
  const topics = [...new Set(partitions.map(({ topic }) => topic))].sort().slice(0, TOPICS_MAX);
  return { id: groupId, kind, state, members: members.length, topics, lag, lagSeconds };
}

/** Compares whole seconds, so that rows do not change places at each refresh. */
export function byLargestLag(a: Lag, b: Lag): number {
  return Math.floor(b.lagSeconds ?? -1) - Math.floor(a.lagSeconds ?? -1);
}

function shortened(text: string): string {
  return text.length > ASSIGNMENT_LENGTH_MAX ? `${text.slice(0, ASSIGNMENT_LENGTH_MAX)}…` : text;
}

function targetOf(kind: Static<typeof resetKind>, input: unknown): ResetTarget {
  if (kind === "time") return { kind, timestampMs: validateInput(positionInput, input).value };
  if (kind === "offset") return { kind, offset: validateInput(positionInput, input).value };
  return kind === "shift" ? { kind, by: validateInput(shiftInput, input).value } : { kind };
}
