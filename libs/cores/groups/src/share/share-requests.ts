import { KafkaError } from "@moldau/base";
import { topicPartitionsOf } from "../consumer/assignment";
import type { GroupState } from "../group-state";
import type { Step } from "../step";
import { findShareGroup } from "./find-share-group";
import { SHARE_ASSIGNOR } from "./share-assignment";
import type { DescribedShareGroup, ShareCalls, ShareRequest } from "./share-calls";
import { shareHeartbeat } from "./share-heartbeat";
import {
  beginDelete,
  beginInitialize,
  beginReset,
  endDelete,
  endInitialize,
  partitionsWithState,
} from "./state-partitions";

/** Passes a call about a share group to the function that implements it, and returns its reply. */
export function decideShareRequest(
  state: GroupState,
  request: ShareRequest,
  step: Step,
): ShareCalls[keyof ShareCalls]["reply"] {
  switch (request.call) {
    case "shareHeartbeat":
      return shareHeartbeat(state, request, step);
    case "shareDescribe":
      return describeShareGroup(state, request.groupId);
    case "sharePartitions":
      return partitionsWithState(state, state.shareGroups.get(request.groupId));
    case "shareBeginInitialize":
      return beginInitialize(state, request, step);
    case "shareBeginReset":
      return beginReset(state, request, step);
    case "shareEndInitialize":
      return endInitialize(state, request, step);
    case "shareBeginDelete":
      return beginDelete(state, request, step);
    case "shareEndDelete":
      return endDelete(state, request, step);
  }
}

/** Source: ShareGroup.asDescribedGroup. */
function describeShareGroup(state: GroupState, groupId: string): DescribedShareGroup {
  if (groupId === "") return { groupId, errorCode: KafkaError.INVALID_GROUP_ID };
  const group = findShareGroup(state, groupId);
  if ("errorCode" in group) return { groupId, ...group };
  return {
    errorCode: KafkaError.NONE,
    groupId,
    groupState: group.state,
    groupEpoch: group.epochs.epoch,
    assignmentEpoch: group.epochs.assignmentEpoch,
    assignorName: SHARE_ASSIGNOR,
    members: [...group.members.values()].map((member) => ({
      memberId: member.memberId,
      rackId: member.rackId,
      memberEpoch: member.memberEpoch,
      clientId: member.clientId,
      clientHost: member.clientHost,
      subscribedTopicNames: member.subscribedTopicNames,
      assignment: {
        topicPartitions: topicPartitionsOf(member.assigned).flatMap((topic) => {
          const topicName = state.cluster.topicName(topic.topicId);
          return topicName === undefined ? [] : { topicName, ...topic };
        }),
      },
    })),
  };
}
