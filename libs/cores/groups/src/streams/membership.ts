// Handles the members of a streams group that leave, time out or are replaced, and their timers.

import { JOIN_EPOCH, STATIC_LEAVE_EPOCH } from "../consumer/consumer-member";
import { recordAndApply } from "../consumer/record-and-apply";
import type { GroupState } from "../group-state";
import type { Step } from "../step";
import { type GroupTimer, revokeKey, sessionKey } from "../timer-key";
import { NEW_SOFT_STATE, type StreamsGroup } from "./streams-group";
import type { StreamsMember } from "./streams-member";
import { streamsSettingsOf } from "./streams-settings";
import { raiseEpoch } from "./target-assignment";
import { countTasks, NO_TASKS } from "./tasks";

/**
 * Removes a member and starts a rebalance. If the group is then empty, its target epoch catches up and its unrecorded state is
 * reset.
 */
export function removeMember(
  state: GroupState,
  group: StreamsGroup,
  { memberId, reason }: { memberId: string; reason: string },
  step: Step,
): void {
  const { groupId } = group;
  writeRemoval(state, groupId, memberId, step);
  step.report({ event: "member removed", groupId, memberId, reason });
  raiseEpoch(state, group, { reason: `member ${memberId}: ${reason}` }, step);
  if (group.members.size > 0) return;
  const value = { epoch: group.groupEpoch.epoch, timestampMs: 0 };
  recordAndApply(state, step, { kind: "streams target epoch", groupId, value });
  group.soft.value = NEW_SOFT_STATE;
}

/**
 * Records that a static member has left temporarily. It keeps its tasks until it returns or its session ends. Its successor
 * starts again at epoch 0, so the epochs at which its active tasks were assigned are reset to 0 too.
 */
export function suspendStaticMember(state: GroupState, groupId: string, member: StreamsMember, step: Step): void {
  const { memberId, current } = member;
  const value = {
    ...current,
    memberEpoch: STATIC_LEAVE_EPOCH,
    pendingRevocation: NO_TASKS,
    assignmentEpochs: new Map([...current.assigned.active].map((task) => [task, JOIN_EPOCH])),
  };
  recordAndApply(state, step, { kind: "streams current", groupId, memberId, value });
  step.cancel(revokeKey(groupId, memberId));
}

/** A static member that has restarted has a new member id. It takes over the metadata and the tasks of the old one. */
export function replaceStaticMember(
  state: GroupState,
  group: StreamsGroup,
  { old, memberId }: { old: StreamsMember; memberId: string },
  step: Step,
): void {
  const { groupId } = group;
  const target = group.targetOf(old.memberId);
  const current = { ...old.current, memberEpoch: JOIN_EPOCH, previousMemberEpoch: JOIN_EPOCH };
  writeRemoval(state, groupId, old.memberId, step);
  recordAndApply(state, step, { kind: "streams member", groupId, memberId, value: old.metadata });
  recordAndApply(state, step, { kind: "streams target", groupId, memberId, value: target });
  recordAndApply(state, step, { kind: "streams current", groupId, memberId, value: current });
  step.report({
    event: "static member replaced",
    groupId,
    groupInstanceId: old.metadata.instanceId ?? "",
    oldMemberId: old.memberId,
    newMemberId: memberId,
  });
}

/** Writes the tombstones of one member in the order that Kafka expects, and cancels its timers. */
function writeRemoval(state: GroupState, groupId: string, memberId: string, step: Step): void {
  recordAndApply(state, step, { kind: "streams current", groupId, memberId, value: null });
  recordAndApply(state, step, { kind: "streams target", groupId, memberId, value: null });
  recordAndApply(state, step, { kind: "streams member", groupId, memberId, value: null });
  step.cancel(sessionKey(groupId, memberId));
  step.cancel(revokeKey(groupId, memberId));
}

/** Starts the rebalance timeout of a member that must revoke tasks, or cancels it. */
export function awaitRevocation(groupId: string, { memberId, metadata, current }: StreamsMember, step: Step): void {
  const key = revokeKey(groupId, memberId);
  if (countTasks(current.pendingRevocation) > 0) step.scheduleIn(key, metadata.rebalanceTimeoutMs);
  else step.cancel(key);
}

export function onStreamsTimer(state: GroupState, group: StreamsGroup, timer: GroupTimer, step: Step): void {
  const member = "memberId" in timer ? group.members.get(timer.memberId) : undefined;
  if (member === undefined) return;
  const { memberId, metadata, current } = member;
  if (timer.timer === "session") {
    removeMember(state, group, { memberId, reason: "no heartbeat within its session" }, step);
  } else if (timer.timer === "revoke" && countTasks(current.pendingRevocation) > 0) {
    const reason = `did not revoke its tasks within ${metadata.rebalanceTimeoutMs} ms`;
    removeMember(state, group, { memberId, reason }, step);
  }
}

/** Starts the members' timers after the coordinator has loaded the group. */
export function onStreamsLoaded(state: GroupState, { groupId, members }: StreamsGroup, step: Step): void {
  const { sessionTimeoutMs } = streamsSettingsOf(state, groupId);
  for (const member of members.values()) {
    step.scheduleIn(sessionKey(groupId, member.memberId), sessionTimeoutMs);
    awaitRevocation(groupId, member, step);
  }
}
