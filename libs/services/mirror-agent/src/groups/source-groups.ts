// Reads and writes the groups of the source.
import { hasCode, KafkaError } from "@moldau/base";
import type { MirrorOptions } from "@moldau/extensions";
import type { Admin } from "@moldau/client";
import { type GroupOffset, selectsGroup } from "@moldau/mirror";
import { forEachLimited } from "@moldau/timers";
import { type Source, SOURCE_TIMEOUT_MS } from "../source/source";
import { errorIn, groupCalls, isActiveState, isCommitted, offsetsIn } from "./group-calls";
import type { GroupRef } from "./local-groups";
import { REQUESTS_AT_ONCE } from "./scheduling";

export type ListedGroup = Awaited<ReturnType<Admin["listGroups"]>>[number];

export interface GroupAtSource {
  /** Undefined if the source has no such group. */
  readonly isShareGroup: boolean | undefined;
  readonly hasMembers: boolean;
  /** It has offsets or assignments in mirrored topics, or does not show which topics it uses. */
  readonly usesMirror: boolean;
  /** The mirrored topics that the group uses; undefined for a protocol without topics. */
  readonly topics: readonly string[] | undefined;
  /** The group's offsets in mirrored topics. */
  readonly offsets: readonly GroupOffset[];
}

interface Membership {
  readonly isShareGroup: boolean;
  readonly state: string;
  readonly protocolType: string;
  readonly members: readonly { readonly assignment: readonly { readonly topic: string }[] }[];
}

type IsMirrored = (topic: string) => boolean;

/** The protocols whose groups consume topics. Other protocols, such as that of Kafka Connect's workers, show no topics. */
const CONSUMING_PROTOCOLS: readonly string[] = ["", "consumer", "share", "streams"];
/** These services run in both clusters. The owner of their topics decides which of them works. */
const SERVICE_PROTOCOLS: readonly string[] = ["sr", "moldau-connect"];

function isOfService(groupId: string, protocolType: string): boolean {
  return (
    SERVICE_PROTOCOLS.includes(protocolType) ||
    (groupId.startsWith("_moldau-") && !CONSUMING_PROTOCOLS.includes(protocolType))
  );
}

/** The groups that the options select, by id. */
export async function listGroupsAt(source: Source, options: MirrorOptions): Promise<Map<string, ListedGroup>> {
  const groups = options.groups.length === 0 ? [] : await source.admin.listGroups();
  return new Map(
    groups
      .filter(({ groupId, protocolType }) => !isOfService(groupId, protocolType) && selectsGroup(options, groupId))
      .map((group) => [group.groupId, group]),
  );
}

/**
 * Returns the state of each group, or the error that prevented reading it. A group that is not `listed` is looked up, because
 * lists can be incomplete.
 */
export async function readGroupsAt(
  source: Source,
  groupIds: readonly string[],
  { listed, isMirrored }: { listed: ReadonlyMap<string, ListedGroup>; isMirrored: IsMirrored },
): Promise<Map<string, GroupAtSource | Error>> {
  const fetched = await fetchInBulk(
    source,
    groupIds.flatMap((groupId) => listed.get(groupId) ?? []),
  );
  const read = async (groupId: string): Promise<GroupAtSource> => {
    const { type = "", state = "", protocolType = "" } = listed.get(groupId) ?? {};
    // Before Kafka 2.6, lists have no states.
    if (state === "" || !CONSUMING_PROTOCOLS.includes(protocolType))
      return readGroupAt(source, groupId, { isMirrored });
    const isShareGroup = type === "share";
    const all = fetched.get(groupId) ?? (await offsetsAt(source, { groupId, isShareGroup }));
    const hasMembers = isActiveState(state);
    const needsAssignments = hasMembers && !all.some(({ topic }) => isMirrored(topic));
    const membership = needsAssignments ? await membershipAt(source, groupId, type) : undefined;
    return { ...usageOf(all, membership, isMirrored), isShareGroup, hasMembers };
  };
  const groups = new Map<string, GroupAtSource | Error>();
  await forEachLimited(groupIds, REQUESTS_AT_ONCE, async (groupId) => {
    groups.set(groupId, await read(groupId).catch((error: unknown) => error as Error));
  });
  return groups;
}

/** Reads the members first, so the offsets of an empty group include the last commit of each former member. */
export async function readGroupAt(
  source: Source,
  groupId: string,
  { isMirrored, requireStable = false }: { isMirrored: IsMirrored; requireStable?: boolean },
): Promise<GroupAtSource> {
  const membership = await membershipAt(source, groupId);
  const isShareGroup = membership?.isShareGroup;
  const hasMembers = membership !== undefined && isActiveState(membership.state);
  const group = { groupId, isShareGroup: isShareGroup === true };
  const all = await offsetsAt(source, group, { requireStable: requireStable && !hasMembers });
  return { ...usageOf(all, membership, isMirrored), isShareGroup, hasMembers };
}

function usageOf(all: readonly GroupOffset[], membership: Membership | undefined, isMirrored: IsMirrored) {
  const offsets = all.filter(({ topic }) => isMirrored(topic));
  const { members = [], state = "", protocolType = "" } = membership ?? {};
  if (!CONSUMING_PROTOCOLS.includes(protocolType) && all.length === 0)
    return { offsets, usesMirror: true, topics: undefined };
  const assigned = members.flatMap(({ assignment }) => assignment.map(({ topic }) => topic));
  // A new group that is rebalancing may be about to read any topic.
  const isUndecided = members.length > 0 && state !== "Stable" && assigned.length + all.length === 0;
  const topics = [...offsets.map(({ topic }) => topic), ...assigned.filter(isMirrored)];
  return { offsets, usesMirror: topics.length > 0 || isUndecided, topics };
}

/**
 * Describes a group's members at the source. Each type of group has its own request, and is unknown to the others. Undefined
 * if the group does not exist.
 */
async function membershipAt({ admin }: Source, groupId: string, type = ""): Promise<Membership | undefined> {
  const lookups = [
    { types: ["classic", "consumer"], describe: () => admin.describeGroups([groupId]) },
    { types: ["streams"], describe: () => admin.describeStreamsGroups([groupId]) },
    { types: ["share"], describe: () => admin.describeShareGroups([groupId]) },
  ];
  for (const { types, describe } of lookups.filter(({ types }) => type === "" || types.includes(type))) {
    try {
      const {
        state,
        members,
        protocolType = "",
      }: Pick<Membership, "state" | "members"> & Partial<Membership> = (await describe())[0]!;
      if (isOfService(groupId, protocolType)) return undefined;
      if (state !== "Dead") return { state, members, protocolType, isShareGroup: types.includes("share") };
    } catch (error) {
      if (!hasCode(error, KafkaError.GROUP_ID_NOT_FOUND, KafkaError.UNSUPPORTED_VERSION)) throw error;
    }
  }
  return undefined;
}

/** Reads a group's offsets at the source, including those of topics that are not mirrored. */
export async function offsetsAt(
  { admin }: Source,
  { groupId, isShareGroup }: GroupRef,
  options: { requireStable?: boolean } = {},
): Promise<GroupOffset[]> {
  const offsets = isShareGroup
    ? (await admin.describeShareGroupOffsets(groupId)).map(({ topic, partition, startOffset, error }) => {
        if (error !== null) throw error;
        return { topic, partition, offset: startOffset, metadata: "" };
      })
    : (await admin.committedOffsets(groupId, options)).map(({ topic, partition, offset, metadata }) => {
        return { topic, partition, offset, metadata };
      });
  return offsets.filter(isCommitted);
}

/** One request for each coordinator. The result omits the groups for which that fails, as it does before Kafka 3.0. */
async function fetchInBulk(source: Source, groups: readonly ListedGroup[]): Promise<Map<string, GroupOffset[]>> {
  const plain = groups.filter(({ type }) => type !== "share");
  const found = new Map<string, GroupOffset[]>();
  const fetchAt = async (nodeId: number) => {
    const own = plain.filter((each) => each.coordinator === nodeId).map(({ groupId }) => ({ groupId, topics: null }));
    const target = { nodeId, connection: 0, timeoutMs: SOURCE_TIMEOUT_MS };
    for (const group of (await source.client.request(target, groupCalls.fetch, { groups: own })).groups) {
      if (errorIn(group, group.topics) === KafkaError.NONE) found.set(group.groupId, offsetsIn(group));
    }
  };
  await Promise.allSettled([...new Set(plain.map(({ coordinator }) => coordinator))].map(fetchAt));
  return found;
}

/** Commits a group's offsets at the source, which rejects that while the group has members there. */
export async function writeOffsetsAt(
  source: Source,
  { groupId, isShareGroup }: GroupRef,
  offsets: readonly GroupOffset[],
): Promise<void> {
  const { admin } = source;
  if (offsets.length === 0) return;
  if (!isShareGroup) return admin.commitOffsets(groupId, offsets);
  const starts = offsets.map(({ topic, partition, offset }) => ({ topic, partition, offset }));
  const keepFinished = await source.isMoldau();
  for (const { error } of await admin.alterShareGroupOffsets(groupId, starts, { keepFinished }))
    if (error !== null) throw error;
}
