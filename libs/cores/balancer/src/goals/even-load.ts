/**
 * Runs the balancer's goals that even out load. Uneven traffic is acted on only after it has lasted: a plan returns the goals
 * that are `uneven`, and the controller passes them back as `evening` after a settling time. Until then, the plan only notes
 * an obstacle, which is a message for the operator.
 */
import type { Steps } from "@moldau/base";
import { obstacle } from "@moldau/problems";
import { best } from "../choose";
import type { Plan, TrafficGoal } from "../cluster";
import { percent } from "../disks";
import { type Layout, leaderRateOf, nameOf, replicaRateOf } from "../layout";
import { evenTopics, evenTotals } from "./even-counts";
import { evenWeights, type Measure } from "./even-weights";
import { meanOf } from "./level";

/**
 * Balancing starts at this relative distance from the mean, and stops at `tolerance`. A deviation between the two starts nothing.
 */
const DEVIATION_MAX = 0.2;
const measured = { tolerance: 0.1, noise: 0.05 };

const clientTraffic: Measure = {
  goal: "leaders",
  name: "client traffic",
  loadOf: ({ leaderRate }) => leaderRate,
  weightOf: leaderRateOf,
  ...measured,
};
const replicaTraffic: Measure = {
  goal: "traffic",
  name: "replica traffic",
  loadOf: ({ replicaRate }) => replicaRate,
  weightOf: replicaRateOf,
  ...measured,
};

/** Evens out traffic by leadership, which copies nothing, then the numbers of replicas, and then their traffic. */
export function* evenLoad(layout: Layout, evening: ReadonlySet<TrafficGoal>): Steps<Plan["uneven"]> {
  const uneven = new Set<TrafficGoal>();
  const isMoving = () => layout.moves.length + layout.reassigning.length > 0;
  const evenOutIfUneven = function* (measure: Measure, mayMove: boolean): Steps<void> {
    const { goal, name, tolerance } = measure;
    if (!layout.hasTraffic || deviationOf(layout, measure) <= (evening.has(goal) ? tolerance : DEVIATION_MAX)) return;
    uneven.add(goal);
    if (!evening.has(goal)) layout.note(obstacle("traffic-uneven", { goal, name }));
    else if (mayMove) yield* evenWeights(layout, measure);
  };
  yield* evenOutIfUneven(clientTraffic, true);
  if (layout.hasTraffic) yield* electPreferred(layout);
  const before = layout.moves.length;
  yield* evenTopics(layout);
  yield* evenTotals(layout);
  const evensCounts =
    layout.moves.length > before || layout.reassigning.some(({ state }) => state.ownGoal === "replicas");
  yield* evenOutIfUneven(replicaTraffic, !evensCounts);
  for (const measure of [clientTraffic, replicaTraffic]) {
    // Moves shift traffic, so balancing does not stop before they have ended.
    if (layout.hasTraffic && isMoving()) uneven.add(measure.goal);
    if (!uneven.has(measure.goal) || !evening.has(measure.goal) || isMoving()) continue;
    if (deviationOf(layout, measure) <= DEVIATION_MAX) uneven.delete(measure.goal);
    else yield* explain(layout, measure);
  }
  return uneven;
}

function deviationOf(layout: Layout, { loadOf }: Measure): number {
  const mean = meanOf(layout, loadOf);
  return Math.max(0, ...layout.targets.map((broker) => Math.abs(loadOf(broker) / mean - 1)));
}

/**
 * Elects the preferred leaders of partitions with traffic, because the plan counts traffic there. The periodic election tolerates
 * a few other leaders, however busy they are.
 */
function* electPreferred(layout: Layout): Steps<void> {
  for (const slot of layout.slots) {
    yield;
    const { state, replicas } = slot;
    if (state.leader === replicas[0] || leaderRateOf(slot) === 0 || state.resting?.leader) continue;
    if (layout.isFull("leaders")) return;
    const reason = `broker ${state.leader} leads in place of the preferred leader`;
    if (layout.isMovable(slot)) layout.move(slot, replicas, { goal: "leaders", reason });
  }
}

function* explain(layout: Layout, { goal, name, loadOf, weightOf }: Measure): Steps<void> {
  const mean = meanOf(layout, loadOf);
  const broker = (yield* best(layout.targets, (each) => [-Math.abs(loadOf(each) - mean)]))!;
  const busiest = (yield* best(layout.slots, (slot) => [-weightOf(slot)]))!;
  const cause =
    weightOf(busiest) > mean / 2
      ? `${nameOf(busiest)} alone has ${percent(weightOf(busiest) / mean)}, and a partition cannot be divided`
      : "racks, disk space or moldau.balancer.rest.ms allow no move that would help";
  const share = percent(loadOf(broker) / mean);
  layout.note(obstacle("traffic-stays-uneven", { goal, id: broker.id, share, name, reason: cause }));
}
