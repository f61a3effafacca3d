// Share groups and their offsets. Source: KIP-932, KIP-1226.
import { compareText, KafkaError } from "@moldau/base";
import type { DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponsePartition } from "@moldau/protocol";
import type { Admin, ShareGroupDescription, SharePartitionOffsets } from "../api";
import { check, type KafkaClientError, refused } from "../client-error";
import type { Cluster } from "../cluster";
import { readOffsets } from "../read-offsets";
import { shareCalls } from "../share/share-calls";
import { partitionName } from "../topic-partition";

export function describeShareGroups(cluster: Cluster, ids: readonly string[]): Promise<ShareGroupDescription[]> {
  return Promise.all(ids.map((groupId) => describeShareGroup(cluster, groupId)));
}

function describeShareGroup(cluster: Cluster, groupId: string): Promise<ShareGroupDescription> {
  return cluster.withCoordinator(groupId, async (ask) => {
    const [group] = (await ask(shareCalls.describe, { groupIds: [groupId] })).groups;
    const coordinator = (await cluster.coordinator(groupId)).nodeId;
    if (group === undefined || group.errorCode === KafkaError.GROUP_ID_NOT_FOUND) {
      const epochs = { groupEpoch: -1, targetAssignmentEpoch: -1 };
      return { groupId, state: "Dead", coordinator, ...epochs, assignor: "", members: [] };
    }
    check(`share group ${groupId}`, group.errorCode, group.errorMessage);
    return {
      groupId,
      state: group.groupState,
      coordinator,
      groupEpoch: group.groupEpoch,
      targetAssignmentEpoch: group.assignmentEpoch,
      assignor: group.assignorName,
      members: group.members.map((member) => ({
        memberId: member.memberId,
        memberEpoch: member.memberEpoch,
        clientId: member.clientId,
        host: member.clientHost,
        rack: member.rackId,
        subscribedTopics: member.subscribedTopicNames,
        assignment: member.assignment.topicPartitions.map(({ topicName, partitions }) => ({
          topic: topicName,
          partitions,
        })),
      })),
    };
  });
}

/** Returns an empty result for a group that does not exist. */
export function describeShareGroupOffsets(
  cluster: Cluster,
  groupId: string,
  { partitions }: NonNullable<Parameters<Admin["describeShareGroupOffsets"]>[1]> = {},
): Promise<SharePartitionOffsets[]> {
  const topics =
    partitions &&
    [...Map.groupBy(partitions, ({ topic }) => topic)].map(([topicName, list]) => ({
      topicName,
      partitions: list.map(({ partition }) => partition),
    }));
  return describeOffsets(cluster, { groupId, topics: topics ?? null }, { includeQueueFigures: true });
}

/** The lag of each partition of a group. It costs the leaders less than the other figures, which are null. */
export function describeShareGroupLags(cluster: Cluster, groupId: string): Promise<SharePartitionOffsets[]> {
  return describeOffsets(cluster, { groupId, topics: null }, { includeQueueFigures: false });
}

function describeOffsets(
  cluster: Cluster,
  wanted: DescribeShareGroupOffsetsRequest["groups"][number],
  { includeQueueFigures }: { includeQueueFigures: boolean },
): Promise<SharePartitionOffsets[]> {
  const { groupId } = wanted;
  return cluster.withCoordinator(groupId, async (ask) => {
    const [group] = (await ask(shareCalls.describeOffsets, { groups: [wanted], includeQueueFigures })).groups;
    if (group === undefined || group.errorCode === KafkaError.GROUP_ID_NOT_FOUND) return [];
    check(`offsets of share group ${groupId}`, group.errorCode, group.errorMessage);
    // Requests for jobs name a topic by its cached id, which must not be that of an earlier topic with the same name.
    for (const { topicName, topicId } of group.topics)
      if (cluster.topic(topicName)?.topicId !== topicId) cluster.forgetTopic(topicName);
    return group.topics
      .flatMap(({ topicName, partitions }) => partitions.map((each) => offsetsOf(groupId, topicName, each)))
      .sort((a, b) => compareText(a.topic, b.topic) || a.partition - b.partition);
  });
}

function offsetsOf(
  groupId: string,
  topic: string,
  data: DescribeShareGroupOffsetsResponsePartition,
): SharePartitionOffsets {
  const at = { topic, partition: data.partitionIndex };
  const known = (figure: number): number | null => (figure < 0 ? null : figure);
  return {
    ...at,
    error: errorOf(`offsets of share group ${groupId} for ${partitionName(at)}`, data),
    startOffset: data.startOffset,
    leaderEpoch: data.leaderEpoch,
    lag: known(data.lag),
    waiting: known(data.waiting),
    running: known(data.running),
    delayed: known(data.delayed),
    deadLettersPending: known(data.deadLettersPending),
    deadLetterProblem: data.deadLetterProblem || null,
    oldestTimestampMs: known(data.oldestTimestampMs),
  };
}

export async function alterShareGroupOffsets(
  cluster: Cluster,
  groupId: string,
  given: Parameters<Admin["alterShareGroupOffsets"]>[1],
  { keepFinished }: { keepFinished?: boolean | undefined } = {},
): ReturnType<Admin["alterShareGroupOffsets"]> {
  const offsets = readOffsets("alterShareGroupOffsets", given);
  const topics = [...Map.groupBy(offsets, ({ topic }) => topic)].map(([topicName, list]) => ({
    topicName,
    partitions: list.map(({ partition, offset }) => ({ partitionIndex: partition, startOffset: offset })),
  }));
  return cluster.withCoordinator(groupId, async (ask) => {
    const response = await ask(shareCalls.alterOffsets, { groupId, topics, keepFinished });
    check(`reset offsets of share group ${groupId}`, response.errorCode, response.errorMessage);
    const results = new Map(
      response.responses.flatMap(({ topicName: topic, partitions }) =>
        partitions.map((each) => [partitionName({ topic, partition: each.partitionIndex }), each]),
      ),
    );
    return offsets.map(({ topic, partition }) => {
      const name = partitionName({ topic, partition });
      const error = errorOf(`reset the offset of share group ${groupId} for ${name}`, results.get(name));
      return { topic, partition, error };
    });
  });
}

export function deleteShareGroupOffsets(
  cluster: Cluster,
  groupId: string,
  topics: readonly string[],
): ReturnType<Admin["deleteShareGroupOffsets"]> {
  return cluster.withCoordinator(groupId, async (ask) => {
    const request = { groupId, topics: topics.map((topicName) => ({ topicName })) };
    const response = await ask(shareCalls.deleteOffsets, request);
    check(`delete offsets of share group ${groupId}`, response.errorCode, response.errorMessage);
    return topics.map((topic) => {
      const result = response.responses.find(({ topicName }) => topicName === topic);
      return { topic, error: errorOf(`delete the offsets of share group ${groupId} for ${topic}`, result) };
    });
  });
}

function errorOf(
  what: string,
  result: { errorCode: number; errorMessage: string | null } | undefined,
): KafkaClientError | null {
  const code = result?.errorCode ?? KafkaError.UNKNOWN_SERVER_ERROR;
  return code === 0 ? null : refused(what, code, result?.errorMessage);
}
