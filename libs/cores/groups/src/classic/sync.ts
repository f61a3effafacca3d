import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { Draft, SyncGroupRequest, SyncGroupResponse } from "@moldau/protocol";
import type { CallId } from "@moldau/shards";
import type { ClassicGroup } from "./classic-group";
import { type ClassicMember, copyBytes } from "./classic-member";
import { syncConsumerGroup } from "../consumer/classic-members";
import type { GroupCalls } from "../group-calls";
import type { GroupState } from "../group-state";
import { refuseAwaitingSync, startRebalance } from "./rebalance";
import type { Step } from "../step";
import { sessionKey, syncKey } from "../timer-key";
import { NO_CALLS, addWaitingCall } from "./waiting-calls";

/**
 * SyncGroup, versions 0–5: the leader sends the assignments of all members, and each member gets its own. All are answered when the record
 * with the assignments is committed, so that the generation survives a failure of the coordinator.
 * v3 instance ids, v5 protocol type and name (KIP-559).
 * Source: GroupMetadataManager.classicGroupSync, expirePendingSync.
 */
export function sync(state: GroupState, call: CallId, { body }: { body: SyncGroupRequest }, step: Step): void {
  const consumerGroup = state.consumerGroups.get(body.groupId);
  if (consumerGroup !== undefined) return syncConsumerGroup(state, consumerGroup, call, body, step);
  const group = state.groups.get(body.groupId);
  const errorCode = body.groupId === "" ? KafkaError.INVALID_GROUP_ID : checkSync(group, body);
  if (group === undefined || errorCode !== KafkaError.NONE) return step.answer("sync", call, { errorCode });
  const member = group.members.get(body.memberId) as ClassicMember;

  group.pendingSync.delete(member.memberId);
  if (group.pendingSync.size === 0) step.cancel(syncKey(group.groupId));
  if (group.state === "Stable") return step.answer("sync", call, syncReply(group, member.assignment));

  const awaitingSync = addWaitingCall(member.awaitingSync, call, (oldest) =>
    step.answer("sync", oldest, { errorCode: KafkaError.REBALANCE_IN_PROGRESS }),
  );
  group.put({ ...member, awaitingSync });
  if (group.leaderId === member.memberId) assign(group, body, step);
}

/** Removes members that did not send SyncGroup in time, and starts a rebalance of the others. */
export function onSyncTimer(state: GroupState, group: ClassicGroup, step: Step): void {
  const missing = [...group.pendingSync];
  const generationRuns = group.state === "CompletingRebalance" || group.state === "Stable";
  if (!generationRuns || missing.length === 0) return;
  for (const memberId of missing) {
    group.remove(memberId);
    step.cancel(sessionKey(group.groupId, memberId));
    step.report({ event: "member removed", groupId: group.groupId, memberId, reason: "sent no SyncGroup in time" });
  }
  startRebalance(group, state.config, step, `members without SyncGroup were removed: ${missing.join(", ")}`);
}

/**
 * Handles a leader's assignment that can never be written, for example because it is too large for a record. All waiting
 * members get the error, and a new rebalance starts. Source: GroupMetadataManager.resetAndPropagateAssignmentWithError.
 */
export function refuseAssignment(
  state: GroupState,
  call: CallId,
  { groupId, generationId, errorCode }: GroupCalls["refuseAssignment"]["ask"],
  step: Step,
): void {
  const group = state.groups.get(groupId);
  if (group?.state === "CompletingRebalance" && group.generation === generationId) {
    refuseAwaitingSync(group, step, errorCode);
    startRebalance(group, state.config, step, "the leader's assignment could not be written");
  }
  step.answer("refuseAssignment", call, null);
}

/**
 * Records the leader's assignments, and responds to all members that wait for theirs. Replaying the record makes the group
 * Stable.
 */
function assign(group: ClassicGroup, body: SyncGroupRequest, step: Step): void {
  const assignments = new Map<string, Uint8Array>();
  for (const { memberId, assignment } of body.assignments) assignments.set(memberId, copyBytes(assignment));
  const { groupId, generation } = group;
  const value = group.toMetadata({ generation, assignments, nowMs: step.nowMs });
  step.record({ kind: "group", groupId, value });
  for (const recorded of value.members) {
    const member = group.members.get(recorded.memberId) as ClassicMember;
    if (member.awaitingSync.length === 0) continue;
    for (const waiting of member.awaitingSync) step.answer("sync", waiting, syncReply(group, recorded.assignment));
    group.put({ ...member, awaitingSync: NO_CALLS });
    // The session did not run while the member waited for the response.
    step.scheduleIn(sessionKey(groupId, member.memberId), member.sessionTimeoutMs);
  }
  const { rebalance } = group;
  step.report({
    event: "rebalance completed",
    groupId,
    generation,
    memberCount: value.members.length,
    reason: rebalance?.reason ?? "",
    tookMs: rebalance === null ? 0 : step.nowMs - rebalance.startedAtMs,
  });
}

function checkSync(group: ClassicGroup | undefined, body: SyncGroupRequest): KafkaErrorCode {
  if (group === undefined || group.state === "Empty") return KafkaError.UNKNOWN_MEMBER_ID;
  const errorCode = group.checkMember(body.memberId, body.groupInstanceId);
  if (errorCode !== KafkaError.NONE) return errorCode;
  if (body.generationId !== group.generation) return KafkaError.ILLEGAL_GENERATION;
  if (differs(body.protocolType, group.protocolType) || differs(body.protocolName, group.protocolName)) {
    return KafkaError.INCONSISTENT_GROUP_PROTOCOL;
  }
  return group.state === "PreparingRebalance" ? KafkaError.REBALANCE_IN_PROGRESS : KafkaError.NONE;
}

function differs(asked: string | null, actual: string | null): boolean {
  return asked !== null && asked !== actual;
}

function syncReply(group: ClassicGroup, assignment: Uint8Array): Draft<SyncGroupResponse> {
  return {
    errorCode: KafkaError.NONE,
    protocolType: group.protocolType,
    protocolName: group.protocolName,
    assignment,
  };
}
