import type { Uuid } from "@moldau/base";
import type { GroupState } from "../group-state";
import type { Step } from "../step";
import { NO_PARTITIONS, sameAssignment } from "./assignment";
import { assignors } from "./assignors";
import type { PartitionRacks } from "./assignors/assignor";
import type { ConsumerGroup } from "./consumer-group";
import type { ConsumerMember } from "./consumer-member";
import { recordAndApply } from "./record-and-apply";

/** The assignor that most members prefer, or the first one that is configured. */
export function assignorOf(state: GroupState, group: ConsumerGroup): string {
  return group.preferredAssignor() ?? state.config.groupConsumerAssignors[0] ?? "uniform";
}

/**
 * Computes the target assignment for the group's epoch and records what changed.
 * Source: TargetAssignmentBuilder.
 */
export function updateTargetAssignment(state: GroupState, group: ConsumerGroup, step: Step): void {
  const { groupId, epoch } = group;
  const name = assignorOf(state, group);
  const partitionCounts = new Map<Uuid, number>();
  for (const { id, partitionCount } of group.topics.values()) partitionCounts.set(id, partitionCount);
  // A preferred assignor may no longer be configured, but this build still has it. Otherwise the default applies.
  const assign = assignors.get(name) ?? assignors.get("uniform")!;
  const partitionRacks = group.usesRacks ? racksOf(state, group) : undefined;
  const topicIdsOf = topicIdsIn(group);
  const result = assign({
    members: [...group.members.values()].map((member) => ({
      memberId: member.memberId,
      instanceId: member.instanceId,
      rackId: member.rackId,
      topicIds: topicIdsOf(member),
      previous: group.targetOf(member.memberId),
    })),
    partitionCounts,
    partitionRacks,
  });
  for (const memberId of [...group.members.keys()]) {
    const value = result.get(memberId) ?? NO_PARTITIONS;
    const before = group.target.get(memberId);
    if (before === undefined || !sameAssignment(before, value)) {
      recordAndApply(state, step, { kind: "consumer target", groupId, memberId, value });
    }
  }
  recordAndApply(state, step, { kind: "consumer target epoch", groupId, value: { epoch } });
  if (group.rebalance !== null) group.rebalance = { ...group.rebalance, assignor: name };
}

/** The current racks of the subscribed partitions, by topic id. */
function racksOf(state: GroupState, group: ConsumerGroup): Map<Uuid, PartitionRacks> {
  const partitionRacks = new Map<Uuid, PartitionRacks>();
  for (const [name, { id }] of group.topics) {
    const racks = state.cluster.topicRacks(name);
    if (racks !== undefined) partitionRacks.set(id, racks.partitions);
  }
  return partitionRacks;
}

/**
 * Returns a function that gives the ids of a member's topics. Members with the same subscription share one set, because groups
 * of thousands may subscribe to thousands of topics.
 */
function topicIdsIn(group: ConsumerGroup): (member: ConsumerMember) => ReadonlySet<Uuid> {
  const known = new Map<readonly string[], Map<string, Set<Uuid>>>();
  return (member) => {
    const { subscribedTopicNames: names, subscribedTopicRegex: expression } = member;
    let byExpression = known.get(names);
    if (byExpression === undefined) {
      byExpression = new Map();
      known.set(names, byExpression);
    }
    let ids = byExpression.get(expression);
    if (ids !== undefined) return ids;
    ids = new Set();
    byExpression.set(expression, ids);
    for (const name of group.subscriptionOf(member)) {
      const topic = group.topics.get(name);
      if (topic !== undefined) ids.add(topic.id);
    }
    return ids;
  };
}
