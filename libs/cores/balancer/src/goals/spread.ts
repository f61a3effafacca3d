import type { Steps } from "@moldau/base";
import { obstacle } from "@moldau/problems";
import { DEFERRED_MAX, stepsFor } from "../choose";
import { percent, USAGE_TARGET } from "../disks";
import type { Layout, Slot } from "../layout";

/**
 * Separates replicas of a partition (a slot) that share a rack or a machine, as far as the brokers allow. It first checks
 * whether any safer move exists, and then chooses one among the brokers with disk space. A partition that has recently moved
 * is resting, and waits.
 */
export function* spreadReplicas(layout: Layout): Steps<void> {
  const { domains, targets } = layout;
  const ids = targets.map(({ id }) => id);
  const loadOf = (id: number) => layout.broker(id).slots.size;
  // With fewer racks than replicas, every partition shares one. This saves a search for each of them.
  const patternsWithoutSaferMove = new Set<string>();
  let deferred = 0;
  for (const slot of layout.slots) {
    yield;
    while (slot.replicas.some((id) => domains.overlap(id, slot.replicas) > 0) && layout.isMovable(slot)) {
      if (layout.isFull("spread") || deferred > DEFERRED_MAX) return;
      const pattern = patternOf(layout, slot);
      if (patternsWithoutSaferMove.has(pattern)) break;
      yield* stepsFor(3 * ids.length * slot.replicas.length);
      const ideal = domains.saferMove(slot.replicas, ids);
      if (ideal === undefined) {
        patternsWithoutSaferMove.add(pattern);
        break;
      }
      if (slot.state.resting?.replicas) {
        layout.note(obstacle("spread-resting", { goal: "spread" }), slot);
        break;
      }
      const from = layout.broker(ideal.from);
      const idsWithSpace = targets.filter((to) => layout.hasRoom(slot, { from, to })).map(({ id }) => id);
      const move = domains.saferMove(slot.replicas, idsWithSpace, loadOf);
      if (move === undefined) {
        layout.note(obstacle("spread-lacks-space", { goal: "spread", limit: percent(USAGE_TARGET) }), slot);
        break;
      }
      const route = { from: layout.broker(move.from), to: layout.broker(move.to) };
      if (layout.isBusy(route.to, "spread")) {
        deferred++;
        break;
      }
      layout.replace(slot, route, { goal: "spread", reason: domains.violation(slot.replicas, idsWithSpace)! });
    }
  }
}

/**
 * Returns a key that is equal for partitions whose placement is equally safe. If all replicas are on different machines,
 * their racks alone decide whether a safer placement exists.
 */
function patternOf(layout: Layout, { replicas }: Slot): string {
  const machines = new Set(replicas.map((id) => layout.broker(id).state.machine || id));
  return (machines.size < replicas.length ? replicas : replicas.map((id) => layout.domains.rackOf(id))).join("\n");
}
