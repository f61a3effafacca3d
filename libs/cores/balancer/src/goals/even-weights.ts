/**
 * Evens out a quantity that differs from partition to partition, such as traffic or size. A partition has a *weight*, and a
 * broker's *load* is the sum of its weights. To shrink the *gap* between the loads of two brokers, one partition moves, or a
 * heavy one is swapped for a light one. A *slot* is a partition in the plan (`Layout`), and a *route* is a pair of brokers,
 * `from` and `to`.
 */
import type { Steps } from "@moldau/base";
import { best } from "../choose";
import type { TrafficGoal } from "../cluster";
import { percent } from "../disks";
import { type Broker, type Layout, ledBy, type Route, type Slot } from "../layout";
import { keepsTopicEven, keepsTotalsEven } from "./even-counts";
import { CANDIDATES_MAX, level, mayBalance, meanOf } from "./level";

export interface Measure {
  /** `leaders` changes the order of replicas, and `traffic` moves them. */
  readonly goal: TrafficGoal;
  readonly name: string;
  /** The accepted distance from the mean, as a share of it. */
  readonly tolerance: number;
  /** The share of a broker's load that may be an error of measurement. A move must be an improvement despite it. */
  readonly noise: number;
  loadOf(this: void, broker: Broker): number;
  weightOf(this: void, slot: Slot): number;
}

/** One partition moves along a route, and possibly a lighter one moves back. */
interface Exchange {
  readonly heavy: Slot;
  readonly light?: Slot;
}

interface Candidate {
  readonly slot: Slot;
  /** False if the partition may only be swapped with another one of its topic. */
  readonly isFree: boolean;
}

/** A move must shift this share of the weight of its broker's average partition. */
const WEIGHT_MIN = 0.25;
/** What a move costs apart from its copy, such as the clients' metadata requests. */
const OVERHEAD_BYTES = 16 * 1024 * 1024;

/** Returns whether it has moved anything, or has had to wait for running moves. */
export function evenWeights(layout: Layout, measure: Measure): Steps<boolean> {
  const { goal, name, tolerance, loadOf } = measure;
  const mean = meanOf(layout, loadOf);
  return level(layout, {
    goal,
    band: { low: mean * (1 - tolerance), high: mean * (1 + tolerance) },
    gapMax: mean * tolerance,
    loadOf,
    slotsOf: ({ slots }) => slots,
    *transfer({ from, to }, gap) {
      const exchange = yield* bestExchange(layout, measure, { from, to }, gap);
      if (exchange === undefined) return false;
      const [more, less] = [from, to].map((each) => percent(loadOf(each) / mean));
      const reason = `broker ${from.id} has ${more} of the mean ${name}, and broker ${to.id} has ${less}`;
      const shift = (slot: Slot, route: Route, reason: string) =>
        goal === "leaders"
          ? layout.move(slot, ledBy(slot.replicas, route.to.id), { goal, reason })
          : layout.replace(slot, route, { goal, reason });
      shift(exchange.heavy, { from, to }, reason);
      if (exchange.light)
        shift(exchange.light, { from: to, to: from }, `in exchange for a busier partition: ${reason}`);
      return true;
    },
  });
}

/** The single move, or else the swap, with the highest benefit for each copied byte. */
function* bestExchange(layout: Layout, measure: Measure, route: Route, gap: number): Steps<Exchange | undefined> {
  const { goal, weightOf, loadOf, noise } = measure;
  const { from, to } = route;
  const copies = goal !== "leaders";
  const shiftMin = (WEIGHT_MIN * (noise > 0 ? loadOf(from) : gap)) / from.slots.size;
  const shiftMax = gap - noise * loadOf(from);
  if (shiftMax <= shiftMin) return undefined;
  const rankOf = ({ heavy, light }: Exchange) => {
    const shifted = weightOf(heavy) - (light ? weightOf(light) : 0);
    if (shifted < shiftMin || shifted >= shiftMax) return undefined;
    const cost = OVERHEAD_BYTES + (copies ? heavy.bytes + (light?.bytes ?? 0) : 0);
    // The lowest rank wins. The product is proportional to the reduction of the sum of the squared loads.
    return [(-shifted * (gap - shifted)) / cost];
  };
  const heavy = yield* candidatesFor(layout, goal, route, (slot) =>
    weightOf(slot) < shiftMin ? undefined : -weightOf(slot),
  );
  if (heavy.length === 0) return undefined;
  if (!copies || keepsTotalsEven(layout, route)) {
    const singles = heavy.flatMap(({ slot, isFree }) => (isFree ? { heavy: slot } : []));
    const single = yield* best(singles, rankOf);
    if (single !== undefined) return single;
  }
  if (copies && layout.isBusy(from, goal)) return undefined;
  const light = yield* candidatesFor(layout, goal, { from: to, to: from }, weightOf);
  return yield* best(swapsOf(heavy, light), rankOf);
}

function* swapsOf(heavy: readonly Candidate[], light: readonly Candidate[]): Generator<Exchange> {
  for (const one of heavy) {
    for (const other of light) {
      const keepsTopics = (one.isFree && other.isFree) || one.slot.siblings === other.slot.siblings;
      if (keepsTopics) yield { heavy: one.slot, light: other.slot };
    }
  }
}

/** The partitions with the lowest ranks among those that may take the route. */
function* candidatesFor(
  layout: Layout,
  goal: TrafficGoal,
  route: Route,
  rankOf: (slot: Slot) => number | undefined,
): Steps<Candidate[]> {
  const found: (Candidate & { rank: number })[] = [];
  for (const slot of route.from.slots) {
    yield;
    const rank = rankOf(slot);
    if (rank === undefined || rank >= (found[CANDIDATES_MAX - 1]?.rank ?? Infinity)) continue;
    if (!(goal === "leaders" ? mayHandOver : mayBalance)(layout, slot, route)) continue;
    const isFree = goal === "leaders" || layout.isFinal || (yield* keepsTopicEven(layout, slot, route));
    found.splice(found.findLastIndex((each) => each.rank < rank) + 1, 0, { slot, isFree, rank });
    if (found.length > CANDIDATES_MAX) found.pop();
  }
  return found;
}

function mayHandOver(layout: Layout, slot: Slot, { from, to }: Route): boolean {
  const { replicas, state } = slot;
  return replicas[0] === from.id && replicas.includes(to.id) && !state.resting?.leader && layout.isMovable(slot);
}
