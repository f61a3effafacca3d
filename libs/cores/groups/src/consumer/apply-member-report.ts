import type { GroupState } from "../group-state";
import type { Step } from "../step";
import type { Assignment } from "./assignment";
import type { ConsumerGroup } from "./consumer-group";
import {
  type ConsumerMember,
  factsOf,
  isReconciledTo,
  type MemberFacts,
  progressOf,
  sameFacts,
  sameNames,
  sameProgress,
} from "./consumer-member";
import { memberOrNew } from "./consumer-group";
import { reconcile } from "./reconcile";
import { consumerGroup, refreshSubscriptions } from "./refresh-subscriptions";
import { updateTargetAssignment } from "./target-assignment";
import { awaitRevocation, cancelConsumerTimers } from "./timers";
import { recordAndApply } from "./record-and-apply";

/** What a member reports about itself in a valid heartbeat or JoinGroup. */
export interface Report {
  readonly memberId: string;
  /** The member's identity, subscription and settings. */
  readonly facts: MemberFacts;
  /** Partitions that the member says it owns; null if the request does not have them. */
  readonly owned: Assignment | null;
  /** Reason for the rebalance if the member is new. */
  readonly joins: string;
}

/**
 * Processes a heartbeat in three parts (KIP-848), and returns the updated member. It records the member's data, and raises the
 * group epoch if the subscription has changed. It computes a target assignment if the epoch is new. It then takes the member one
 * step towards its target assignment.
 * Source: GroupMetadataManager.consumerGroupHeartbeat.
 */
export function applyMemberReport(state: GroupState, groupId: string, report: Report, step: Step): ConsumerMember {
  const { memberId, facts, owned } = report;
  const known = state.consumerGroups.get(groupId)?.members.get(memberId);
  const before = memberOrNew(state.consumerGroups.get(groupId), memberId);
  if (known === undefined || !sameFacts(known, facts)) {
    recordAndApply(state, step, { kind: "consumer member", groupId, memberId, value: facts });
  }
  const group = consumerGroup(state, groupId);
  const subscriptionChanged =
    !sameNames(before.subscribedTopicNames, facts.subscribedTopicNames) ||
    before.subscribedTopicRegex !== facts.subscribedTopicRegex;
  let reason: string | null = null;
  if (subscriptionChanged || group.epoch === 0) {
    reason = known === undefined ? report.joins : `member ${memberId} subscribes to other topics`;
  } else if (known !== undefined && known.rackId !== facts.rackId) {
    reason = `member ${memberId} is in ${facts.rackId === null ? "no rack" : `rack ${facts.rackId}`} now`;
  }
  refreshSubscriptions(state, groupId, step, reason);
  if (group.epoch > group.targetEpoch) updateTargetAssignment(state, group, step);
  return stepForward(state, group, memberId, owned, step);
}

/** Records the member's next step towards its target assignment, if it can take one, and returns the member after that step. */
function stepForward(
  state: GroupState,
  group: ConsumerGroup,
  memberId: string,
  owned: Assignment | null,
  step: Step,
): ConsumerMember {
  const { groupId } = group;
  const member = memberOrNew(group, memberId);
  const next = reconcile(group, member, owned);
  if (!sameProgress(member, next)) {
    recordAndApply(state, step, {
      kind: "consumer current",
      groupId,
      memberId,
      value: progressOf({ ...member, ...next }),
    });
  }
  const moved = memberOrNew(group, memberId);
  if (moved !== member) awaitRevocation(groupId, moved, step);
  if (isReconciledTo(moved, group.targetEpoch)) onReconciled(group, memberId, step);
  return moved;
}

/** Notes that a member has reached its target assignment. The rebalance is complete when the last member has. */
function onReconciled(group: ConsumerGroup, memberId: string, step: Step): void {
  const { rebalance, groupId, epoch, reconcileTimes } = group;
  if (rebalance === null || reconcileTimes.has(memberId)) return;
  reconcileTimes.set(memberId, step.nowMs - rebalance.startedAtMs);
  if (reconcileTimes.size < group.members.size || group.state !== "Stable") return;
  const members = [...reconcileTimes]
    .map(([id, tookMs]) => ({ memberId: id, tookMs }))
    .sort((a, b) => a.tookMs - b.tookMs);
  step.report({
    event: "rebalance completed",
    groupId,
    generation: epoch,
    memberCount: members.length,
    reason: rebalance.reason,
    tookMs: step.nowMs - rebalance.startedAtMs,
    protocol: rebalance.assignor,
    members,
  });
  group.rebalance = null;
  reconcileTimes.clear();
}

/** A static member that restarted has a new member id. It takes over the data and partitions of the old one. */
export function replaceStaticMember(
  state: GroupState,
  groupId: string,
  old: ConsumerMember,
  memberId: string,
  step: Step,
): void {
  const target = consumerGroup(state, groupId).targetOf(old.memberId);
  const progress = { ...progressOf(old), memberEpoch: 0, previousMemberEpoch: 0 };
  writeRemoval(state, groupId, old.memberId, step);
  recordAndApply(state, step, { kind: "consumer member", groupId, memberId, value: factsOf(old) });
  recordAndApply(state, step, { kind: "consumer target", groupId, memberId, value: target });
  recordAndApply(state, step, { kind: "consumer current", groupId, memberId, value: progress });
  cancelConsumerTimers(groupId, old.memberId, step);
  step.report({
    event: "static member replaced",
    groupId,
    groupInstanceId: old.instanceId ?? "",
    oldMemberId: old.memberId,
    newMemberId: memberId,
  });
}

/** Writes the tombstones of one member, in the order that Kafka expects. */
export function writeRemoval(state: GroupState, groupId: string, memberId: string, step: Step): void {
  recordAndApply(state, step, { kind: "consumer current", groupId, memberId, value: null });
  recordAndApply(state, step, { kind: "consumer target", groupId, memberId, value: null });
  recordAndApply(state, step, { kind: "consumer member", groupId, memberId, value: null });
}
