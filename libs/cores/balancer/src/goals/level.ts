/**
 * The search that all balancing goals share. A goal defines each broker's load, and how to transfer some of it along a *route*
 * from one broker to another. A *slot* is a partition in the plan. The search is a generator, so that the controller can pause
 * it at each `yield`.
 */
import type { Steps } from "@moldau/base";
import type { BalancerGoal } from "@moldau/extensions";
import { stepsFor } from "../choose";
import type { Broker, Layout, Route, Slot } from "../layout";

/** The loads that need no move. */
export interface Band {
  readonly low: number;
  readonly high: number;
}

interface Leveling {
  readonly goal: BalancerGoal;
  readonly band: Band;
  /** Brokers whose loads differ by no more than this are even. */
  readonly gapMax: number;
  loadOf(this: void, broker: Broker): number;
  /** The partitions that make up the load. */
  slotsOf(broker: Broker): Iterable<Slot>;
  /** Moves load along the route, so that the gap shrinks. False if no move does. */
  transfer(route: Route, gap: number): Steps<boolean>;
}

/** A choice among this many partitions is nearly as good as one among all, and its cost does not grow with the cluster. */
export const CANDIDATES_MAX = 64;

/**
 * Moves load from the most to the least loaded brokers while one of the two is outside the band. Each transfer reduces the sum of
 * the squared loads, so this ends. Returns whether it has moved anything, or has had to wait for running moves.
 */
export function* level(layout: Layout, leveling: Leveling): Steps<boolean> {
  const { goal, band, gapMax, loadOf } = leveling;
  // This has, for each broker, the targets to which it has nothing to transfer. A broker that receives load starts afresh.
  const triedTargets = new Map(layout.targets.map((broker) => [broker, new Set<Broker>()]));
  const copies = goal !== "leaders";
  let hasMoved = false;
  search: for (;;) {
    if (layout.isFull(goal)) return true;
    const byLoad = layout.targets.toSorted((a, b) => loadOf(b) - loadOf(a) || b.slots.size - a.slots.size);
    const lightest = byLoad.toReversed();
    yield* stepsFor(4 * byLoad.length);
    for (const from of byLoad) {
      for (const to of lightest) {
        const gap = loadOf(from) - loadOf(to);
        if (gap <= gapMax || (loadOf(from) <= band.high && loadOf(to) >= band.low)) break;
        yield;
        if (triedTargets.get(from)!.has(to)) continue;
        // The next best target would have to pass the load on later.
        if (copies && layout.isBusy(to, goal)) return true;
        if (yield* leveling.transfer({ from, to }, gap)) {
          hasMoved = true;
          triedTargets.get(to)!.clear();
          continue search;
        }
        triedTargets.get(from)!.add(to);
        if (copies && (yield* isRackClosed(layout, leveling.slotsOf(from), { from, to }))) {
          const rack = layout.domains.rackOf(to.id);
          for (const other of byLoad) if (layout.domains.rackOf(other.id) === rack) triedTargets.get(from)!.add(other);
        }
      }
    }
    return hasMoved;
  }
}

/**
 * Whether none of the partitions can move to the target's rack. Racks of different sizes stay uneven, and this saves trying each
 * of their brokers.
 */
function* isRackClosed({ domains }: Layout, slots: Iterable<Slot>, { from, to }: Route): Steps<boolean> {
  const [source, target] = [domains.rackOf(from.id), domains.rackOf(to.id)];
  if (source === target) return false;
  for (const { replicas } of slots) {
    yield;
    const countIn = (rack: string | undefined) => replicas.filter((id) => domains.rackOf(id) === rack).length;
    if (countIn(target) < countIn(source)) return false;
  }
  return true;
}

export function meanOf({ targets }: Layout, loadOf: (broker: Broker) => number): number {
  return targets.reduce((sum, broker) => sum + loadOf(broker), 0) / Math.max(1, targets.length);
}

/** Whether a replica may move for the sake of balance. */
export function mayBalance(layout: Layout, slot: Slot, route: Route): boolean {
  return !slot.state.resting?.replicas && layout.isMovable(slot) && layout.allows(slot, route);
}
