// Converts a running group between the classic protocol and the consumer protocol (KIP-848, online migration). An upgrade
// happens when the first member of the consumer protocol joins, and a downgrade when the last one leaves.
// `group.consumer.migration.policy` decides which directions are allowed.

import { KafkaError } from "@moldau/base";
import type { ClassicGroup } from "../classic/classic-group";
import { EMPTY_BYTES, metadataFor } from "../classic/classic-member";
import type { GroupState } from "../group-state";
import { startRebalance } from "../classic/rebalance";
import type { Step } from "../step";
import { downgradedKey, joinKey, sessionKey, syncKey } from "../timer-key";
import { NO_CALLS } from "../classic/waiting-calls";
import type { Assignment } from "./assignment";
import { readAssignment, readSubscription, writeAssignment } from "./classic-protocol";
import type { ConsumerGroup } from "./consumer-group";
import { type ConsumerMember, NEW_FACTS } from "./consumer-member";
import { keepConsumerSession } from "./timers";
import { NO_RACKS_HASH } from "./topic-racks";
import { recordAndApply } from "./record-and-apply";

/**
 * A member of the consumer protocol joins a classic group of consumers, which then changes its protocol. Returns the existing members,
 * which keep their partitions and continue with the classic protocol; undefined if the change is not allowed or not possible.
 * Source: GroupMetadataManager.validateOnlineUpgrade, ConsumerGroup.fromClassicGroup.
 */
export function upgradeOf(state: GroupState, classic: ClassicGroup): ConsumerMember[] | undefined {
  const { groupConsumerMigrationPolicy: policy, groupConsumerMaxSize } = state.config;
  if (policy !== "upgrade" && policy !== "bidirectional") return undefined;
  if (!classic.isConsumerType || classic.members.size > groupConsumerMaxSize) return undefined;
  const members: ConsumerMember[] = [];
  for (const member of classic.members.values()) {
    const { memberId, clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs, protocols } = member;
    const protocol = classic.protocolName ?? protocols[0]?.name ?? "";
    const subscription = readSubscription(metadataFor(member, protocol), state.cluster);
    const assigned = readAssignment(member.assignment, state.cluster);
    if (subscription === undefined || assigned === undefined) return undefined;
    members.push({
      ...NEW_FACTS,
      memberId,
      instanceId: member.groupInstanceId,
      rackId: subscription.rackId,
      clientId,
      clientHost,
      subscribedTopicNames: subscription.topics,
      rebalanceTimeoutMs,
      classic: { sessionTimeoutMs, protocols },
      memberEpoch: classic.generation,
      previousMemberEpoch: classic.generation,
      state: "Stable",
      assigned,
      pendingRevocation: new Map(),
    });
  }
  return members;
}

/** Changes a classic group to the consumer protocol, with these members or empty. */
export function upgrade(
  state: GroupState,
  classic: ClassicGroup,
  members: readonly ConsumerMember[],
  step: Step,
): void {
  const { groupId, generation } = classic;
  for (const member of classic.members.values()) {
    const errorCode = KafkaError.REBALANCE_IN_PROGRESS;
    const { memberId } = member;
    for (const waiting of member.awaitingJoin) step.answer("join", waiting, { errorCode, memberId });
    for (const waiting of member.awaitingSync) step.answer("sync", waiting, { errorCode });
  }
  for (const memberId of classic.pendingJoin) step.cancel(sessionKey(groupId, memberId));
  step.cancel(joinKey(groupId));
  step.cancel(syncKey(groupId));
  recordAndApply(state, step, { kind: "group", groupId, value: null });
  if (members.length === 0) return;
  for (const {
    memberId,
    memberEpoch,
    previousMemberEpoch,
    state: memberState,
    assigned,
    pendingRevocation,
    ...facts
  } of members) {
    recordAndApply(state, step, { kind: "consumer member", groupId, memberId, value: facts });
    recordAndApply(state, step, { kind: "consumer target", groupId, memberId, value: assigned });
    const progress = { memberEpoch, previousMemberEpoch, state: memberState, assigned, pendingRevocation };
    recordAndApply(state, step, { kind: "consumer current", groupId, memberId, value: progress });
  }
  recordAndApply(state, step, {
    kind: "consumer group",
    groupId,
    value: { epoch: generation, racksHash: NO_RACKS_HASH },
  });
  recordAndApply(state, step, { kind: "consumer target epoch", groupId, value: { epoch: generation } });
  for (const member of members) keepConsumerSession(state, groupId, member, step);
  step.report({ event: "group changed its protocol", groupId, protocol: "consumer", memberCount: members.length });
}

/**
 * Whether the group becomes a classic one after these members have left: they include the last member of the consumer protocol, and others
 * remain.
 */
export function downgradeAllowed(state: GroupState, group: ConsumerGroup, leaving: ReadonlySet<string>): boolean {
  const { groupConsumerMigrationPolicy: policy, groupMaxSize } = state.config;
  if (policy !== "downgrade" && policy !== "bidirectional") return false;
  let staying = 0;
  let lastConsumerLeaves = false;
  for (const member of group.members.values()) {
    if (leaving.has(member.memberId)) lastConsumerLeaves ||= member.classic === null;
    else if (member.classic === null) return false;
    else staying++;
  }
  return lastConsumerLeaves && staying > 0 && staying <= groupMaxSize;
}

/**
 * Changes the group to the classic protocol, with the remaining members. It is stable, and their targets become their assignments. After
 * members left, a rebalance starts at once (`rebalance`), because their partitions have no owner. If a classic static member replaces one
 * of the consumer protocol, nothing moves.
 * Source: GroupMetadataManager.convertToClassicGroup, ClassicGroup.fromConsumerGroup.
 */
export function downgrade(
  state: GroupState,
  group: ConsumerGroup,
  { leaving, rebalance }: { leaving: ReadonlySet<string>; rebalance: boolean },
  step: Step,
): void {
  const { groupId, epoch } = group;
  const staying = [...group.members.values()].filter((member) => !leaving.has(member.memberId));
  const targets = new Map<string, Assignment>();
  for (const { memberId } of staying) targets.set(memberId, group.targetOf(memberId));
  for (const record of [...group.tombstones()]) recordAndApply(state, step, record);

  const classic = state.groups.get(groupId) ?? state.create(groupId, step.nowMs);
  const assignments = new Map<string, Uint8Array>();
  for (const member of staying) {
    if (member.classic === null) continue;
    const { memberId, instanceId, clientId, clientHost, rebalanceTimeoutMs } = member;
    const { sessionTimeoutMs, protocols } = member.classic;
    const assignment = writeAssignment(
      targets.get(memberId) ?? new Map<string, readonly number[]>(),
      protocols[0]?.metadata ?? EMPTY_BYTES,
      state.cluster,
    );
    assignments.set(memberId, assignment);
    classic.put({
      memberId,
      groupInstanceId: instanceId,
      clientId,
      clientHost,
      rebalanceTimeoutMs,
      sessionTimeoutMs,
      protocols,
      assignment,
      isNew: false,
      awaitingJoin: NO_CALLS,
      awaitingSync: NO_CALLS,
      joinedAtMs: step.nowMs,
    });
    step.scheduleIn(sessionKey(groupId, memberId), sessionTimeoutMs);
  }
  classic.change({ protocolType: "consumer", generation: epoch });
  classic.change({ protocolName: classic.selectProtocol() });
  const value = classic.toMetadata({ generation: epoch, assignments, nowMs: step.nowMs });
  recordAndApply(state, step, { kind: "group", groupId, value });
  // The rebalance starts in a step of its own, because replaying the record makes the group stable.
  if (rebalance) step.scheduleIn(downgradedKey(groupId), 0);
  step.report({ event: "group changed its protocol", groupId, protocol: "classic", memberCount: staying.length });
}

/** Starts the rebalance after members left and the group became a classic one. */
export function onDowngraded(state: GroupState, group: ClassicGroup, step: Step): void {
  if (group.state === "Stable") startRebalance(group, state.config, step, "became a classic group as a member left");
}
