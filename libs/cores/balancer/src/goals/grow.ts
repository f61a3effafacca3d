import type { Steps } from "@moldau/base";
import { obstacle } from "@moldau/problems";
import { DEFERRED_MAX } from "../choose";
import { percent, USAGE_MAX } from "../disks";
import type { Layout, Slot } from "../layout";
import { targetFor } from "./replace";

/** Adds replicas to the partitions that were created while the cluster had too few brokers for the default replication factor. */
export function* addReplicas(layout: Layout): Steps<void> {
  let deferred = 0;
  for (const slot of layout.slots) {
    yield;
    const wanted = Math.min(slot.state.replicasWanted ?? 0, layout.targets.length);
    if (slot.replicas.length >= wanted || !layout.isMovable(slot)) continue;
    if (layout.isFull("grow") || deferred > DEFERRED_MAX) return;
    if ((yield* grow(layout, slot, wanted)) === "deferred") deferred++;
  }
}

function* grow(layout: Layout, slot: Slot, wanted: number): Steps<"deferred" | "done"> {
  const replicas = [...slot.replicas];
  while (replicas.length < wanted) {
    const target = yield* targetFor(layout, slot, { kept: replicas, isMissing: true });
    if (target === undefined) {
      layout.note(obstacle("growth-lacks-space", { goal: "grow", limit: percent(USAGE_MAX) }), slot);
      break;
    }
    if (layout.isBusy(target, "grow")) return "deferred";
    replicas.push(target.id);
  }
  if (replicas.length > slot.replicas.length)
    layout.move(slot, replicas, { goal: "grow", reason: `the cluster has brokers for ${replicas.length} replicas` });
  return "done";
}
