import { assert, type Uuid } from "@moldau/base";
import { type Assignor, haveSameSubscription } from "./assignor";
import { improveRackLocality } from "./improve-rack-locality";
import { Ownership, NONE } from "./ownership";
import { relevantRacks } from "./racks";
import { balanceMixed } from "./uniform-mixed";

/** Limit of rounds that balance again after `improveRackLocality`; usually the second finds nothing to do. */
const ROUNDS_MAX = 16;

/**
 * Gives each member the same number of partitions, or one more. Within that, as many partitions as possible are local: they have a replica
 * in the rack of their member. Within that, few partitions move. With different subscriptions, the result is as even as these allow. If
 * racks do not make more partitions local, the result is the same as without racks.
 * Source: UniformAssignor of Kafka's group coordinator, which ignores racks in 4.0. The order of priorities is that of KIP-881.
 */
export const uniform: Assignor = (input) => {
  const ownership = new Ownership(input);
  const racks = relevantRacks(input);
  // Only the balancing by rack needs the owners from before this assignment.
  const former = new Map(racks === undefined ? [] : ownership.topicIds.map((id) => [id, [...ownership.owners(id)]]));
  if (haveSameSubscription(input.members)) {
    balanceAlike(ownership);
    if (racks !== undefined) improveRackLocality(ownership, former, racks);
    return ownership.toAssignments();
  }
  balanceMixed(ownership);
  if (racks === undefined) return ownership.toAssignments();
  // After partitions moved between members with different subscriptions, some members may be able to give partitions to others with a
  // lower load, and after that more may become local. Without further rounds, the next assignment would move partitions although nothing
  // changed. Each round makes loads more even, or keeps them and makes more partitions local, so this ends.
  for (let round = 0; improveRackLocality(ownership, former, racks) && round < ROUNDS_MAX; round++)
    balanceMixed(ownership);
  return ownership.toAssignments();
};

/**
 * Balances members with the same subscription. If the division leaves a remainder, the members that have the most keep one more. So when a
 * member leaves, only its own partitions move.
 */
function balanceAlike(ownership: Ownership): void {
  const memberCount = ownership.members.length;
  if (memberCount === 0) return;
  let total = 0;
  for (const topicId of ownership.topicIds) total += ownership.owners(topicId).length;
  const baseQuota = Math.floor(total / memberCount);
  const quotas = new Array<number>(memberCount).fill(baseQuota);
  const byLoad = [...quotas.keys()].sort((a, b) => ownership.load(b) - ownership.load(a) || a - b);
  for (const index of byLoad.slice(0, total % memberCount)) quotas[index] = baseQuota + 1;

  takeExcess(ownership, quotas);
  const belowQuota = byLoad.filter((index) => ownership.load(index) < (quotas[index] ?? 0)).sort((a, b) => a - b);
  let turn = 0;
  for (const topicId of ownership.topicIds) {
    for (const [partition, owner] of ownership.owners(topicId).entries()) {
      if (owner !== NONE) continue;
      // Members take turns, so that the partitions of a topic are spread over them.
      const index = belowQuota[turn % belowQuota.length];
      assert(index !== undefined, "partitions are left although all quotas are used");
      ownership.give(topicId, partition, index);
      if (ownership.load(index) < (quotas[index] ?? 0)) turn++;
      else belowQuota.splice(turn % belowQuota.length, 1);
    }
  }
}

/** Takes excess partitions from members, first of the topics of which they have the most, so that topics stay spread. */
function takeExcess(ownership: Ownership, quotas: readonly number[]): void {
  const partitionsOf = new Map<number, Map<Uuid, number[]>>();
  for (const topicId of ownership.topicIds) {
    for (const [partition, owner] of ownership.owners(topicId).entries()) {
      if (owner === NONE || ownership.load(owner) <= (quotas[owner] ?? 0)) continue;
      let topics = partitionsOf.get(owner);
      if (topics === undefined) {
        topics = new Map();
        partitionsOf.set(owner, topics);
      }
      const partitions = topics.get(topicId);
      if (partitions === undefined) topics.set(topicId, [partition]);
      else partitions.push(partition);
    }
  }
  for (const [index, topics] of partitionsOf) {
    const isAbove = (): boolean => ownership.load(index) > (quotas[index] ?? 0);
    const lists = [...topics];
    const counts = lists.map(([, { length }]) => length);
    const byCount = [...counts.keys()].sort((a, b) => counts[b]! - counts[a]! || a - b);
    // Each topic with the highest count gives up one partition per round. A topic with fewer partitions joins in when the count
    // has fallen to its own.
    let fullestTopics: number[] = [];
    let next = 0;
    for (let count = counts[byCount[0]!] ?? 0; isAbove(); count--) {
      const from = next;
      while (counts[byCount[next]!] === count) fullestTopics.push(byCount[next++]!);
      if (next > from) fullestTopics = fullestTopics.sort((a, b) => a - b);
      for (const at of fullestTopics) {
        const [topicId, partitions] = lists[at]!;
        if (isAbove()) ownership.give(topicId, partitions.pop() ?? NONE, NONE);
      }
    }
  }
}
