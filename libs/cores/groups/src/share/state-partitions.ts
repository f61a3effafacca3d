// A share group's list of the partitions that have state in `__share_group_state`; see `StatePartitions`.
// That state is in another topic, so each change takes two steps. A `begin` function records the intent, the caller then
// writes or deletes the state, and an `end` function records the result.
// Source: GroupMetadataManager.maybeCreateInitializeShareGroupStateRequest, alterShareGroupOffsets,
// sharePartitionsEligibleForOffsetDeletion.
import { KafkaError, type Uuid } from "@moldau/base";
import { type Assignment, compareLists, mergeLists, NO_PARTITIONS, sameAssignment } from "../consumer/assignment";
import { recordAndApply } from "../consumer/record-and-apply";
import type { GroupState } from "../group-state";
import type { Step } from "../step";
import { findOrCreateShareGroup, findShareGroup } from "./find-share-group";
import type { ShareCalls, ShareRejection } from "./share-calls";
import type { ShareGroup, StatePartitions } from "./share-group";

type Ask<K extends keyof ShareCalls> = ShareCalls[K]["ask"];

const notEmpty: ShareRejection = { errorCode: KafkaError.NON_EMPTY_GROUP, errorMessage: "The group is not empty." };

/** Whether one of these topics has a partition without state. */
export function lacksState({ cluster }: GroupState, group: ShareGroup, topicNames: readonly string[]): boolean {
  return topicNames.some((name) => {
    const topic = cluster.topic(name);
    return topic !== undefined && (group.statePartitions.initialized.get(topic.id)?.length ?? 0) < topic.partitionCount;
  });
}

/** The partitions with state, without those of deleted topics. */
export function partitionsWithState({ cluster }: GroupState, group: ShareGroup | undefined): Assignment {
  const initialized = group?.statePartitions.initialized ?? NO_PARTITIONS;
  return new Map([...initialized].filter(([topicId]) => cluster.topicName(topicId) !== undefined));
}

/** Marks the subscribed partitions without state as initializing, and returns them as `missing`. */
export function beginInitialize(
  state: GroupState,
  { groupId }: Ask<"shareBeginInitialize">,
  step: Step,
): ShareCalls["shareBeginInitialize"]["reply"] {
  const group = state.shareGroups.get(groupId);
  if (group === undefined) return { missing: NO_PARTITIONS, initialized: NO_PARTITIONS };
  const subscribed = new Map<Uuid, number[]>();
  for (const topic of group.subscribedNames().flatMap((name) => state.cluster.topic(name) ?? [])) {
    subscribed.set(topic.id, [...Array<number>(topic.partitionCount).keys()]);
  }
  return { missing: markInitializing(state, group, subscribed, step), initialized: group.statePartitions.initialized };
}

/** Prepares a reset of an empty group's offsets, creating the group if necessary. Returns null if the reset may proceed. */
export function beginReset(state: GroupState, ask: Ask<"shareBeginReset">, step: Step): ShareRejection | null {
  const group = findOrCreateShareGroup(state, ask.groupId, step);
  if ("errorCode" in group) return group;
  if (group.members.size > 0) return notEmpty;
  markInitializing(state, group, ask.partitions, step);
  return null;
}

export function endInitialize(state: GroupState, { groupId, partitions }: Ask<"shareEndInitialize">, step: Step): null {
  const group = state.shareGroups.get(groupId);
  if (group === undefined) return null;
  const { initializing, initialized, deleting } = group.statePartitions;
  const remaining = without(initializing, partitions);
  // A partition that is no longer initializing has been deleted meanwhile.
  const added = without(initializing, remaining);
  store(state, group, { initializing: remaining, initialized: union(initialized, added), deleting }, step);
  return null;
}

/** Marks the given topics of an empty group as deleting, or all of its topics if none are given. Returns the marked ids. */
export function beginDelete(state: GroupState, ask: Ask<"shareBeginDelete">, step: Step): ShareRejection | Uuid[] {
  const group = findShareGroup(state, ask.groupId);
  if ("errorCode" in group) return group;
  if (group.members.size > 0) return notEmpty;
  const { initializing, initialized, deleting } = group.statePartitions;
  const known = new Set([...initializing.keys(), ...initialized.keys(), ...deleting]);
  const gone = new Set(ask.topicIds?.filter((topicId) => known.has(topicId)) ?? known);
  const kept = (partitions: Assignment) => new Map([...partitions].filter(([topicId]) => !gone.has(topicId)));
  const next = { initializing: kept(initializing), initialized: kept(initialized) };
  store(state, group, { ...next, deleting: new Set([...deleting, ...gone]) }, step);
  return [...gone];
}

export function endDelete(state: GroupState, { groupId, topicIds }: Ask<"shareEndDelete">, step: Step): null {
  const group = state.shareGroups.get(groupId);
  if (group === undefined) return null;
  const deleting = new Set(group.statePartitions.deleting);
  for (const topicId of topicIds) deleting.delete(topicId);
  store(state, group, { ...group.statePartitions, deleting }, step);
  return null;
}

/** Returns those of the partitions that are not initialized. */
function markInitializing(state: GroupState, group: ShareGroup, partitions: Assignment, step: Step): Assignment {
  const { initializing, initialized, deleting } = group.statePartitions;
  const missing = without(partitions, initialized);
  const stillDeleting = deleting.difference(missing);
  store(state, group, { initializing: union(initializing, missing), initialized, deleting: stillDeleting }, step);
  return missing;
}

/** Records a change, without the topics that have been deleted. The shards of share state delete those topics' state themselves. */
function store(state: GroupState, group: ShareGroup, next: StatePartitions, step: Step): void {
  const now = group.statePartitions;
  const isSame =
    sameAssignment(now.initializing, next.initializing) &&
    sameAssignment(now.initialized, next.initialized) &&
    now.deleting.size === next.deleting.size;
  if (isSame) return;
  const named = (topicId: Uuid) => {
    const topicName = state.cluster.topicName(topicId);
    return topicName === undefined ? [] : [{ topicId, topicName }];
  };
  const topicsOf = (partitions: Assignment) =>
    [...partitions].flatMap(([topicId, list]) => named(topicId).map((topic) => ({ ...topic, partitions: [...list] })));
  const value = {
    initializingTopics: topicsOf(next.initializing),
    initializedTopics: topicsOf(next.initialized),
    deletingTopics: [...next.deleting].flatMap(named),
  };
  const { groupId } = group;
  recordAndApply(state, step, { kind: "share", name: "ShareGroupStatePartitionMetadata", groupId, value });
}

function union(a: Assignment, b: Assignment): Assignment {
  const result = new Map(a);
  for (const [topicId, partitions] of b) result.set(topicId, mergeLists(a.get(topicId) ?? [], partitions));
  return result;
}

function without(a: Assignment, b: Assignment): Assignment {
  const result = new Map<Uuid, readonly number[]>();
  for (const [topicId, partitions] of a) {
    const { onlyA } = compareLists(partitions, b.get(topicId) ?? []);
    if (onlyA.length > 0) result.set(topicId, onlyA);
  }
  return result;
}
