import type { Admin } from "@moldau/client";
import type { GroupRow, Lag, ResetQuery, ResetRow } from "@moldau/console-api";
import { HttpError } from "@moldau/services-kit";
import { type GroupLag, partitionName, planReset, readGroupLag, type ResetTarget } from "@moldau/inspect";
import type { Visitor } from "../access/visitor";
import type { Given } from "../given";
import { pageOf, type Readers, sortedPageOf, type Writers } from "./page";

const TOPICS_MAX = 100;
const ASSIGNMENT_LENGTH_MAX = 500;
const RESET_PARTITIONS_MAX = 10_000;

export const groupReads: Readers<"groups" | "group" | "offsets" | "members" | "reset-preview"> = {
  /** The coordinators' estimates choose the page; only its groups are examined. */
  async groups(given, visitor) {
    const byLag = given.oneOf("sort", ["name", "lag"], "lag") === "lag";
    const [all, estimates] = await Promise.all([
      visitor.recent.get("groups", () => visitor.admin.listGroups()),
      byLag ? visitor.insideIfAllowed().then((inside) => inside?.lagSeconds()) : undefined,
    ]);
    const sorted = all.toSorted((a, b) => (estimates?.get(b.groupId) ?? 0) - (estimates?.get(a.groupId) ?? 0));
    const page = pageOf(given, sorted, ({ groupId }) => groupId);
    const rows = await Promise.all(
      page.rows.map(({ groupId: id, state }) =>
        // A user may be allowed to list a group, but not to describe it.
        groupOf(visitor, id).then(rowOf, (): GroupRow => ({
          id,
          state,
          members: null,
          topics: [],
          lag: null,
          lagSeconds: null,
        })),
      ),
    );
    return { ...page, rows: byLag ? rows.sort(furthestBehind) : rows };
  },

  async group(given, visitor) {
    const group = await groupOf(visitor, given.text("group"));
    const rebalances = group.rebalances
      .map(({ members, ...facts }) => ({ ...facts, slowest: members.at(-1) ?? null }))
      .reverse();
    return { ...rowOf(group), type: group.type, assignor: group.protocol, coordinator: group.coordinator, rebalances };
  },

  offsets: async (given, visitor) =>
    pageOf(given, (await groupOf(visitor, given.text("group"))).partitions.toSorted(furthestBehind), partitionName),

  async members(given, visitor) {
    const { members } = await groupOf(visitor, given.text("group"));
    const page = sortedPageOf(given, members, ({ clientId, memberId, host }) => `${clientId} ${memberId} ${host}`);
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

  async "reset-preview"(given, visitor) {
    const target = targetOf(given);
    const committed = await committedBy(visitor.admin, given.text("group"));
    const named = given.has("topic") ? await visitor.topic(given.text("topic")) : undefined;
    const partitions = (named?.partitions.map(({ partition }) => ({ topic: named.name, partition })) ?? committed)
      .filter(({ partition }) => partition === given.whole("partition", { absent: partition }))
      .sort((a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition);
    if (partitions.length === 0)
      throw new HttpError(400, "there is no such partition, or the group has no committed offsets");
    if (partitions.length > RESET_PARTITIONS_MAX)
      throw new HttpError(
        400,
        `these are more than ${RESET_PARTITIONS_MAX} partitions: choose a topic, or use moldau group reset-offsets`,
      );
    return planReset(visitor.admin, target, { partitions, committed });
  },
};

export const groupWrites: Writers<"reset"> = {
  /** Commits exactly what the preview showed. */
  async reset(given, { admin }) {
    const id = given.text("group");
    const offsets = given.list<ResetRow>("offsets").map((row) => ({
      topic: row.text("topic"),
      partition: row.whole("partition", { max: 2 ** 31 - 1 }),
      before: row.isNull("before") ? undefined : row.whole("before"),
      offset: row.whole("after"),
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

async function groupOf({ recent, admin }: Visitor, id: string): Promise<GroupLag> {
  const group = await recent.get(`group ${id}`, () => readGroupLag(admin, id, Date.now()));
  if (group === undefined) throw new HttpError(404, `group ${id} does not exist`);
  return group;
}

function rowOf({ groupId, state, members, partitions, lag, lagSeconds }: GroupLag): GroupRow {
  const topics = [...new Set(partitions.map(({ topic }) => topic))].slice(0, TOPICS_MAX);
  return { id: groupId, state, members: members.length, topics, lag, lagSeconds };
}

/** In whole seconds, so that rows do not change places at each refresh. */
function furthestBehind(a: Lag, b: Lag): number {
  return Math.floor(b.lagSeconds ?? -1) - Math.floor(a.lagSeconds ?? -1);
}

async function committedBy(admin: Admin, id: string) {
  return (await admin.committedOffsets(id)).filter(({ offset }) => offset >= 0);
}

function targetOf(given: Given<ResetQuery>): ResetTarget {
  const kind = given.oneOf("to", ["earliest", "latest", "time", "offset", "shift"]);
  if (kind === "time") return { kind, timestampMs: given.whole("value") };
  if (kind === "offset") return { kind, offset: given.whole("value") };
  return kind === "shift" ? { kind, by: given.whole("value", { min: Number.MIN_SAFE_INTEGER }) } : { kind };
}
