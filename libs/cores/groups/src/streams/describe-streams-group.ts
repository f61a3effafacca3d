import { KafkaError } from "@moldau/base";
import type { CallId } from "@moldau/shards";
import type { GroupState } from "../group-state";
import type { Step } from "../step";
import type { DescribedStreamsGroup } from "./streams-calls";
import type { StreamsGroup } from "./streams-group";
import { ASSIGNOR_NAME } from "./target-assignment";
import { parseTaskId, type TaskId, taskListsOf } from "./tasks";
import type { InternalTopic } from "./topology";

/** StreamsGroupDescribe for one group, versions 0–1. Source: StreamsGroup.asDescribedGroup (KIP-1071, KIP-1357). */
export function describeStreamsGroup(
  state: GroupState,
  call: CallId,
  { groupId }: { groupId: string },
  step: Step,
): void {
  const group = state.streamsGroups.get(groupId);
  step.answer("streamsDescribe", call, group && described(state, group));
}

function described({ cluster }: GroupState, group: StreamsGroup): DescribedStreamsGroup {
  const isReady = group.configured(cluster).problem === undefined;
  const withCount = (topic: InternalTopic) =>
    isReady ? { ...topic, partitions: cluster.topic(topic.name)!.partitionCount } : topic;
  return {
    errorCode: KafkaError.NONE,
    errorMessage: null,
    groupId: group.groupId,
    groupState: group.state,
    groupEpoch: group.groupEpoch.epoch,
    assignmentEpoch: group.targetEpoch,
    assignorName: ASSIGNOR_NAME,
    topology: {
      epoch: group.topology.epoch,
      subtopologies: group.topology.subtopologies.map((each) => ({
        subtopologyId: each.subtopologyId,
        sourceTopics: each.sourceTopics,
        repartitionSinkTopics: each.repartitionSinkTopics,
        stateChangelogTopics: each.stateChangelogTopics.map(withCount),
        repartitionSourceTopics: each.repartitionSourceTopics.map(withCount),
      })),
    },
    members: [...group.members.values()].map(({ memberId, metadata, current }) => ({
      memberId,
      memberEpoch: current.memberEpoch,
      instanceId: metadata.instanceId,
      rackId: metadata.rackId,
      clientId: metadata.clientId,
      clientHost: metadata.clientHost,
      topologyEpoch: metadata.topologyEpoch,
      processId: metadata.processId,
      userEndpoint: metadata.userEndpoint,
      clientTags: [...metadata.clientTags],
      taskOffsets: offsetList(group.taskOffsets.get(memberId)?.offsets),
      taskEndOffsets: offsetList(group.taskOffsets.get(memberId)?.endOffsets),
      assignment: taskListsOf(current.assigned),
      targetAssignment: taskListsOf(group.targetOf(memberId)),
      isClassic: false,
    })),
    topologyDescription: null,
    topologyDescriptionStatus: 0,
  };
}

function offsetList(offsets: ReadonlyMap<TaskId, number> | undefined) {
  return [...(offsets ?? [])].map(([task, offset]) => ({ ...parseTaskId(task), offset }));
}
