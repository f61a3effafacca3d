import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { HeartbeatRequest } from "@moldau/protocol";
import type { CallId } from "@moldau/shards";
import type { ClassicGroup } from "./classic-group";
import type { ClassicMember } from "./classic-member";
import { heartbeatConsumerGroup } from "../consumer/classic-members";
import type { GroupState } from "../group-state";
import { completeJoinIfAllJoined, removeMember, rebalanceOrCompleteJoin } from "./rebalance";
import type { Step } from "../step";
import { sessionKey } from "../timer-key";

/**
 * Heartbeat, versions 0–4: extends the session, and tells the member about a rebalance.
 * Source: GroupMetadataManager.classicGroupHeartbeat, expireClassicGroupMemberHeartbeat.
 */
export function heartbeat(state: GroupState, call: CallId, { body }: { body: HeartbeatRequest }, step: Step): void {
  const consumerGroup = state.consumerGroups.get(body.groupId);
  if (consumerGroup !== undefined) return heartbeatConsumerGroup(state, consumerGroup, call, body, step);
  const group = state.groups.get(body.groupId);
  step.answer("heartbeat", call, { errorCode: acceptHeartbeat(group, body, step) });
}

/** Returns the error code of the response, and extends the session if the member belongs to the current generation. */
function acceptHeartbeat(group: ClassicGroup | undefined, body: HeartbeatRequest, step: Step): KafkaErrorCode {
  if (body.groupId === "") return KafkaError.INVALID_GROUP_ID;
  if (group === undefined) return KafkaError.UNKNOWN_MEMBER_ID;
  const errorCode = group.checkMember(body.memberId, body.groupInstanceId);
  if (errorCode !== KafkaError.NONE) return errorCode;
  if (body.generationId !== group.generation) return KafkaError.ILLEGAL_GENERATION;
  if (group.state === "Empty") return KafkaError.UNKNOWN_MEMBER_ID;
  keepSession(group, body.memberId, step);
  return group.state === "PreparingRebalance" ? KafkaError.REBALANCE_IN_PROGRESS : KafkaError.NONE;
}

/** Extends the session of a member. */
export function keepSession(group: ClassicGroup, memberId: string, step: Step): void {
  const member = group.members.get(memberId);
  if (member !== undefined) step.scheduleIn(sessionKey(group.groupId, memberId), member.sessionTimeoutMs);
}

/** A session timed out. A member with a waiting call counts as alive, unless it waits in its first JoinGroup. */
export function onSessionTimer(state: GroupState, group: ClassicGroup, memberId: string, step: Step): void {
  // The client got this id with MEMBER_ID_REQUIRED, but never joined with it. A group that was created only for that client is
  // removed.
  if (group.pendingJoin.has(memberId)) {
    group.remove(memberId);
    if (group.isBlank && !state.hasOffsets(group.groupId)) state.groups.delete(group.groupId);
    else completeJoinIfAllJoined(group, step);
    return;
  }
  const member = group.members.get(memberId);
  if (member === undefined) return;
  const waits = member.awaitingJoin.length > 0 || member.awaitingSync.length > 0;
  if (waits && !member.isNew) return;
  removeMember(group, member, step, describeExpiry(member));
  rebalanceOrCompleteJoin(group, state.config, step, `member ${memberId} failed: no heartbeat within its session`);
}

function describeExpiry(member: ClassicMember): string {
  return member.isNew ? "its first JoinGroup took too long" : `no heartbeat for ${member.sessionTimeoutMs} ms`;
}
