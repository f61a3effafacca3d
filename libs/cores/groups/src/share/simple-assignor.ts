import type { Uuid } from "@moldau/base";
import { type Assignment, assignmentOf, type TopicPartitions } from "../consumer/assignment";

export interface AssignedMember {
  readonly memberId: string;
  readonly topicIds: readonly Uuid[];
  /** The member's previous target. */
  readonly current: Assignment;
}

interface SharedPartition {
  readonly topicId: Uuid;
  readonly partition: number;
  /** The number of members that have the partition so far. */
  holders: number;
}

/** Partitions whose topics have the same subscribers. */
interface TopicSet {
  readonly members: readonly AssignedMember[];
  readonly partitions: Map<Uuid, Map<number, SharedPartition>>;
}

/**
 * The assignor `simple`: every partition gets a member, and every member gets a partition. When members outnumber
 * partitions, each partition is shared by up to ⌈members / partitions⌉ of them. Members keep what they have as far as
 * the balance allows. Source: SimpleAssignor (KIP-932).
 */
export function assignSimply(members: readonly AssignedMember[], assignable: Assignment): Map<string, Assignment> {
  const given = new Map<string, TopicPartitions[]>(members.map(({ memberId }) => [memberId, []]));
  const loadOf = ({ memberId }: AssignedMember): number => given.get(memberId)!.length;
  for (const topicSet of topicSetsOf(members, assignable)) {
    // The first members get the extra partitions, so this order evens out the load across the sets.
    const lightestFirst = [...topicSet.members].sort((a, b) => loadOf(a) - loadOf(b));
    for (const [{ memberId }, held] of assignTopicSet({ ...topicSet, members: lightestFirst })) {
      for (const { topicId, partition } of held) given.get(memberId)!.push({ topicId, partitions: [partition] });
    }
  }
  return new Map([...given].map(([memberId, partitions]) => [memberId, assignmentOf(partitions)]));
}

function topicSetsOf(members: readonly AssignedMember[], assignable: Assignment): Iterable<TopicSet> {
  const subscribers = new Map<Uuid, number[]>([...assignable.keys()].map((topicId) => [topicId, []]));
  members.forEach(({ topicIds }, index) => topicIds.forEach((topicId) => subscribers.get(topicId)?.push(index)));
  const topicSets = new Map<string, TopicSet>();
  for (const [topicId, indexes] of subscribers) {
    if (indexes.length === 0) continue;
    const key = indexes.join();
    if (!topicSets.has(key))
      topicSets.set(key, { members: indexes.map((index) => members[index]!), partitions: new Map() });
    const partitions = assignable.get(topicId)!.map((partition) => ({ topicId, partition, holders: 0 }));
    topicSets.get(key)!.partitions.set(topicId, new Map(partitions.map((each) => [each.partition, each])));
  }
  return topicSets.values();
}

/**
 * Divides the partitions among members that subscribe to all of them. Each partition has `holdersMax` places, and each member
 * gets `quota` of all places, or one more.
 */
function assignTopicSet({ members, partitions }: TopicSet): Map<AssignedMember, Set<SharedPartition>> {
  const all = [...partitions.values()].flatMap((ofTopic) => [...ofTopic.values()]);
  const holdersMax = Math.ceil(members.length / all.length);
  const quota = Math.floor((all.length * holdersMax) / members.length);
  /** Members that may still get one partition more than the quota. */
  let extras = (all.length * holdersMax) % members.length;
  const held = new Map(members.map((member) => [member, new Set<SharedPartition>()]));

  /** Fills all members up to the quota, and then hands out the extras. */
  const fill = (candidatesOf: (member: AssignedMember) => Iterable<SharedPartition>): void => {
    /** Gives the member candidates, and returns whether these have brought it to the limit. */
    const fillsUpTo = (member: AssignedMember, limit: number): boolean => {
      const own = held.get(member)!;
      if (own.size >= limit) return false;
      for (const candidate of candidatesOf(member)) {
        if (candidate.holders === holdersMax || own.has(candidate)) continue;
        candidate.holders++;
        own.add(candidate);
        if (own.size === limit) return true;
      }
      return false;
    };
    for (const member of members) fillsUpTo(member, quota);
    for (const member of members) if (extras > 0 && fillsUpTo(member, quota + 1)) extras--;
  };

  // In the first pass, members keep the partitions that they have.
  fill(function* ({ current }) {
    for (const [topicId, numbers] of current) {
      for (const number of numbers) {
        const known = partitions.get(topicId)?.get(number);
        if (known !== undefined) yield known;
      }
    }
  });
  // The second pass offers the partitions with too few holders in round-robin order, so that they fill up evenly.
  const open = all.filter(({ holders }) => holders < holdersMax).sort((a, b) => a.holders - b.holders);
  let next = 0;
  fill(function* () {
    for (let seen = 0; seen < open.length; seen++) yield open[next++ % open.length]!;
  });
  return held;
}
