import type { Admin } from "@moldau/client";
import type { GroupRow, Lag } from "@moldau/console-api";
import { HttpError, validateInput } from "@moldau/services-kit";
import { type GroupLag, partitionName, planReset, readGroupLag, type ResetTarget } from "@moldau/inspect";
import { integerLike, nullable, type Static, stringEnum, Type } from "@moldau/validation";
import type { UserContext } from "../access/user-context";
import { nonNegative, text } from "../input";
import { pageOf, type Readers, sortedPageOf, type Writers } from "./page";

const TOPICS_MAX = 100;
const ASSIGNMENT_LENGTH_MAX = 500;
const RESET_PARTITIONS_MAX = 10_000;

const groupsInput = Type.Object({ sort: Type.Optional(stringEnum(["name", "lag"])) });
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
  offsets: Type.Array(
    Type.Object({
      topic: text,
      partition: integerLike({ maximum: 2 ** 31 - 1 }),
      before: nullable(nonNegative),
      after: nonNegative,
    }),
  ),
});

export const groupReads: Readers<"groups" | "group" | "offsets" | "members" | "reset-preview"> = {
  /** The coordinators' estimates choose the page; only its groups are examined. */
  async groups(input, ctx) {
    const byLag = validateInput(groupsInput, input).sort !== "name";
    const [all, estimates] = await Promise.all([
      ctx.cache.get("groups", () => ctx.admin.listGroups()),
      byLag ? ctx.clusterReportsIfAllowed().then((clusterReports) => clusterReports?.lagSeconds()) : undefined,
    ]);
    const sorted = all.toSorted((a, b) => (estimates?.get(b.groupId) ?? 0) - (estimates?.get(a.groupId) ?? 0));
    const page = pageOf(input, sorted, ({ groupId }) => groupId);
    const rows = await Promise.all(
      page.rows.map(({ groupId: id, state }) =>
        // A user may be allowed to list a group, but not to describe it.
        groupOf(ctx, id).then(rowOf, (): GroupRow => ({
          id,
          state,
          members: null,
          topics: [],
          lag: null,
          lagSeconds: null,
        })),
      ),
    );
    return { ...page, rows: byLag ? rows.sort(byLargestLag) : rows };
  },

  async group(input, ctx) {
    const group = await groupOf(ctx, validateInput(groupInput, input).group);
    const rebalances = group.rebalances
      .map(({ members, ...facts }) => ({ ...facts, slowest: members.at(-1) ?? null }))
      .reverse();
    return { ...rowOf(group), type: group.type, assignor: group.protocol, coordinator: group.coordinator, rebalances };
  },

  offsets: async (input, ctx) =>
    pageOf(
      input,
      (await groupOf(ctx, validateInput(groupInput, input).group)).partitions.toSorted(byLargestLag),
      partitionName,
    ),

  async members(input, ctx) {
    const { members } = await groupOf(ctx, validateInput(groupInput, input).group);
    const page = sortedPageOf(input, members, ({ clientId, memberId, host }) => `${clientId} ${memberId} ${host}`);
    const rows = page.rows.map(({ memberId, instanceId, clientId, host, assignment }) => {
      const text = assignment.map(({ topic, partitions }) => `${topic}: ${partitions.join(", ")}`).join("; ");
      return {
        memberId,
        instanceId,
        clientId,
        host,
        partitions: assignment.reduce((sum, { partitions }) => sum + partitions.length, 0),
        assignment: text.length > ASSIGNMENT_LENGTH_MAX ? `${text.slice(0, ASSIGNMENT_LENGTH_MAX)}…` : text,
      };
    });
    return { ...page, rows };
  },

  async "reset-preview"(input, ctx) {
    const preview = validateInput(previewInput, input);
    const target = targetOf(preview.to, input);
    const committed = await committedBy(ctx.admin, preview.group);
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
    return planReset(ctx.admin, target, { partitions, committed });
  },
};

export const groupWrites: Writers<"reset"> = {
  /** Commits exactly what the preview showed. */
  async reset(input, { admin }) {
    const { group: id, offsets: rows } = validateInput(resetInput, input);
    const offsets = rows.map(({ topic, partition, before, after }) => ({
      topic,
      partition,
      before: before ?? undefined,
      offset: after,
    }));
    const [group] = await admin.describeGroups([id]);
    if (group !== undefined && group.members.length > 0)
      throw new HttpError(409, "the group has members, which would overwrite the change: stop them first");
    const now = new Map((await committedBy(admin, id)).map((at) => [partitionName(at), at.offset]));
    if (offsets.some((at) => at.before !== now.get(partitionName(at))))
      throw new HttpError(409, "the group's offsets have changed since the preview: preview again");
    await admin.commitOffsets(id, offsets);
  },
};

async function groupOf({ cache, admin }: UserContext, id: string): Promise<GroupLag> {
  const group = await cache.get(`group ${id}`, () => readGroupLag(admin, id, Date.now()));
  if (group === undefined) throw new HttpError(404, `group ${id} does not exist`);
  return group;
}

function rowOf({ groupId, state, members, partitions, lag, lagSeconds }: GroupLag): GroupRow {
  const topics = [...new Set(partitions.map(({ topic }) => topic))].slice(0, TOPICS_MAX);
  return { id: groupId, state, members: members.length, topics, lag, lagSeconds };
}

/** Compares whole seconds, so that rows do not change places at each refresh. */
function byLargestLag(a: Lag, b: Lag): number {
  return Math.floor(b.lagSeconds ?? -1) - Math.floor(a.lagSeconds ?? -1);
}

async function committedBy(admin: Admin, id: string) {
  return (await admin.committedOffsets(id)).filter(({ offset }) => offset >= 0);
}

function targetOf(kind: Static<typeof resetKind>, input: unknown): ResetTarget {
  if (kind === "time") return { kind, timestampMs: validateInput(positionInput, input).value };
  if (kind === "offset") return { kind, offset: validateInput(positionInput, input).value };
  return kind === "shift" ? { kind, by: validateInput(shiftInput, input).value } : { kind };
}
