import { assert, KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { JoinGroupRequest } from "@moldau/protocol";
import type { CallId } from "@moldau/shards";
import type { ClassicGroup } from "./classic-group";
import { type ClassicMember, copyProtocols, EMPTY_BYTES, sameProtocols } from "./classic-member";
import { joinConsumerGroup } from "../consumer/classic-members";
import { recordAndApply } from "../consumer/record-and-apply";
import type { GroupCalls } from "../group-calls";
import { NEW_MEMBER_JOIN_TIMEOUT_MS } from "../group-config";
import type { GroupState } from "../group-state";
import { completeJoinIfAllJoined, joinReply, membersForLeader, rebalanceOrCompleteJoin } from "./rebalance";
import { startRebalance } from "./rebalance";
import type { Step } from "../step";
import { NO_CALLS, addWaitingCall } from "./waiting-calls";
import { sessionKey } from "../timer-key";

/** The request, its caller, and the id that the member gets if it has none yet. */
type Ask = GroupCalls["join"]["ask"];

/**
 * JoinGroup, versions 0–9: a member joins the next generation and waits until it starts.
 * v1 rebalance timeout, v4 MEMBER_ID_REQUIRED (KIP-394), v5 instance ids (KIP-345), v7 protocol type, v8 reason (KIP-800),
 * v9 skipAssignment (KIP-814).
 * Source: GroupMetadataManager.classicGroupJoin and what it calls.
 */
export function join(state: GroupState, call: CallId, ask: Ask, step: Step): void {
  const { body } = ask;
  const refuse = (errorCode: KafkaErrorCode, memberId = body.memberId): void =>
    step.answer("join", call, { errorCode, memberId });

  const { groupMinSessionTimeoutMs, groupMaxSessionTimeoutMs } = state.config;
  if (body.groupId === "") return refuse(KafkaError.INVALID_GROUP_ID);
  if (body.sessionTimeoutMs < groupMinSessionTimeoutMs || body.sessionTimeoutMs > groupMaxSessionTimeoutMs) {
    return refuse(KafkaError.INVALID_SESSION_TIMEOUT);
  }
  if (state.shareGroups.has(body.groupId)) return refuse(KafkaError.INCONSISTENT_GROUP_PROTOCOL);
  const streamsGroup = state.streamsGroups.get(body.groupId);
  if (streamsGroup !== undefined) {
    if (streamsGroup.members.size > 0) return refuse(KafkaError.INCONSISTENT_GROUP_PROTOCOL, "");
    // An application that returns to the classic protocol keeps its offsets.
    if (body.memberId !== "") return refuse(KafkaError.UNKNOWN_MEMBER_ID);
    for (const record of [...streamsGroup.tombstones()]) recordAndApply(state, step, record);
  }
  const consumerGroup = state.consumerGroups.get(body.groupId);
  if (consumerGroup !== undefined) {
    if (consumerGroup.members.size > 0) return joinConsumerGroup(state, consumerGroup, call, ask, step);
    // A classic group replaces an empty group of the consumer protocol.
    if (body.memberId !== "") return refuse(KafkaError.UNKNOWN_MEMBER_ID);
    for (const record of [...consumerGroup.tombstones()]) recordAndApply(state, step, record);
  }
  const known = state.groups.get(body.groupId);
  if (known === undefined && body.memberId !== "") return refuse(KafkaError.UNKNOWN_MEMBER_ID);
  if (known !== undefined && !hasRoom(known, body.memberId, state.config.groupMaxSize)) {
    if (body.memberId !== "") removeForLackOfRoom(known, body.memberId, step);
    return refuse(KafkaError.GROUP_MAX_SIZE_REACHED, "");
  }
  const group = known ?? state.create(body.groupId, step.nowMs);
  if (!group.supportsProtocols(body.protocolType, body.protocols)) {
    if (group.isBlank && !state.hasOffsets(group.groupId)) state.groups.delete(group.groupId);
    return refuse(KafkaError.INCONSISTENT_GROUP_PROTOCOL);
  }
  if (body.memberId === "") joinAsNew(state, group, call, ask, step);
  else joinAgain(state, group, call, ask, step);
}

/** Handles a request without a member id: from a new member, or from a static member that has restarted. */
function joinAsNew(state: GroupState, group: ClassicGroup, call: CallId, ask: Ask, step: Step): void {
  const { body, caller, newMemberId } = ask;
  if (body.groupInstanceId !== null) {
    const oldMemberId = group.staticMemberId(body.groupInstanceId);
    if (oldMemberId === undefined) addMember(state, group, call, ask, newMemberId, step);
    else replaceStaticMember(state, group, { call, ask, oldMemberId }, step);
  } else if (caller.apiVersion >= 4) {
    // The member has to join with this id. So a client that retries does not leave a dead member behind each time (KIP-394).
    group.pendingJoin.add(newMemberId);
    step.scheduleIn(sessionKey(group.groupId, newMemberId), body.sessionTimeoutMs);
    step.answer("join", call, { errorCode: KafkaError.MEMBER_ID_REQUIRED, memberId: newMemberId });
  } else addMember(state, group, call, ask, newMemberId, step);
}

/** Handles a request with a member id: one that was returned with MEMBER_ID_REQUIRED, or that of a current member. */
function joinAgain(state: GroupState, group: ClassicGroup, call: CallId, ask: Ask, step: Step): void {
  const { body } = ask;
  const { memberId } = body;
  if (group.pendingJoin.has(memberId) && body.groupInstanceId === null) {
    return addMember(state, group, call, ask, memberId, step);
  }
  const errorCode = group.checkMember(memberId, body.groupInstanceId);
  if (errorCode !== KafkaError.NONE) return step.answer("join", call, { errorCode, memberId });

  const member = group.members.get(memberId) as ClassicMember;
  const rejoin = (why: string): void => {
    updateMember(group, member, call, ask, step);
    rebalanceOrCompleteJoin(group, state.config, step, withClientReason(why, body));
  };
  switch (group.state) {
    case "PreparingRebalance":
      return rejoin(`member ${memberId} joins again`);
    case "CompletingRebalance":
      // With the same metadata, the member missed the response. With different metadata, the leader's assignment would
      // be outdated.
      if (!sameProtocols(member.protocols, body.protocols)) return rejoin(`member ${memberId} changed its metadata`);
      return step.answer("join", call, joinReply(group, memberId));
    case "Stable":
      // The leader joins again when it notices a change that the coordinator cannot see, such as new partitions of a topic.
      if (group.leaderId === memberId) return rejoin(`leader ${memberId} joins again`);
      if (!sameProtocols(member.protocols, body.protocols)) return rejoin(`member ${memberId} changed its metadata`);
      return step.answer("join", call, { ...joinReply(group, memberId), members: [] });
    case "Empty":
      return step.answer("join", call, { errorCode: KafkaError.UNKNOWN_MEMBER_ID, memberId });
  }
}

function addMember(
  state: GroupState,
  group: ClassicGroup,
  call: CallId,
  { body, caller }: Ask,
  memberId: string,
  step: Step,
): void {
  if (group.members.size === 0) group.change({ protocolType: body.protocolType });
  if (group.state === "PreparingRebalance" && group.previousState === "Empty") group.change({ newMemberAdded: true });
  group.put({
    memberId,
    groupInstanceId: body.groupInstanceId,
    clientId: caller.clientId,
    clientHost: caller.clientHost,
    rebalanceTimeoutMs: rebalanceTimeoutMs(body, caller.apiVersion),
    sessionTimeoutMs: body.sessionTimeoutMs,
    protocols: copyProtocols(body.protocols),
    assignment: EMPTY_BYTES,
    isNew: true,
    awaitingJoin: [call],
    awaitingSync: NO_CALLS,
    joinedAtMs: step.nowMs,
  });
  step.scheduleIn(sessionKey(group.groupId, memberId), NEW_MEMBER_JOIN_TIMEOUT_MS);
  const instance = body.groupInstanceId === null ? "" : ` (instance ${body.groupInstanceId})`;
  rebalanceOrCompleteJoin(group, state.config, step, withClientReason(`member ${memberId}${instance} joins`, body));
}

function updateMember(
  group: ClassicGroup,
  member: ClassicMember,
  call: CallId,
  { body, caller }: Ask,
  step: Step,
): void {
  group.put({
    ...member,
    protocols: copyProtocols(body.protocols),
    rebalanceTimeoutMs: rebalanceTimeoutMs(body, caller.apiVersion),
    sessionTimeoutMs: body.sessionTimeoutMs,
    awaitingJoin: addWaitingCall(member.awaitingJoin, call, (oldest) =>
      step.answer("join", oldest, { errorCode: KafkaError.REBALANCE_IN_PROGRESS, memberId: member.memberId }),
    ),
    joinedAtMs: step.nowMs,
  });
}

/**
 * A static member restarted without its member id. It gets a new id and the assignment of the old one, which is fenced. This does not
 * rebalance a stable group, unless the group's protocol would change.
 */
function replaceStaticMember(
  state: GroupState,
  group: ClassicGroup,
  { call, ask, oldMemberId }: { call: CallId; ask: Ask; oldMemberId: string },
  step: Step,
): void {
  const { body, caller, newMemberId } = ask;
  const groupInstanceId = body.groupInstanceId as string;
  const formerLeaderId = group.leaderId ?? "";
  const old = group.members.get(oldMemberId);
  assert(old !== undefined, `group ${group.groupId}: instance ${groupInstanceId} has no member`);

  const fenced = KafkaError.FENCED_INSTANCE_ID;
  for (const waiting of old.awaitingJoin) step.answer("join", waiting, { errorCode: fenced, memberId: oldMemberId });
  for (const waiting of old.awaitingSync) step.answer("sync", waiting, { errorCode: fenced });
  group.members.delete(oldMemberId);
  if (group.pendingSync.delete(oldMemberId)) group.pendingSync.add(newMemberId);
  if (formerLeaderId === oldMemberId) group.change({ leaderId: newMemberId });
  step.cancel(sessionKey(group.groupId, oldMemberId));
  const member: ClassicMember = { ...old, memberId: newMemberId, awaitingJoin: NO_CALLS, awaitingSync: NO_CALLS };
  group.put(member);
  step.scheduleIn(sessionKey(group.groupId, newMemberId), body.sessionTimeoutMs);
  step.report({ event: "static member replaced", groupId: group.groupId, groupInstanceId, oldMemberId, newMemberId });

  updateMember(group, member, call, ask, step);
  switch (group.state) {
    case "Stable": {
      if (group.selectProtocol() !== group.protocolName) {
        const why = `static member ${newMemberId} (instance ${groupInstanceId}) changes the group's protocol`;
        return rebalanceOrCompleteJoin(group, state.config, step, withClientReason(why, body));
      }
      group.put({ ...(group.members.get(newMemberId) as ClassicMember), awaitingJoin: NO_CALLS });
      const value = group.toMetadata({ generation: group.generation, assignments: "current", nowMs: step.nowMs });
      step.record({ kind: "group", groupId: group.groupId, value });
      const leads = group.leaderId === newMemberId;
      // Since v9, a leader can be told that it need not compute assignments (KIP-814).
      const maySkip = caller.apiVersion >= 9;
      step.answer("join", call, {
        ...joinReply(group, newMemberId),
        // Before v9, a member that knows that it leads would send new assignments, so the response names the former leader id.
        leader: maySkip ? (group.leaderId ?? "") : formerLeaderId,
        members: maySkip && leads ? membersForLeader(group) : [],
        skipAssignment: maySkip && leads,
      });
      return;
    }
    case "CompletingRebalance":
      // The leader may be assigning partitions to the old id.
      return startRebalance(
        group,
        state.config,
        step,
        withClientReason(`static member ${newMemberId} (instance ${groupInstanceId}) came back`, body),
      );
    case "PreparingRebalance":
      return completeJoinIfAllJoined(group, step);
    case "Empty":
      assert(false, `group ${group.groupId} is empty and has static member ${oldMemberId}`);
  }
}

/**
 * Whether `group.max.size` admits the member. During the join phase, only members that have joined count, so the last to join
 * are rejected. Otherwise all members of the generation count.
 */
function hasRoom(group: ClassicGroup, memberId: string, groupMaxSize: number): boolean {
  const member = group.members.get(memberId);
  switch (group.state) {
    case "Empty":
      return true;
    case "PreparingRebalance":
      return (member !== undefined && member.awaitingJoin.length > 0) || group.awaitingJoinCount < groupMaxSize;
    case "CompletingRebalance":
    case "Stable":
      return member !== undefined || group.members.size < groupMaxSize;
  }
}

function removeForLackOfRoom(group: ClassicGroup, memberId: string, step: Step): void {
  const member = group.members.get(memberId);
  group.remove(memberId);
  step.cancel(sessionKey(group.groupId, memberId));
  if (member !== undefined) {
    step.report({ event: "member removed", groupId: group.groupId, memberId, reason: "the group is full" });
  }
  completeJoinIfAllJoined(group, step);
}

/** Version 0 has no rebalance timeout, and uses the session timeout instead. */
function rebalanceTimeoutMs(body: JoinGroupRequest, apiVersion: number): number {
  return apiVersion === 0 ? body.sessionTimeoutMs : body.rebalanceTimeoutMs;
}

function withClientReason(why: string, body: JoinGroupRequest): string {
  return body.reason === null || body.reason === "" ? why : `${why}; client: ${body.reason}`;
}
