import { compareText } from "@moldau/base";
import type { Uuid } from "@moldau/base";
import { type Ownership, NONE } from "./ownership";

/**
 * Limit of rounds. If the subscribers of all topics are the same or disjoint, one round is enough. With overlapping subscriptions, each
 * round about halves the remaining imbalance.
 */
const ROUNDS_MAX = 16;

/**
 * Balances members with different subscriptions. Partitions without an owner go to the subscriber with the lowest load, starting with
 * topics that have the most partitions per subscriber. Then partitions move from subscribers with the highest load to those with the
 * lowest.
 * Source: UniformHeterogeneousAssignmentBuilder.
 */
export function balanceMixed(ownership: Ownership): void {
  const topicIds = byNeed(ownership);
  for (const topicId of topicIds) assignUnowned(ownership, topicId);
  for (let round = 0; round < ROUNDS_MAX; round++) {
    let moves = 0;
    for (const topicId of topicIds) moves += balanceTopic(ownership, topicId);
    if (moves === 0) return;
  }
}

/** Sorts the topics by their partitions per subscriber, with the highest first. */
function byNeed(ownership: Ownership): Uuid[] {
  const need = (topicId: Uuid): number => ownership.owners(topicId).length / ownership.subscribers(topicId).length;
  return [...ownership.topicIds].sort(
    (a, b) =>
      need(b) - need(a) || ownership.subscribers(a).length - ownership.subscribers(b).length || compareText(a, b),
  );
}

function assignUnowned(ownership: Ownership, topicId: Uuid): void {
  for (const [partition, owner] of ownership.owners(topicId).entries()) {
    if (owner === NONE) ownership.give(topicId, partition, leastLoadedOf(ownership, ownership.subscribers(topicId)));
  }
}

/** Balances one topic, moving each partition at most once. Returns the number of moves. */
function balanceTopic(ownership: Ownership, topicId: Uuid): number {
  const subscribers = ownership.subscribers(topicId);
  const partitionsByOwner = new Map<number, number[]>();
  for (const [partition, owner] of ownership.owners(topicId).entries()) {
    const partitions = partitionsByOwner.get(owner);
    if (partitions === undefined) partitionsByOwner.set(owner, [partition]);
    else partitions.push(partition);
  }
  for (let moves = 0; ; moves++) {
    let mostLoaded = NONE;
    for (const [index, partitions] of partitionsByOwner) {
      if (partitions.length > 0 && (mostLoaded === NONE || ownership.load(index) > ownership.load(mostLoaded)))
        mostLoaded = index;
    }
    const to = leastLoadedOf(ownership, subscribers);
    const from = partitionsByOwner.get(mostLoaded) ?? [];
    const partition = from.at(-1);
    if (partition === undefined || ownership.load(mostLoaded) - ownership.load(to) <= 1) return moves;
    from.pop();
    ownership.give(topicId, partition, to);
  }
}

function leastLoadedOf(ownership: Ownership, subscribers: readonly number[]): number {
  let best = NONE;
  for (const index of subscribers) if (best === NONE || ownership.load(index) < ownership.load(best)) best = index;
  return best;
}
