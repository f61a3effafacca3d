import { compareText } from "@moldau/base";
import type { Admin, CommittedOffset, GroupDescription } from "@moldau/client";
import { partitionName, type TopicPartition } from "@moldau/health";
import { endOffsetsWhereKnown, firstOffsetsWhereKnown } from "./offsets";

export interface PartitionLag extends TopicPartition {
  /** Null if nothing was committed. */
  committed: number | null;
  /** Null if unknown, e.g. for a partition without a leader, or of a deleted topic. */
  end: number | null;
  /** The records between `committed` and `end`, or all that the partition has if nothing was committed; null if unknown. */
  lag: number | null;
  /** Age of the oldest of these records that still exists; null if unknown. */
  lagSeconds: number | null;
  memberId: string | null;
  clientId: string | null;
  host: string | null;
}

export interface LagFigures {
  /** Sum over the partitions with a known lag; null if there are none. */
  lag: number | null;
  /** Maximum over the partitions; null if unknown. */
  lagSeconds: number | null;
  partitions: PartitionLag[];
}

export interface GroupLag extends GroupDescription, LagFigures {}

const MARKERS_BYTES_MAX = 16 * 1024;

type Member = Pick<GroupDescription["members"][number], "memberId" | "clientId" | "host" | "assignment">;
type Position = TopicPartition & { offset: number };

interface LagFacts {
  committed: readonly CommittedOffset[];
  /** Where the lag of each partition begins. */
  positions: readonly Position[];
  /** Known end offsets, by partition name. */
  ends: ReadonlyMap<string, number>;
  /** Known timestamps of the first unread records, by partition name. */
  times: ReadonlyMap<string, number>;
  nowMs: number;
}

/**
 * Describes a group with its lag. The lag in seconds is null where the cluster cannot report it. Returns undefined if the group
 * does not exist.
 */
export async function readGroupLag(admin: Admin, id: string, nowMs: number): Promise<GroupLag | undefined> {
  const [[group], committed] = await Promise.all([admin.describeGroups([id]), admin.committedOffsets(id)]);
  // Kafka describes an unknown group as dead.
  if (!group || (group.state === "Dead" && committed.length === 0)) return undefined;
  return { ...group, ...(await readLag(admin, group.members, committed, nowMs)) };
}

/** The lag of the partitions that a group has committed, or has assigned to its members. */
export async function readLag(
  admin: Admin,
  members: readonly Member[],
  committed: readonly CommittedOffset[],
  nowMs: number,
): Promise<LagFigures> {
  const assigned = members.flatMap((member) =>
    member.assignment.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition }))),
  );
  const ends = await endOffsetsWhereKnown(admin, await withLeaders(admin, [...committed, ...assigned]));
  const known = assigned.filter((at) => ends.has(partitionName(at)));
  const positions = await positionsOf(admin, committed, known);
  const behind = positions.filter((at) => at.offset < (ends.get(partitionName(at)) ?? 0));
  const times = await unreadTimes(admin, behind);
  const past = async (at: Position) =>
    times.has(partitionName(at)) ? at : pastMarkers(admin, at, ends.get(partitionName(at)) ?? 0);
  return lagOf(members, { committed, positions: await Promise.all(positions.map(past)), ends, times, nowMs });
}

/** Moves a position past transaction markers. Many clients do not commit past the last marker, which must not count as lag. */
async function pastMarkers(admin: Admin, at: Position, end: number): Promise<Position> {
  if (at.offset >= end) return at;
  try {
    const { records, nextOffset } = await admin.readRecords(at, { bytesMax: MARKERS_BYTES_MAX });
    return records[Symbol.iterator]().next().done ? { ...at, offset: Math.max(at.offset, nextOffset) } : at;
  } catch {
    // The user may lack the Read permission.
    return at;
  }
}

/** The committed offsets, and the log start offsets of assigned partitions that have none. */
async function positionsOf(
  admin: Admin,
  committed: readonly CommittedOffset[],
  assigned: readonly TopicPartition[],
): Promise<Position[]> {
  const positions: Position[] = committed.filter(({ offset }) => offset >= 0);
  const names = new Set(positions.map(partitionName));
  const uncommitted = assigned.filter((at) => !names.has(partitionName(at)));
  const starts = await firstOffsetsWhereKnown(admin, uncommitted);
  for (const at of uncommitted) {
    const offset = starts.get(partitionName(at));
    if (offset !== undefined) positions.push({ ...at, offset });
  }
  return positions;
}

/**
 * Keeps the partitions that have a leader. A request for offsets would wait for any other partition until its time limit, and then
 * fails for all of them.
 */
async function withLeaders(admin: Admin, partitions: readonly TopicPartition[]): Promise<TopicPartition[]> {
  if (partitions.length === 0) return [];
  const topics = await admin
    .describeTopics([...new Set(partitions.map(({ topic }) => topic))])
    // The list of all topics leaves out those that are deleted or closed to this user, instead of failing.
    .catch(() => admin.describeTopics())
    .catch(() => []);
  const byName = new Map(topics.map(({ name, partitions }) => [name, partitions]));
  return partitions.filter(({ topic, partition }) => (byName.get(topic)?.[partition]?.leader ?? -1) >= 0);
}

/** Timestamps of the records that a group reads next. Where retention has overtaken it, that is the first one left. */
async function unreadTimes(admin: Admin, behind: readonly Position[]): Promise<Map<string, number>> {
  const timesAt = (positions: readonly Position[]) =>
    admin.recordTimestamps(positions).catch(() => new Map<string, number>());
  const times = await timesAt(behind);
  const unknown = behind.filter((at) => !times.has(partitionName(at)));
  const starts = await firstOffsetsWhereKnown(admin, unknown);
  const overtaken = unknown.flatMap((at) => {
    const offset = starts.get(partitionName(at)) ?? 0;
    return offset > at.offset ? [{ ...at, offset }] : [];
  });
  return overtaken.length === 0 ? times : new Map([...times, ...(await timesAt(overtaken))]);
}

/** Combines committed offsets, assignments and end offsets: one row for each partition that is committed or assigned. */
function lagOf(members: readonly Member[], { committed, positions, ends, times, nowMs }: LagFacts): LagFigures {
  const rows = new Map<string, PartitionLag>();
  const row = ({ topic, partition }: TopicPartition): PartitionLag => {
    const name = partitionName({ topic, partition });
    const known = rows.get(name);
    if (known) return known;
    const end = ends.get(name) ?? null;
    const entry = {
      topic,
      partition,
      committed: null,
      end,
      lag: null,
      lagSeconds: null,
      memberId: null,
      clientId: null,
      host: null,
    };
    rows.set(name, entry);
    return entry;
  };
  for (const commit of committed) if (commit.offset >= 0) row(commit).committed = commit.offset;
  for (const position of positions) {
    const entry = row(position);
    if (entry.end !== null) entry.lag = Math.max(0, entry.end - position.offset);
    const time = times.get(partitionName(position));
    if (entry.lag === 0) entry.lagSeconds = 0;
    else if (time !== undefined && time >= 0) entry.lagSeconds = Math.max(0, nowMs - time) / 1000;
  }
  for (const member of members) {
    for (const { topic, partitions } of member.assignment) {
      for (const partition of partitions) {
        Object.assign(row({ topic, partition }), {
          memberId: member.memberId,
          clientId: member.clientId,
          host: member.host,
        });
      }
    }
  }
  const partitions = [...rows.values()].sort((a, b) => compareText(a.topic, b.topic) || a.partition - b.partition);
  const lags = partitions.flatMap(({ lag }) => (lag === null ? [] : [lag]));
  const seconds = partitions.flatMap(({ lagSeconds }) => (lagSeconds === null ? [] : [lagSeconds]));
  return {
    lag: lags.length === 0 ? null : lags.reduce((sum, lag) => sum + lag, 0),
    lagSeconds: seconds.length === 0 ? null : Math.max(...seconds),
    partitions,
  };
}
