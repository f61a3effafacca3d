/**
 * The balancer's goal that evens out the numbers of replicas on the brokers: first those of each topic, and then the totals. A
 * *band* is the range of counts around the mean that needs no move. A *slot* is a partition in the plan (`Layout`), and a
 * *route* is a pair of brokers, `from` and `to`. The functions are generators, so that the controller can pause a long plan at
 * each `yield`.
 */
import type { Steps } from "@moldau/base";
import { obstacle } from "@moldau/problems";
import { best, stepsFor } from "../choose";
import { percent, USAGE_TARGET } from "../disks";
import { type Broker, type Layout, replicaRateOf, type Route, type Slot } from "../layout";
import { type Band, CANDIDATES_MAX, level, mayBalance, meanOf } from "./level";

const TOLERANCE = 0.1;
/** A new topic's replicas are striped, so its counts can differ from their mean by this much. That is no reason to move it. */
const TOPIC_SLACK = 2;
const NONE = new Set<Slot>();

const countOf = ({ slots }: Broker): number => slots.size;

function bandAround(mean: number, slack = 0): Band {
  return { low: Math.floor(mean * (1 - TOLERANCE)) - slack, high: Math.ceil(mean * (1 + TOLERANCE)) + slack };
}

function topicBand({ targets }: Layout, topic: readonly Slot[]): Band {
  return bandAround((topic.length * topic[0]!.replicas.length) / targets.length, TOPIC_SLACK);
}

export function* evenTopics(layout: Layout): Steps<void> {
  for (const [name, topic] of layout.topics) {
    yield;
    const band = topicBand(layout, topic);
    if (topic.length <= band.high && band.low <= 0) continue;
    const shares = yield* layout.sharesOf(topic);
    const slotsOf = ({ id }: Broker) => shares.get(id) ?? NONE;
    const loadOf = (broker: Broker) => slotsOf(broker).size;
    yield* stepsFor(layout.targets.length);
    if (layout.targets.every((each) => loadOf(each) >= band.low && loadOf(each) <= band.high)) continue;
    const transfer = (route: Route) => moveOne(layout, route, slotsOf, ` of ${name}`);
    yield* level(layout, { goal: "replicas", band, gapMax: 1, loadOf, slotsOf, transfer });
  }
}

/**
 * Evens out the total numbers of replicas. A final plan, which describes the end state instead of the next few moves,
 * tolerates a difference of one replica only.
 */
export function* evenTotals(layout: Layout): Steps<void> {
  const mean = meanOf(layout, countOf);
  const band = layout.isFinal ? { low: mean, high: mean } : bandAround(mean);
  const slotsOf = ({ slots }: Broker) => slots;
  const transfer = (route: Route) => moveOne(layout, route, slotsOf, "");
  if (yield* level(layout, { goal: "replicas", band, gapMax: 1, loadOf: countOf, slotsOf, transfer })) return;
  for (const { id, slots } of layout.targets) {
    if (slots.size >= band.low || layout.moves.length + layout.reassigning.length > 0) continue;
    layout.note(
      obstacle("replicas-uneven", { goal: "replicas", id, count: slots.size, mean, limit: percent(USAGE_TARGET) }),
    );
  }
}

/**
 * Moves one replica along the route, and returns whether it has found one. It prefers a partition whose topic is the most
 * uneven between the two brokers, then one with suitable traffic, and then a small one (in a final plan, one that evens out
 * the bytes).
 */
function* moveOne(layout: Layout, route: Route, slotsOf: (broker: Broker) => Set<Slot>, scope: string): Steps<boolean> {
  const { from, to } = route;
  const candidates: { slot: Slot; surplus: number }[] = [];
  const slots = slotsOf(from);
  let unvisited = slots.size;
  for (const slot of slots) {
    if (unvisited-- === 0) break;
    yield;
    // The next search continues where this one ends, instead of passing the same unsuitable partitions again.
    slots.delete(slot);
    slots.add(slot);
    if (!mayBalance(layout, slot, route)) continue;
    const counts = yield* topicCounts(layout, slot, route);
    if (!layout.isFinal && !keepsBand(counts, topicBand(layout, slot.siblings))) continue;
    candidates.push({ slot, surplus: counts.from - counts.to });
    if (candidates.length === CANDIDATES_MAX) break;
  }
  // A replica with its share of the difference in traffic saves a second move for the traffic.
  const wantedRate = (from.replicaRate - to.replicaRate) / Math.max(2, countOf(from) - countOf(to));
  const chosen = yield* best(candidates, ({ slot, surplus }) => [
    -surplus,
    layout.hasTraffic ? Math.abs(replicaRateOf(slot) - wantedRate) : 0,
    layout.isFinal ? Math.abs(slot.bytes - (from.bytes - to.bytes) / (countOf(from) - countOf(to))) : slot.bytes,
  ]);
  if (chosen === undefined) return false;
  const reason = `broker ${from.id} has ${slotsOf(from).size} replicas${scope}, and broker ${to.id} has ${slotsOf(to).size}`;
  layout.replace(chosen.slot, route, { goal: "replicas", reason });
  return true;
}

/** Whether `evenTopics` would leave the move of this replica alone. */
export function* keepsTopicEven(layout: Layout, slot: Slot, route: Route): Steps<boolean> {
  return keepsBand(yield* topicCounts(layout, slot, route), topicBand(layout, slot.siblings));
}

/** Whether `evenTotals` would leave the move of one replica alone. */
export function keepsTotalsEven(layout: Layout, { from, to }: Route): boolean {
  const counts = { from: countOf(from), to: countOf(to) };
  return !layout.isFinal && keepsBand(counts, bandAround(meanOf(layout, countOf)));
}

function* topicCounts(layout: Layout, { siblings }: Slot, { from, to }: Route): Steps<{ from: number; to: number }> {
  const shares = yield* layout.sharesOf(siblings);
  return { from: shares.get(from.id)?.size ?? 0, to: shares.get(to.id)?.size ?? 0 };
}

function keepsBand({ from, to }: { from: number; to: number }, { low, high }: Band): boolean {
  return from > to || (from > low && to < high);
}
