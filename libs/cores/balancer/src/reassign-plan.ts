import { atOnce, type BrokerLocation, type NodeId } from "@moldau/base";
import type { PartitionState } from "./cluster";
import { evenTotals } from "./goals/even-counts";
import { evenWeights, type Measure } from "./goals/even-weights";
import { targetFor } from "./goals/replace";
import { spreadReplicas } from "./goals/spread";
import { Layout, type Slot } from "./layout";

export interface PlanPartition {
  topic: string;
  partition: number;
  /** The preferred leader first. */
  replicas: readonly number[];
  bytes?: number;
}

const size: Measure = {
  goal: "traffic",
  name: "size",
  // More precision would copy data for little use.
  tolerance: 0.05,
  noise: 0,
  loadOf: ({ bytes }) => bytes,
  weightOf: ({ bytes }) => bytes,
};
const leaderCount: Measure = {
  goal: "leaders",
  name: "number of leaders",
  tolerance: 0,
  noise: 0,
  loadOf: ({ leaders }) => leaders,
  weightOf: () => 1,
};
const requested = { goal: "drain", reason: "requested" } as const;

/**
 * The final replicas of each partition on `brokers`: over as many racks and machines as possible, with even numbers of replicas
 * and preferred leaders, and even bytes if sizes are given. Replicas on suitable brokers stay, unlike with Kafka's tool, which
 * assigns everything again. Deterministic. Needs at least `replicationFactor` brokers (by default each partition keeps its number
 * of replicas).
 */
export function planReassignment(
  partitions: readonly PlanPartition[],
  brokers: readonly BrokerLocation[],
  replicationFactor?: number,
): number[][] {
  const layout = atOnce(
    Layout.of({ brokers: brokers.map((each) => ({ ...each, state: "up" })), partitions: partitions.map(settled) }),
  );
  const factorOf = ({ state }: Slot) => replicationFactor ?? state.replicas.length;
  for (const slot of layout.slots) layout.move(slot, kept(layout, slot, factorOf(slot)), requested);
  for (const slot of layout.slots) {
    while (slot.replicas.length < factorOf(slot)) {
      const target = atOnce(targetFor(layout, slot, { kept: slot.replicas, isMissing: true }));
      if (target === undefined) break;
      layout.move(slot, [...slot.replicas, target.id], requested);
    }
  }
  atOnce(spreadReplicas(layout));
  atOnce(evenTotals(layout));
  atOnce(evenWeights(layout, size));
  atOnce(evenWeights(layout, leaderCount));
  return layout.slots.map(({ replicas }) => [...replicas]);
}

function settled({ topic, partition, replicas, bytes }: PlanPartition): PartitionState {
  const none = { adding: [], removing: [], directories: [], failed: [], writeRate: 0, readRate: 0 };
  return { topic, partition, replicas, isr: replicas, leader: replicas[0] ?? -1, bytes, ...none };
}

/** Replicas that may stay: those on the given brokers; if there are too many, those that share least with the others. */
function kept(layout: Layout, slot: Slot, factor: number): NodeId[] {
  const replicas = slot.replicas.filter((id) => layout.broker(id).state.state === "up");
  while (replicas.length > factor) {
    const overlaps = replicas.map((id) => layout.domains.overlap(id, replicas));
    replicas.splice(overlaps.lastIndexOf(Math.max(...overlaps)), 1);
  }
  return replicas;
}
