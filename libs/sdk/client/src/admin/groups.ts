import { KafkaError, nearestSafeInteger } from "@moldau/base";
import {
  callTag,
  type ConsumerGroupDescribeResponseAssignment,
  type DescribeGroupsResponseDescribedGroup,
  readResponseTag,
} from "@moldau/protocol";
import type { Admin, ClassicGroup, CommittedOffset, GroupDescription } from "../api";
import { calls } from "../calls";
import { check, isClientError } from "../client-error";
import type { Ask, Cluster } from "../cluster";
import { readAssignment } from "../consumer/consumer-protocol";
import { partitionName } from "../topic-partition";

type ListedGroup = Awaited<ReturnType<Admin["listGroups"]>>[number];

const CONSUMER_PROTOCOL = "consumer";
const DEAD = "Dead";
/** From this version on, DescribeGroups is a flexible message. */
const TAGS_SINCE_VERSION = 5;

/** Each coordinator knows only its own groups, so every node is asked. */
export function listGroups(
  cluster: Cluster,
  { states = [], types = [] }: NonNullable<Parameters<Admin["listGroups"]>[0]> = {},
): Promise<ListedGroup[]> {
  const passes = (wanted: readonly string[], value: string): boolean =>
    wanted.length === 0 || wanted.some((word) => word.toLowerCase() === value.toLowerCase());
  return cluster.retry(async () => {
    await cluster.metadata([]);
    const lists = await Promise.all(
      cluster.nodes().map(async ({ nodeId }) => {
        const answer = await cluster.call(nodeId, calls.listGroups, (version) => ({
          ...(version >= 4 ? { statesFilter: [...states] } : {}),
          ...(version >= 5 ? { typesFilter: [...types] } : {}),
        }));
        check(`groups of node ${nodeId}`, answer.errorCode);
        return answer.groups
          .map(({ groupId, protocolType, groupState, groupType }): ListedGroup => ({
            groupId,
            protocolType,
            state: groupState,
            type: groupType,
            coordinator: nodeId,
          }))
          .filter(({ state, type }) => passes(states, state) && passes(types, type));
      }),
    );
    // A gateway answers for several coordinators, so two nodes may list the same group.
    const byId = new Map(lists.flat().map((group) => [group.groupId, group]));
    return [...byId.values()].sort((a, b) => (a.groupId < b.groupId ? -1 : 1));
  });
}

/** A group that does not exist is described as "Dead", as Kafka's older versions of the call do. */
export function describeGroups(cluster: Cluster, ids: readonly string[]): Promise<GroupDescription[]> {
  return Promise.all(
    ids.map((groupId) =>
      cluster.withCoordinator(groupId, async (ask) => {
        const answer = await ask(calls.describeGroups, (version) => ({
          groups: [groupId],
          ...(version >= TAGS_SINCE_VERSION ? { unknownTags: [callTag("rebalances", true)] } : {}),
        }));
        const group = answer.groups.find((candidate) => candidate.groupId === groupId);
        const coordinator = (await cluster.coordinator(groupId)).nodeId;
        const missing = group === undefined || group.errorCode === KafkaError.GROUP_ID_NOT_FOUND;
        if (!missing) check(`group ${groupId}`, group.errorCode, group.errorMessage);
        if (!missing && group.groupState !== DEAD) return described(group, coordinator);
        return (await describeConsumerGroup(ask, groupId, coordinator)) ?? deadGroup(groupId, coordinator);
      }),
    ),
  );
}

export function describeClassicGroup(cluster: Cluster, groupId: string): Promise<ClassicGroup> {
  return cluster.withCoordinator(groupId, async (ask) => {
    const [group] = (await ask(calls.describeGroups, { groups: [groupId] })).groups;
    if (group === undefined || group.errorCode === KafkaError.GROUP_ID_NOT_FOUND) {
      return { state: DEAD, protocolType: "", protocol: "", members: [] };
    }
    check(`group ${groupId}`, group.errorCode, group.errorMessage);
    const { groupState: state, protocolType, protocolData: protocol, members } = group;
    return { state, protocolType, protocol, members };
  });
}

/** A KIP-848 group, which DescribeGroups reports as dead; undefined if there is none, or the cluster does not know such groups. */
async function describeConsumerGroup(
  ask: Ask,
  groupId: string,
  coordinator: number,
): Promise<GroupDescription | undefined> {
  let group;
  try {
    const answer = await ask(calls.consumerGroupDescribe, {
      groupIds: [groupId],
      unknownTags: [callTag("rebalances", true)],
    });
    group = answer.groups.find((candidate) => candidate.groupId === groupId);
  } catch (error) {
    if (isClientError(error, KafkaError.UNSUPPORTED_VERSION)) return undefined;
    throw error;
  }
  const { GROUP_ID_NOT_FOUND, UNSUPPORTED_VERSION } = KafkaError;
  if (group === undefined || group.errorCode === GROUP_ID_NOT_FOUND || group.errorCode === UNSUPPORTED_VERSION) {
    return undefined;
  }
  check(`group ${groupId}`, group.errorCode, group.errorMessage);
  return {
    groupId,
    type: "consumer",
    state: group.groupState,
    protocolType: CONSUMER_PROTOCOL,
    protocol: group.assignorName,
    coordinator,
    groupEpoch: group.groupEpoch,
    targetAssignmentEpoch: group.assignmentEpoch,
    members: group.members.map(({ memberId, instanceId, clientId, clientHost, assignment, ...member }) => ({
      memberId,
      instanceId,
      clientId,
      host: clientHost,
      assignment: partitionsOf(assignment),
      memberEpoch: member.memberEpoch,
      targetAssignment: partitionsOf(member.targetAssignment),
      // `memberType` is -1 if the coordinator is too old to report it, and 0 if the member still uses the classic protocol.
      ...(member.memberType < 0 ? {} : { upgraded: member.memberType === 1 }),
    })),
    rebalances: readResponseTag("rebalances", group.unknownTags) ?? [],
  };
}

function partitionsOf({ topicPartitions }: ConsumerGroupDescribeResponseAssignment): {
  topic: string;
  partitions: number[];
}[] {
  return topicPartitions.map(({ topicName, partitions }) => ({ topic: topicName, partitions }));
}

function deadGroup(groupId: string, coordinator: number): GroupDescription {
  return {
    groupId,
    type: "classic",
    state: DEAD,
    protocolType: "",
    protocol: "",
    coordinator,
    members: [],
    rebalances: [],
  };
}

function described(group: DescribeGroupsResponseDescribedGroup, coordinator: number): GroupDescription {
  const { groupId, groupState, protocolType, protocolData } = group;
  const members = group.members.map((member) => ({
    memberId: member.memberId,
    instanceId: member.groupInstanceId,
    clientId: member.clientId,
    host: member.clientHost,
    assignment: protocolType === CONSUMER_PROTOCOL ? assignmentOf(member.memberAssignment) : [],
  }));
  const rebalances = readResponseTag("rebalances", group.unknownTags) ?? [];
  return {
    groupId,
    type: "classic",
    state: groupState,
    protocolType,
    protocol: protocolData,
    coordinator,
    members,
    rebalances,
  };
}

/** A member's assignment; empty if its bytes are not in the consumer protocol, whatever the group's protocol type says. */
function assignmentOf(bytes: Uint8Array): { topic: string; partitions: number[] }[] {
  try {
    return readAssignment(bytes);
  } catch {
    return [];
  }
}

export function deleteGroup(cluster: Cluster, id: string): Promise<void> {
  return cluster.withCoordinator(id, async (ask) => {
    const { results } = await ask(calls.deleteGroups, { groupsNames: [id] });
    check(`delete group ${id}`, results[0]?.errorCode ?? KafkaError.UNKNOWN_SERVER_ERROR);
  });
}

/** All committed offsets of a group; empty for a group that does not exist. */
export async function committedOffsets(
  cluster: Cluster,
  groupId: string,
  // `requireStable` is off by default, because a hanging transaction must not hide the group's position.
  { requireStable = false, partitions }: NonNullable<Parameters<Admin["committedOffsets"]>[1]> = {},
): Promise<CommittedOffset[]> {
  const byTopic = [...Map.groupBy(partitions ?? [], ({ topic }) => topic)];
  const wanted = new Map(byTopic.map(([topic, list]) => [topic, list.map(({ partition }) => partition)]));
  try {
    return await fetchCommitted(cluster, groupId, partitions === undefined ? null : wanted, requireStable);
  } catch (error) {
    if (isClientError(error, KafkaError.GROUP_ID_NOT_FOUND)) return [];
    throw error;
  }
}

/**
 * Committed offsets of a group, for these partitions or (null) for all. `requireStable` (KIP-447) waits for the end of
 * transactions that may change them.
 */
export function fetchCommitted(
  cluster: Cluster,
  groupId: string,
  topics: ReadonlyMap<string, readonly number[]> | null,
  requireStable = true,
): Promise<CommittedOffset[]> {
  const wanted = topics && [...topics].map(([name, partitionIndexes]) => ({ name, partitionIndexes }));
  return cluster.withCoordinator(groupId, async (ask) => {
    const answer = await ask(calls.offsetFetch, (version) =>
      version >= 8
        ? { groups: [{ groupId, topics: wanted }], requireStable }
        : { groupId, topics: wanted, requireStable: requireStable && version >= 7 },
    );
    const group = answer.groups.find((candidate) => candidate.groupId === groupId) ?? answer;
    check(`offsets of group ${groupId}`, group.errorCode);
    const committed: CommittedOffset[] = [];
    for (const { name, partitions } of group.topics) {
      for (const each of partitions) {
        const { partitionIndex, committedOffset, committedLeaderEpoch, metadata, errorCode } = each;
        const at = { topic: name, partition: partitionIndex };
        check(`offset of group ${groupId} for ${partitionName(at)}`, errorCode);
        committed.push({
          ...at,
          offset: nearestSafeInteger(committedOffset),
          leaderEpoch: committedLeaderEpoch,
          metadata: metadata ?? "",
          ...("movedFromOffset" in each &&
            each.movedFromOffset >= 0 && {
              movedFrom: { offset: each.movedFromOffset, leaderEpoch: each.movedFromLeaderEpoch },
            }),
        });
      }
    }
    return committed;
  });
}

/** Commits offsets for a group without members. For a group with members, it fails with UNKNOWN_MEMBER_ID. */
export function commitOffsets(
  cluster: Cluster,
  groupId: string,
  offsets: Parameters<Admin["commitOffsets"]>[1],
): Promise<void> {
  const topics = [...Map.groupBy(offsets, ({ topic }) => topic)].map(([name, list]) => ({
    name,
    partitions: list.map(({ partition, offset, metadata = "" }) => ({
      partitionIndex: partition,
      committedOffset: offset,
      committedMetadata: metadata,
    })),
  }));
  return cluster.withCoordinator(groupId, async (ask) => {
    const answer = await ask(calls.offsetCommit, {
      groupId,
      generationIdOrMemberEpoch: -1,
      memberId: "",
      topics,
    });
    for (const { name, partitions } of answer.topics) {
      for (const { partitionIndex, errorCode } of partitions) {
        check(`commit of group ${groupId} for ${partitionName({ topic: name, partition: partitionIndex })}`, errorCode);
      }
    }
  });
}
