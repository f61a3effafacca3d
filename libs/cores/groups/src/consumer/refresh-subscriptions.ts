// Keeps a consumer group's subscribed topics in line with its members and with the cluster's metadata. A change raises the
// group epoch, which starts a rebalance. Each change is described in words, which are logged as the reason of that rebalance.

import { assert, type Uuid } from "@moldau/base";
import type { GroupState } from "../group-state";
import type { Step } from "../step";
import type { ConsumerGroup } from "./consumer-group";
import { sameNames } from "./consumer-member";
import type { SubscribedTopic } from "./consumer-record";
import { hashOfTopics, NO_RACKS_HASH, type TopicRacks } from "./topic-racks";
import { recordAndApply } from "./record-and-apply";

export function consumerGroup(state: GroupState, groupId: string): ConsumerGroup {
  const group = state.consumerGroups.get(groupId);
  assert(group !== undefined, `consumer group ${groupId} does not exist`);
  return group;
}

/**
 * Updates the matches of regular expressions and the subscribed topics of a group. If something changed, raises the group epoch. `reason`
 * is a change in the group itself. If it is null, only topics can have changed, and they are checked only after a change in the cluster.
 */
export function refreshSubscriptions(state: GroupState, groupId: string, step: Step, reason: string | null): void {
  const group = consumerGroup(state, groupId);
  const { topicsVersion } = state.cluster;
  if (reason === null && group.topicsSeen === topicsVersion) return;
  const expressionChange = resolveExpressions(state, group, step);
  const topicChange = followTopics(state, group, step);
  const racksHash = racksHashOf(state, group);
  const rackChange = racksHash === group.racksHash ? undefined : "replicas of its topics are in other racks";
  // If no member has a rack any more, the racks of the last target do not matter.
  const cause = reason ?? expressionChange ?? topicChange ?? (group.usesRacks ? rackChange : undefined);
  if (cause !== undefined) raiseEpoch(state, group, step, { reason: cause, racksHash });
  group.topicsSeen = topicsVersion;
}

/** Resolves the regular expressions again. Returns a description of the change, or undefined if nothing has changed. */
function resolveExpressions(state: GroupState, group: ConsumerGroup, step: Step): string | undefined {
  const { groupId } = group;
  const { topicsVersion: version } = state.cluster;
  const used = group.expressionsInUse();
  for (const expression of [...group.expressions.keys()]) {
    if (!used.has(expression))
      recordAndApply(state, step, { kind: "consumer expression", groupId, expression, value: null });
  }
  let change: string | undefined;
  for (const expression of used) {
    const known = group.expressions.get(expression);
    const matched = state.cluster.topicsMatching(expression, groupId);
    // If the result is not known yet, or newer limits refuse the expression, the recorded topics stay.
    if (matched === undefined || ("refused" in matched && known !== undefined)) continue;
    const topics = "refused" in matched ? [] : matched.topics;
    if (known !== undefined && sameNames(known.topics, topics)) continue;
    const value = { topics, version, timestampMs: step.nowMs };
    recordAndApply(state, step, { kind: "consumer expression", groupId, expression, value });
    // Deleted topics are reported by `followTopics`.
    const before = (known?.topics ?? []).filter((name) => state.cluster.topic(name) !== undefined);
    if (!sameNames(before, topics)) {
      change ??= `expression ${expression} matches other topics: ${differenceOf(before, topics)}`;
    }
  }
  return change;
}

/** Updates the subscribed topics. Returns a description of the change, or undefined if nothing has changed. */
function followTopics(state: GroupState, group: ConsumerGroup, step: Step): string | undefined {
  const topics = new Map<string, SubscribedTopic>();
  // A member may subscribe to a hundred thousand topics that do not exist.
  const existing = new Set<string>();
  for (const name of group.subscriptions()) if (state.cluster.topic(name) !== undefined) existing.add(name);
  for (const name of [...existing].sort()) {
    const topic = state.cluster.topic(name);
    if (topic !== undefined) topics.set(name, { id: topic.id, partitionCount: topic.partitionCount });
  }
  const changes: string[] = [];
  for (const [name, { id, partitionCount }] of topics) {
    const known = group.topics.get(name);
    if (known === undefined) changes.push(`topic ${name} exists now`);
    else if (known.id !== id) changes.push(`topic ${name} was deleted and created again`);
    else if (known.partitionCount !== partitionCount) {
      changes.push(`topic ${name} has ${partitionCount} partitions instead of ${known.partitionCount}`);
    }
  }
  for (const name of group.topics.keys()) if (!topics.has(name)) changes.push(`topic ${name} was deleted`);
  if (changes.length === 0) return undefined;
  recordAndApply(state, step, { kind: "consumer topics", groupId: group.groupId, value: topics });
  return changes.slice(0, NAMED_MAX).join(", ") + (changes.length > NAMED_MAX ? ", …" : "");
}

/** Hash of the racks of the topics' replicas, if racks matter to the group. Source: KIP-1101. */
function racksHashOf(state: GroupState, group: ConsumerGroup): bigint {
  if (!group.usesRacks) return NO_RACKS_HASH;
  const topics: { id: Uuid; racks: TopicRacks }[] = [];
  for (const [name, { id }] of group.topics) {
    const racks = state.cluster.topicRacks(name);
    if (racks !== undefined) topics.push({ id, racks });
  }
  return hashOfTopics(topics);
}

/** Limit of topics that a reason names. */
const NAMED_MAX = 5;

function raiseEpoch(
  state: GroupState,
  group: ConsumerGroup,
  step: Step,
  { reason, racksHash }: { readonly reason: string; readonly racksHash: bigint },
): void {
  const { groupId, epoch } = group;
  recordAndApply(state, step, { kind: "consumer group", groupId, value: { epoch: epoch + 1, racksHash } });
  if (group.members.size === 0) {
    group.rebalance = null;
    step.report({ event: "group is empty", groupId, generation: epoch + 1 });
    return;
  }
  step.report({ event: "rebalance started", groupId, generation: epoch, reason });
  group.rebalance ??= { reason, startedAtMs: step.nowMs, assignor: "" };
  group.reconcileTimes.clear();
}

function differenceOf(before: readonly string[], after: readonly string[]): string {
  const had = new Set(before);
  const has = new Set(after);
  const changes = [
    ...after.filter((name) => !had.has(name)).map((name) => `+${name}`),
    ...before.filter((name) => !has.has(name)).map((name) => `-${name}`),
  ];
  return changes.slice(0, NAMED_MAX).join(" ") + (changes.length > NAMED_MAX ? " …" : "");
}
