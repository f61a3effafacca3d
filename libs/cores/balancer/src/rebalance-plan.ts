import type { BrokerLocation } from "@moldau/base";
import { planReassignment, type PlanPartition } from "./reassign-plan";

/** A partition with its current replicas. */
export interface SizedPartition extends PlanPartition {
  /** Size of its largest replica, which a new one has to copy. */
  bytes: number;
}

/** A partition that gets other replicas or another preferred leader. */
export interface PlannedMove {
  topic: string;
  partition: number;
  from: readonly number[];
  to: readonly number[];
  /** Bytes to copy: its size times the number of new brokers. */
  bytes: number;
}

/** A broker's share of the cluster. */
export interface Share {
  replicas: number;
  /** Partitions for which it is the preferred leader. */
  leaders: number;
  bytes: number;
}

export interface RebalancePlan {
  moves: PlannedMove[];
  bytesToMove: number;
  /** All brokers with replicas before or after, in ascending order. */
  brokers: { nodeId: number; rack: string | null; before: Share; after: Share }[];
}

/**
 * Balances replicas, preferred leaders and bytes between `brokers`, and spreads each partition over their racks and machines: first equal
 * numbers of replicas and leaders with the fewest moves, then swaps of replicas with different sizes until no broker holds much
 * more than another. Replicas on other brokers (to be removed, or dead) are moved away. Deterministic. Needs at least as many
 * brokers as the largest replication factor.
 */
export function planRebalance(
  partitions: readonly SizedPartition[],
  brokers: readonly BrokerLocation[],
): RebalancePlan {
  const slots = balanced(partitions, brokers);
  const moves = partitions.flatMap(({ topic, partition, replicas: from, bytes }, index): PlannedMove[] => {
    const to = slots[index]!.replicas;
    if (from.join() === to.join()) return [];
    return [{ topic, partition, from, to, bytes: bytes * to.filter((id) => !from.includes(id)).length }];
  });
  const before = sharesOf(partitions);
  const after = sharesOf(slots);
  const racks = new Map(brokers.map(({ nodeId, rack }) => [nodeId, rack]));
  const none: Share = { replicas: 0, leaders: 0, bytes: 0 };
  const ids = new Set([...before.keys(), ...racks.keys()]);
  return {
    moves,
    bytesToMove: moves.reduce((sum, { bytes }) => sum + bytes, 0),
    brokers: [...ids]
      .sort((a, b) => a - b)
      .map((nodeId) => ({
        nodeId,
        rack: racks.get(nodeId) ?? null,
        before: before.get(nodeId) ?? none,
        after: after.get(nodeId) ?? none,
      })),
  };
}

/**
 * Returns the partitions with their replicas after a complete rebalance. A move can make another one possible that the
 * search has already rejected, so the search is repeated until it finds none. Otherwise a rebalance would leave work for the
 * next one. This ends, because each move improves one goal and worsens no earlier one.
 */
function balanced(
  partitions: readonly SizedPartition[],
  brokers: readonly BrokerLocation[],
): readonly SizedPartition[] {
  let current = partitions;
  for (;;) {
    const planned = planReassignment(current, brokers);
    if (current.every(({ replicas }, index) => replicas.join() === planned[index]!.join())) return current;
    current = current.map((each, index) => ({ ...each, replicas: planned[index]! }));
  }
}

function sharesOf(partitions: readonly { replicas: readonly number[]; bytes: number }[]): Map<number, Share> {
  const shares = new Map<number, Share>();
  for (const { replicas, bytes } of partitions) {
    replicas.forEach((id, index) => {
      const share = shares.get(id) ?? { replicas: 0, leaders: 0, bytes: 0 };
      shares.set(id, {
        replicas: share.replicas + 1,
        leaders: share.leaders + (index === 0 ? 1 : 0),
        bytes: share.bytes + bytes,
      });
    });
  }
  return shares;
}
