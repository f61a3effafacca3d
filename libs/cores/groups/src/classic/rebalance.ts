import { KafkaError, type KafkaErrorCode } from "@moldau/base";
import type { Draft, JoinGroupResponse } from "@moldau/protocol";
import type { ClassicGroup } from "./classic-group";
import { type ClassicMember, metadataFor } from "./classic-member";
import type { GroupConfig } from "../group-config";
import type { Step } from "../step";
import { lazySubscribedTopics } from "../subscribed-topics";
import { joinKey, sessionKey, syncKey } from "../timer-key";
import { NO_CALLS } from "./waiting-calls";

/**
 * The first phase of a rebalance, from its cause to the responses to JoinGroup. `sync.ts` has the second one.
 * Source: GroupMetadataManager.prepareRebalance, completeClassicGroupJoin; KIP-134 for the initial delay.
 */

/** Minimum time to wait again for static members, because clients may send a rebalance timeout of 0. */
const REJOIN_WAIT_MS_MIN = 1_000;

/** Starts a rebalance. If one is in its join phase, checks whether that is complete now. */
export function rebalanceOrCompleteJoin(group: ClassicGroup, config: GroupConfig, step: Step, reason: string): void {
  if (group.state === "PreparingRebalance") completeJoinIfAllJoined(group, step);
  else startRebalance(group, config, step, reason);
}

export function startRebalance(group: ClassicGroup, config: GroupConfig, step: Step, reason: string): void {
  if (group.state === "CompletingRebalance") refuseAwaitingSync(group, step, KafkaError.REBALANCE_IN_PROGRESS);
  group.pendingSync.clear();
  step.cancel(syncKey(group.groupId));
  step.report({ event: "rebalance started", groupId: group.groupId, generation: group.generation, reason });

  const initial = group.state === "Empty";
  group.moveTo("PreparingRebalance", step.nowMs);
  group.change({ rebalance: group.rebalance ?? { reason, startedAtMs: step.nowMs } });
  if (initial) {
    // Usually more members join soon. One delay now avoids many rebalances.
    group.change({ newMemberAdded: false });
    // A schema registry and Moldau's Connect workers start on first use, and their first request waits for the election.
    const isService = group.protocolType === "sr" || group.protocolType === "moldau-connect";
    step.scheduleIn(joinKey(group.groupId), isService ? 0 : config.groupInitialRebalanceDelayMs);
  } else if (group.allMembersJoined) completeJoin(group, step);
  else step.scheduleIn(joinKey(group.groupId), group.rebalanceTimeoutMs);
}

/** Handles the end of the initial delay or of the rebalance timeout. */
export function onJoinTimer(group: ClassicGroup, config: GroupConfig, step: Step): void {
  if (group.state !== "PreparingRebalance") return;
  if (group.previousState === "Empty" && group.newMemberAdded) {
    const startedAtMs = group.rebalance?.startedAtMs ?? step.nowMs;
    const remainingMs = startedAtMs + group.rebalanceTimeoutMs - step.nowMs;
    if (remainingMs > 0) {
      group.change({ newMemberAdded: false });
      step.scheduleIn(joinKey(group.groupId), Math.min(config.groupInitialRebalanceDelayMs, remainingMs));
      return;
    }
  }
  completeJoin(group, step);
}

/** Ends the join phase early when all members have joined. The initial delay is never shortened. */
export function completeJoinIfAllJoined(group: ClassicGroup, step: Step): void {
  if (group.state !== "PreparingRebalance" || group.previousState === "Empty") return;
  if (group.allMembersJoined) completeJoin(group, step);
}

/** Ends the join phase: the new generation has all members that joined, and all static members. */
export function completeJoin(group: ClassicGroup, step: Step): void {
  const { groupId } = group;
  step.cancel(joinKey(groupId));
  const removed: string[] = [];
  for (const member of [...group.members.values()]) {
    if (member.awaitingJoin.length > 0 || member.groupInstanceId !== null) continue;
    group.remove(member.memberId);
    step.cancel(sessionKey(groupId, member.memberId));
    removed.push(member.memberId);
  }
  if (group.members.size === 0) return becomeEmpty(group, step, removed);
  if (!electJoinedLeader(group)) {
    // Only static members are left, and none has joined. Wait for them until their sessions end.
    step.scheduleIn(joinKey(groupId), Math.max(group.rebalanceTimeoutMs, REJOIN_WAIT_MS_MIN));
    return;
  }

  const protocolName = group.selectProtocol();
  group.change({
    generation: group.generation + 1,
    protocolName,
    subscribedTopics: lazySubscribedTopics(
      group.protocolType,
      [...group.members.values()].map((member) => metadataFor(member, protocolName)),
    ),
  });
  group.moveTo("CompletingRebalance", step.nowMs);
  group.pendingSync.clear();
  const arrivals: { memberId: string; tookMs: number }[] = [];
  const startedAtMs = group.rebalance?.startedAtMs ?? step.nowMs;
  for (const member of [...group.members.values()]) {
    if (member.awaitingJoin.length > 0) {
      for (const waiting of member.awaitingJoin) step.answer("join", waiting, joinReply(group, member.memberId));
      arrivals.push({ memberId: member.memberId, tookMs: Math.max(member.joinedAtMs - startedAtMs, 0) });
    }
    group.put({ ...member, awaitingJoin: NO_CALLS, isNew: false });
    step.scheduleIn(sessionKey(groupId, member.memberId), member.sessionTimeoutMs);
    group.pendingSync.add(member.memberId);
  }
  step.scheduleIn(syncKey(groupId), group.rebalanceTimeoutMs);
  step.report({
    event: "members joined",
    groupId,
    generation: group.generation,
    protocol: protocolName,
    leaderId: group.leaderId ?? "",
    members: arrivals.sort((a, b) => a.tookMs - b.tookMs),
    removed,
  });
}

/** The response to a member of the current generation. Only the leader gets the metadata of all members. */
export function joinReply(group: ClassicGroup, memberId: string): Draft<JoinGroupResponse> {
  const protocolName = group.protocolName ?? "";
  return {
    errorCode: KafkaError.NONE,
    generationId: group.generation,
    protocolType: group.protocolType,
    protocolName,
    leader: group.leaderId ?? "",
    skipAssignment: false,
    memberId,
    members: group.leaderId === memberId ? membersForLeader(group) : [],
  };
}

export function membersForLeader(group: ClassicGroup): Draft<JoinGroupResponse["members"][number]>[] {
  const protocolName = group.protocolName ?? "";
  return [...group.members.values()].map((member) => ({
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    metadata: metadataFor(member, protocolName),
  }));
}

/** Removes a member. Its waiting calls get UNKNOWN_MEMBER_ID, so that a live client joins again. */
export function removeMember(group: ClassicGroup, member: ClassicMember, step: Step, reason: string): void {
  const { groupId } = group;
  const { memberId } = member;
  const errorCode = KafkaError.UNKNOWN_MEMBER_ID;
  for (const waiting of member.awaitingJoin) step.answer("join", waiting, { memberId: "", errorCode });
  for (const waiting of member.awaitingSync) step.answer("sync", waiting, { errorCode });
  group.remove(memberId);
  step.cancel(sessionKey(groupId, memberId));
  step.report({ event: "member removed", groupId, memberId, reason });
}

/** Answers all waiting SyncGroup calls with an error and clears the old assignments. */
export function refuseAwaitingSync(group: ClassicGroup, step: Step, errorCode: KafkaErrorCode): void {
  for (const member of [...group.members.values()]) {
    if (member.awaitingSync.length > 0) {
      for (const waiting of member.awaitingSync) step.answer("sync", waiting, { errorCode });
      step.scheduleIn(sessionKey(group.groupId, member.memberId), member.sessionTimeoutMs);
    }
    group.put({ ...member, awaitingSync: NO_CALLS, assignment: new Uint8Array(0) });
  }
}

function becomeEmpty(group: ClassicGroup, step: Step, removed: readonly string[]): void {
  const { groupId } = group;
  for (const memberId of removed) {
    step.report({ event: "member removed", groupId, memberId, reason: "did not rejoin in time" });
  }
  const generation = group.generation + 1;
  const value = group.toMetadata({ generation, assignments: "current", nowMs: step.nowMs });
  // The state becomes Empty when this record is replayed.
  step.record({ kind: "group", groupId, value });
  step.report({ event: "group is empty", groupId, generation });
}

/** Keeps the leader if it joined; otherwise the first member that joined becomes leader. False if no member joined. */
function electJoinedLeader(group: ClassicGroup): boolean {
  const leader = group.leaderId === null ? undefined : group.members.get(group.leaderId);
  if (leader !== undefined && leader.awaitingJoin.length > 0) return true;
  for (const member of group.members.values()) {
    if (member.awaitingJoin.length === 0) continue;
    group.change({ leaderId: member.memberId });
    return true;
  }
  return false;
}
