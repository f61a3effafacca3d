// The target assignment of a share group: the partitions that each member is to read. A change of members or topics raises the
// group epoch, and the next heartbeat computes the target for that epoch.

import { javaHashCode, type Uuid } from "@moldau/base";
import {
  type Assignment,
  assignmentOf,
  NO_PARTITIONS,
  sameAssignment,
  topicPartitionsOf,
} from "../consumer/assignment";
import { recordAndApply } from "../consumer/record-and-apply";
import type { GroupState } from "../group-state";
import type { Step } from "../step";
import type { ShareGroup } from "./share-group";
import { assignSimply } from "./simple-assignor";

export const SHARE_ASSIGNOR = "simple";
const FNV_PRIME = 0x100000001b3n;

/** Raises the group epoch, so that the next heartbeat computes a new target. */
export function raiseShareEpoch(state: GroupState, group: ShareGroup, reason: string, step: Step): void {
  const { groupId, epochs } = group;
  const value = { epoch: epochs.epoch + 1, metadataHash: hashOf(assignableOf(state, group)) };
  recordAndApply(state, step, { kind: "share", name: "ShareGroupMetadata", groupId, value });
  group.reason = reason;
  if (group.members.size > 0)
    return step.report({ event: "rebalance started", groupId, generation: epochs.epoch, reason });
  recordAssignmentEpoch(state, group, step);
  step.report({ event: "group is empty", groupId, generation: value.epoch });
}

function recordAssignmentEpoch(state: GroupState, { groupId, epochs }: ShareGroup, step: Step): void {
  const value = { assignmentEpoch: epochs.epoch, assignmentTimestamp: step.nowMs };
  recordAndApply(state, step, { kind: "share", name: "ShareGroupTargetAssignmentMetadata", groupId, value });
}

/** Follows changes of the subscribed topics, and computes the target if the group epoch is ahead of it. */
export function updateShareTarget(state: GroupState, group: ShareGroup, step: Step): void {
  const { topicsVersion } = state.cluster;
  if (group.topicsSeen.value !== topicsVersion) {
    const hasChanged = hashOf(assignableOf(state, group)) !== group.epochs.metadataHash;
    if (hasChanged) raiseShareEpoch(state, group, "the partitions of its topics have changed", step);
    group.topicsSeen.value = topicsVersion;
  }
  const { groupId, epochs, reason } = group;
  if (epochs.assignmentEpoch >= epochs.epoch) return;
  const members = [...group.members.values()].map(({ memberId, subscribedTopicNames, takesAllPartitions }) => ({
    takesAllPartitions,
    memberId,
    topicIds: subscribedTopicNames.flatMap((name) => state.cluster.topic(name)?.id ?? []),
    current: group.targets.get(memberId) ?? NO_PARTITIONS,
  }));
  const assignable = assignableOf(state, group);
  const targets = assignSimply(
    members.filter((member) => !member.takesAllPartitions),
    assignable,
  );
  // The workers of a job queue bypass the assignor and get all partitions, because a free worker must be able to take any job.
  for (const { memberId, topicIds, takesAllPartitions } of members) {
    if (!takesAllPartitions) continue;
    const all = topicIds.map((topicId) => ({ topicId, partitions: [...(assignable.get(topicId) ?? [])] }));
    targets.set(memberId, assignmentOf(all));
  }
  for (const [memberId, target] of targets) {
    const former = group.targets.get(memberId);
    if (former !== undefined && sameAssignment(former, target)) continue;
    const value = { topicPartitions: topicPartitionsOf(target) };
    recordAndApply(state, step, { kind: "share", name: "ShareGroupTargetAssignmentMember", groupId, memberId, value });
  }
  recordAssignmentEpoch(state, group, step);
  const facts = { generation: epochs.epoch, memberCount: members.length, protocol: SHARE_ASSIGNOR, reason, tookMs: 0 };
  step.report({ event: "rebalance completed", groupId, ...facts });
}

/** The subscribed partitions whose state has been initialized in `__share_group_state`. Only those can be assigned. */
function assignableOf({ cluster }: GroupState, group: ShareGroup): Assignment {
  const assignable = new Map<Uuid, readonly number[]>();
  for (const name of group.subscribedNames()) {
    const topicId = cluster.topic(name)?.id;
    const partitions = topicId === undefined ? undefined : group.statePartitions.initialized.get(topicId);
    if (partitions !== undefined) assignable.set(topicId!, partitions);
  }
  return assignable;
}

/**
 * Hashes the topics and their partition counts. That suffices, because the initialized partitions only grow while a group has
 * members.
 */
function hashOf(assignable: Assignment): bigint {
  let hash = 0n;
  for (const [topicId, { length }] of assignable) {
    hash = BigInt.asIntN(64, (hash * FNV_PRIME + BigInt(javaHashCode(topicId))) * FNV_PRIME + BigInt(length));
  }
  return hash;
}
