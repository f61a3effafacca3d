import { compareText } from "@moldau/base";
import type { Uuid } from "@moldau/base";
import type { Assignment } from "../assignment";
import type { Assignor, AssignorMember } from "./assignor";
import { NONE } from "./ownership";
import { type Racks, relevantRacks } from "./racks";
import { balanceByRack } from "./balance-by-rack";

/**
 * Assigns each topic's partitions as contiguous ranges to its subscribers, which have the same order for all topics. So topics with the
 * same number of partitions and the same subscribers are divided in the same way and can be joined. Static members come first, ordered by
 * instance id, and so keep their ranges when they restart.
 *
 * If members have racks, partitions are moved to members in racks with a replica, while each topic stays evenly divided. Topics that are
 * divided in the same way stay so; for them a partition number is local only if it is for all of the topics. If this does not make more
 * partitions local, the ranges are kept.
 * Source: RangeAssignor of Kafka's group coordinator, which ignores racks; for racks, that of Kafka's consumer (KIP-881).
 */
export const range: Assignor = (input) => {
  const { members, partitionCounts } = input;
  const ordered = [...members].sort(byInstanceThenMember);
  const racks = relevantRacks(input);
  const result = new Map<string, Map<Uuid, number[]>>();
  for (const { count, subscribers, topicIds } of groupTopics(ordered, partitionCounts)) {
    const ranges = rangesOf(count, subscribers.length);
    const owners = racks === undefined ? ranges : improveRackLocality(ranges, subscribers, topicIds, racks);
    for (const [partition, owner] of owners.entries()) {
      const { memberId } = subscribers[owner]!;
      for (const topicId of topicIds) addPartition(result, memberId, topicId, partition);
    }
  }
  return result satisfies ReadonlyMap<string, Assignment>;
};

interface TopicGroup {
  readonly count: number;
  readonly subscribers: readonly AssignorMember[];
  readonly topicIds: Uuid[];
}

/** Groups topics by number of partitions and subscribers. */
function groupTopics(
  ordered: readonly AssignorMember[],
  partitionCounts: ReadonlyMap<Uuid, number>,
): Iterable<TopicGroup> {
  const subscribersOf = new Map<Uuid, number[]>();
  for (const [index, { topicIds }] of ordered.entries()) {
    for (const topicId of topicIds) {
      const subscribers = subscribersOf.get(topicId);
      if (subscribers === undefined) subscribersOf.set(topicId, [index]);
      else subscribers.push(index);
    }
  }
  const groups = new Map<string, TopicGroup>();
  for (const [topicId, count] of partitionCounts) {
    const indexes = subscribersOf.get(topicId);
    if (indexes === undefined) continue;
    const key = `${count}:${indexes.join()}`;
    const group = groups.get(key);
    if (group !== undefined) group.topicIds.push(topicId);
    else groups.set(key, { count, subscribers: indexes.map((index) => ordered[index]!), topicIds: [topicId] });
  }
  return groups.values();
}

/** The owner of each partition, by index. The first members get one more if the division leaves a remainder. */
function rangesOf(count: number, memberCount: number): number[] {
  const quota = Math.floor(count / memberCount);
  const extra = count % memberCount;
  const owners: number[] = [];
  for (let index = 0; index < memberCount; index++) {
    for (let i = 0; i < quota + (index < extra ? 1 : 0); i++) owners.push(index);
  }
  return owners;
}

/** Returns the owner of each partition number after balancing by rack, or `ranges` if that makes no more partitions local. */
function improveRackLocality(
  ranges: number[],
  subscribers: readonly AssignorMember[],
  topicIds: readonly Uuid[],
  racks: Racks,
): number[] {
  const owners = balanceByRack({
    owners: ranges,
    racks: ranges.map((_, partition) => commonRacks(topicIds, partition, racks)),
    memberRacks: subscribers.map(({ rackId }) => rackId),
  });
  let gain = 0;
  for (const [partition, owner] of owners.entries()) {
    const former = ranges[partition] ?? NONE;
    if (owner === former) continue;
    for (const topicId of topicIds) {
      gain += Number(racks.isLocal(subscribers[owner]!, topicId, partition));
      gain -= Number(racks.isLocal(subscribers[former]!, topicId, partition));
    }
  }
  return gain > 0 ? owners : ranges;
}

/** Racks in which this partition number has a replica for all of the topics. */
function commonRacks([first, ...others]: readonly Uuid[], partition: number, racks: Racks): readonly string[] {
  if (first === undefined) return [];
  const racksOfFirst = racks.of(first, partition);
  if (others.length === 0) return racksOfFirst;
  return racksOfFirst.filter((rack) => others.every((topicId) => racks.of(topicId, partition).includes(rack)));
}

function addPartition(
  result: Map<string, Map<Uuid, number[]>>,
  memberId: string,
  topicId: Uuid,
  partition: number,
): void {
  let assignment = result.get(memberId);
  if (assignment === undefined) {
    assignment = new Map();
    result.set(memberId, assignment);
  }
  const partitions = assignment.get(topicId);
  if (partitions === undefined) assignment.set(topicId, [partition]);
  else partitions.push(partition);
}

function byInstanceThenMember(a: AssignorMember, b: AssignorMember): number {
  if (a.instanceId !== null && b.instanceId !== null) return compareText(a.instanceId, b.instanceId);
  if (a.instanceId !== null || b.instanceId !== null) return a.instanceId === null ? 1 : -1;
  return compareText(a.memberId, b.memberId);
}
