import { KafkaError } from "@moldau/base";
import type { StreamsGroupDescribeResponse } from "@moldau/protocol";
import type { StreamsAssignment, StreamsGroupDescription, StreamsGroupMember, StreamsSubtopology } from "../api";
import { calls } from "../calls";
import { check } from "../client-error";
import type { Cluster } from "../cluster";

type DescribedGroup = StreamsGroupDescribeResponse["groups"][number];
type DescribedMember = DescribedGroup["members"][number];

/** Source: StreamsGroupDescribe (KIP-1071). */
export function describeStreamsGroups(cluster: Cluster, ids: readonly string[]): Promise<StreamsGroupDescription[]> {
  return Promise.all(
    ids.map((groupId) =>
      cluster.withCoordinator(groupId, async (ask) => {
        const [group] = (await ask(calls.streamsGroupDescribe, { groupIds: [groupId] })).groups;
        check(`streams group ${groupId}`, group?.errorCode ?? KafkaError.UNKNOWN_SERVER_ERROR, group?.errorMessage);
        return described(group!, (await cluster.coordinator(groupId)).nodeId);
      }),
    ),
  );
}

function described(group: DescribedGroup, coordinator: number): StreamsGroupDescription {
  const subtopologies = (group.topology?.subtopologies ?? []).map((each): StreamsSubtopology => ({
    subtopologyId: each.subtopologyId,
    sourceTopics: each.sourceTopics,
    repartitionSinkTopics: each.repartitionSinkTopics,
    repartitionSourceTopics: each.repartitionSourceTopics.map(({ name, partitions }) => ({ name, partitions })),
    changelogTopics: each.stateChangelogTopics.map(({ name, partitions }) => ({ name, partitions })),
  }));
  const inputTopics = new Map(
    subtopologies.map(({ subtopologyId, sourceTopics, repartitionSourceTopics }) => [
      subtopologyId,
      [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)],
    ]),
  );
  return {
    groupId: group.groupId,
    state: group.groupState,
    coordinator,
    assignor: group.assignorName ?? "",
    groupEpoch: group.groupEpoch,
    targetAssignmentEpoch: group.assignmentEpoch,
    topologyEpoch: group.topology?.epoch ?? -1,
    subtopologies,
    members: group.members.map((member) => describedMember(member, inputTopics)),
  };
}

function describedMember(member: DescribedMember, inputTopics: ReadonlyMap<string, string[]>): StreamsGroupMember {
  const { memberId, memberEpoch, instanceId, clientId, processId, userEndpoint } = member;
  return {
    memberId,
    memberEpoch,
    instanceId,
    clientId,
    host: member.clientHost,
    processId,
    endpoint: userEndpoint && { host: userEndpoint.host, port: userEndpoint.port },
    clientTags: Object.fromEntries(member.clientTags.map(({ key, value }) => [key, value])),
    tasks: tasksOf(member.assignment),
    targetTasks: tasksOf(member.targetAssignment),
    assignment: member.assignment.activeTasks.flatMap(({ subtopologyId, partitions }) =>
      (inputTopics.get(subtopologyId) ?? []).map((topic) => ({ topic, partitions: [...partitions] })),
    ),
  };
}

function tasksOf({ activeTasks, standbyTasks, warmupTasks }: DescribedMember["assignment"]): StreamsAssignment {
  return { active: activeTasks, standby: standbyTasks, warmup: warmupTasks };
}
