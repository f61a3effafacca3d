import { KafkaError } from "@moldau/base";
import type { ShareGroupHeartbeatRequest } from "@moldau/protocol";
import { NO_PARTITIONS, sameAssignment, topicPartitionsOf } from "../consumer/assignment";
import { JOIN_EPOCH, LEAVE_EPOCH, sameNames, sortedNames } from "../consumer/consumer-member";
import { recordAndApply } from "../consumer/record-and-apply";
import type { GroupState } from "../group-state";
import type { Step } from "../step";
import { findOrCreateShareGroup, findShareGroup } from "./find-share-group";
import { raiseShareEpoch, updateShareTarget } from "./share-assignment";
import type { ShareCalls, ShareRejection } from "./share-calls";
import { newMember, type ShareGroup, type ShareMember } from "./share-group";
import { keepShareSession, removeShareMember } from "./share-sessions";
import { lacksState } from "./state-partitions";
import { outdatedSubscription } from "../consumer/outdated-subscription";

type Ask = ShareCalls["shareHeartbeat"]["ask"];
type Reply = ShareCalls["shareHeartbeat"]["reply"];

/** Clients choose a UUID as their member id. */
const MEMBER_ID_MAX = 36;
/** Kafka's MemberState.STABLE. A member of a share group has no other state, because it never revokes partitions. */
const STABLE = 0;

/**
 * ShareGroupHeartbeat, version 1 (KIP-932): a member joins (epoch 0), changes its subscription, gets its assignment, or
 * leaves (epoch -1). Source: GroupMetadataManager.shareGroupHeartbeat.
 */
export function shareHeartbeat(state: GroupState, ask: Ask, step: Step): Reply {
  const { body } = ask;
  const { groupId, memberId, memberEpoch } = body;
  const invalid = invalidField(body);
  if (invalid !== undefined) return { errorCode: KafkaError.INVALID_REQUEST, errorMessage: invalid };
  const group =
    memberEpoch === JOIN_EPOCH ? findOrCreateShareGroup(state, groupId, step) : findShareGroup(state, groupId);
  if ("errorCode" in group) return group;
  const rejection = checkMember(state, group, body);
  if (rejection !== undefined) return rejection;
  if (memberEpoch === LEAVE_EPOCH) {
    removeShareMember(state, group, { memberId, reason: "left" }, step);
    return { errorCode: KafkaError.NONE, memberId, memberEpoch };
  }
  const outdated = outdatedSubscription(state.cluster, group.members.get(memberId), ask);
  if (outdated !== undefined) return outdated;
  const before = updateMember(state, group, ask, step);
  keepShareSession(state, group, memberId, step);
  // Partitions can be assigned only when they have state in `__share_group_state`. The caller initializes it and repeats the
  // heartbeat.
  if (ask.mayInitialize && lacksState(state, group, before.subscribedTopicNames)) return "needsState";
  updateShareTarget(state, group, step);
  const member = adoptTarget(state, group, before, step);
  // A member at an older epoch has lost the response with its assignment.
  const knowsAssignment =
    memberEpoch === before.memberEpoch &&
    body.subscribedTopicNames === null &&
    sameAssignment(before.assigned, member.assigned);
  return {
    errorCode: KafkaError.NONE,
    memberId,
    memberEpoch: member.memberEpoch,
    heartbeatIntervalMs:
      state.cluster.overrides(groupId).shareHeartbeatIntervalMs ?? state.config.groupShareHeartbeatIntervalMs,
    assignment: knowsAssignment ? null : { topicPartitions: topicPartitionsOf(member.assigned) },
  };
}

function invalidField(body: ShareGroupHeartbeatRequest): string | undefined {
  if (body.groupId.trim() === "") return "The group id must not be empty.";
  if (body.memberId.trim() === "") return "The member id must not be empty.";
  if (body.memberId.length > MEMBER_ID_MAX) return `The member id must not exceed ${MEMBER_ID_MAX} characters.`;
  if (body.rackId?.trim() === "") return "The rack id must not be empty.";
  if (body.memberEpoch < LEAVE_EPOCH) return `The member epoch ${body.memberEpoch} is invalid.`;
  if (body.memberEpoch === JOIN_EPOCH && !body.subscribedTopicNames?.length) {
    return "A member that joins must subscribe to a topic.";
  }
  return undefined;
}

function checkMember(
  { config }: GroupState,
  { groupId, members }: ShareGroup,
  { memberId, memberEpoch }: ShareGroupHeartbeatRequest,
): ShareRejection | undefined {
  const member = members.get(memberId);
  if (member !== undefined) {
    if ([JOIN_EPOCH, LEAVE_EPOCH, member.memberEpoch, member.previousMemberEpoch].includes(memberEpoch))
      return undefined;
    const errorMessage = `Member ${memberId} is at epoch ${member.memberEpoch}, not ${memberEpoch}. It must join again.`;
    return { errorCode: KafkaError.FENCED_MEMBER_EPOCH, errorMessage };
  }
  if (memberEpoch !== JOIN_EPOCH) {
    return { errorCode: KafkaError.UNKNOWN_MEMBER_ID, errorMessage: `Group ${groupId} has no member ${memberId}.` };
  }
  if (members.size < config.groupShareMaxSize) return undefined;
  const errorMessage = `The group already has the maximum of ${config.groupShareMaxSize} members (group.share.max.size).`;
  return { errorCode: KafkaError.GROUP_MAX_SIZE_REACHED, errorMessage };
}

/** Records what the member reports about itself. */
function updateMember(state: GroupState, group: ShareGroup, { body, caller }: Ask, step: Step): ShareMember {
  const { groupId, memberId } = body;
  const known = group.members.get(memberId);
  const before = known ?? newMember(memberId);
  const value = {
    rackId: body.rackId ?? before.rackId,
    clientId: caller.clientId,
    clientHost: caller.clientHost,
    takesAllPartitions: body.takesAllPartitions,
    subscribedTopicNames:
      body.subscribedTopicNames === null ? before.subscribedTopicNames : [...sortedNames(body.subscribedTopicNames)],
  };
  const resubscribes =
    !sameNames(before.subscribedTopicNames, value.subscribedTopicNames) ||
    before.takesAllPartitions !== value.takesAllPartitions;
  const hasOtherClient = (["rackId", "clientId", "clientHost"] as const).some(
    (field) => before[field] !== value[field],
  );
  if (!resubscribes && !hasOtherClient) return before;
  recordAndApply(state, step, { kind: "share", name: "ShareGroupMemberMetadata", groupId, memberId, value });
  if (resubscribes) raiseShareEpoch(state, group, `member ${memberId} ${known ? "changes its topics" : "joins"}`, step);
  return group.members.get(memberId)!;
}

/** A member gets its whole target at once, since other members may have the same partitions. */
function adoptTarget(state: GroupState, group: ShareGroup, member: ShareMember, step: Step): ShareMember {
  const { groupId, epochs } = group;
  const { memberId } = member;
  if (member.memberEpoch === epochs.assignmentEpoch) return member;
  const value = {
    memberEpoch: epochs.assignmentEpoch,
    previousMemberEpoch: member.memberEpoch,
    state: STABLE,
    assignedPartitions: topicPartitionsOf(group.targets.get(memberId) ?? NO_PARTITIONS),
  };
  recordAndApply(state, step, { kind: "share", name: "ShareGroupCurrentMemberAssignment", groupId, memberId, value });
  return group.members.get(memberId)!;
}
