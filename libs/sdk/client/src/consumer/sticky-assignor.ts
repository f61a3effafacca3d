import { partitionName, type TopicPartition } from "../topic-partition";
import type { TopicPartitions } from "./consumer-protocol";

/** The assignor's name in the group protocol. */
export const COOPERATIVE_STICKY = "cooperative-sticky";

/** What a member of the group has told the leader. */
export interface StickyMember {
  memberId: string;
  topics: readonly string[];
  /** What it owned when it joined, and the generation in which that was assigned; -1 if unknown. */
  owned: readonly TopicPartition[];
  generationId: number;
}

/** A member with the partitions that are planned for it. */
interface MemberPlan {
  readonly member: StickyMember;
  readonly topics: ReadonlySet<string>;
  /** Partitions by name. */
  readonly partitions: Map<string, TopicPartition>;
}

/**
 * Spreads the partitions evenly over the members that subscribe to their topics, and leaves them where they are as far as that allows. A
 * partition that has to move stays unassigned in this generation: its owner revokes it and joins again, while all other
 * partitions are read without a pause. Source: KIP-429, CooperativeStickyAssignor.
 */
export function assignCooperatively(
  members: readonly StickyMember[],
  partitionCounts: ReadonlyMap<string, number>,
): Map<string, TopicPartitions[]> {
  const plans = [...members]
    .sort((a, b) => (a.memberId < b.memberId ? -1 : 1))
    .map((member): MemberPlan => ({ member, topics: new Set(member.topics), partitions: new Map() }));
  const owners = ownersOf(plans, partitionCounts);
  const free: TopicPartition[] = [];
  for (const [topic, count] of partitionCounts) {
    for (let partition = 0; partition < count; partition++) {
      const at = { topic, partition };
      const owner = owners.get(partitionName(at));
      if (owner === undefined) free.push(at);
      else owner.partitions.set(partitionName(at), at);
    }
  }
  // Unowned partitions are placed last, so that they even out the counts and fewer owned partitions have to move.
  for (const at of free) {
    const subscribers = plans.filter(({ topics }) => topics.has(at.topic));
    if (subscribers.length > 0) leastLoaded(subscribers).partitions.set(partitionName(at), at);
  }
  balance(plans);
  return new Map(
    plans.map(({ member, partitions }) => {
      // A partition that another member still owns is withheld until that member has revoked it.
      const given = [...partitions].filter(([name]) => (owners.get(name)?.member ?? member) === member);
      return [member.memberId, byTopic(given.map(([, at]) => at))];
    }),
  );
}

/** Returns the owner of each partition that still exists. If two members claim one, the member with the newer generation wins. */
function ownersOf(plans: readonly MemberPlan[], partitionCounts: ReadonlyMap<string, number>): Map<string, MemberPlan> {
  const owners = new Map<string, MemberPlan>();
  for (const plan of plans) {
    for (const at of plan.member.owned) {
      if (!plan.topics.has(at.topic) || at.partition >= (partitionCounts.get(at.topic) ?? 0)) continue;
      const name = partitionName(at);
      const other = owners.get(name);
      if (other === undefined || other.member.generationId < plan.member.generationId) owners.set(name, plan);
    }
  }
  return owners;
}

function leastLoaded(plans: readonly MemberPlan[]): MemberPlan {
  return plans.reduce((least, each) => (each.partitions.size < least.partitions.size ? each : least));
}

/** Moves partitions from members that have more to members that have at least two fewer, until no such move is possible. */
function balance(plans: readonly MemberPlan[]): void {
  for (let hasMoved = true; hasMoved;) {
    hasMoved = false;
    for (const giver of [...plans].sort((a, b) => b.partitions.size - a.partitions.size)) {
      for (const [name, at] of giver.partitions) {
        const subscribers = plans.filter(({ topics }) => topics.has(at.topic));
        const taker = leastLoaded(subscribers);
        if (taker.partitions.size + 1 >= giver.partitions.size) continue;
        giver.partitions.delete(name);
        taker.partitions.set(name, at);
        hasMoved = true;
      }
    }
  }
}

function byTopic(partitions: readonly TopicPartition[]): TopicPartitions[] {
  const topics = new Map<string, number[]>();
  for (const { topic, partition } of partitions) topics.set(topic, [...(topics.get(topic) ?? []), partition]);
  return [...topics].map(([topic, list]) => ({ topic, partitions: list.sort((a, b) => a - b) }));
}
