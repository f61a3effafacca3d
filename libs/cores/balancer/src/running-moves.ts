import type { NodeId, Steps } from "@moldau/base";
import type { BalancerGoal, BalancerMode } from "@moldau/extensions";
import { obstacle } from "@moldau/problems";
import type { Cancellation } from "./cluster";
import { isLost } from "./goals/replace";
import { isRunning, type Layout, type Slot } from "./layout";

/** Two goals run in every mode: a drain is an operator's command, and growth completes the creation of a topic. */
const GOALS_OF_MODE: Record<BalancerMode, readonly BalancerGoal[]> = {
  off: ["drain", "grow"],
  advise: ["drain", "grow"],
  repair: ["repair", "drain", "grow", "spread", "disk"],
  full: ["repair", "drain", "grow", "spread", "disk", "leaders", "replicas", "traffic"],
};

export const BALANCER_GOALS = GOALS_OF_MODE.full;

/**
 * Cancels the balancer's moves that have lost their purpose or cannot finish, and notes what the others wait for. A slot is a
 * partition in the plan. Its `ownGoal` is the goal for which the balancer has started its reassignment, and is undefined if an
 * operator has.
 */
export function* reviewRunningMoves(layout: Layout, mode: BalancerMode): Steps<Cancellation[]> {
  const cancellations: Cancellation[] = [];
  for (const slot of layout.reassigning) {
    yield;
    const { topic, partition, ownGoal, leader, removing, failed } = slot.state;
    if (ownGoal === undefined) {
      const drains = removing.some((id) => layout.broker(id).isDraining);
      if (drains) layout.note(obstacle("reassignment-moves-replica", { goal: "drain" }), slot);
      continue;
    }
    const reason = GOALS_OF_MODE[mode].includes(ownGoal) ? reasonToCancel(layout, slot) : `the mode is now ${mode}`;
    const absent = slot.replicas.find((id) => !isRunning(layout.broker(id).state) || failed.includes(id));
    const full = slot.replicas.find((id) => lacksSpace(layout, slot, id));
    if (reason !== undefined && isSafeToCancel(slot)) {
      slot.isTaken = true;
      cancellations.push({ topic, partition, reason });
    } else if (leader < 0) {
      layout.note(obstacle("move-lacks-source", { goal: ownGoal }), slot);
    } else if (absent !== undefined) {
      layout.note(obstacle("move-replica-offline", { goal: ownGoal, id: absent }), slot);
    } else if (full !== undefined) {
      layout.note(obstacle("move-disk-full", { goal: ownGoal, id: full }), slot);
    }
  }
  return cancellations;
}

function reasonToCancel(layout: Layout, slot: Slot): string | undefined {
  const { ownGoal, adding, removing, isr, failed } = slot.state;
  const isDraining = (id: NodeId) => layout.broker(id).isDraining;
  for (const id of adding) {
    if (removing.includes(id)) continue;
    if (isLost(layout, slot, id) || failed.includes(id)) return `the new replica on broker ${id} is lost`;
    if (lacksSpace(layout, slot, id)) return `the disk of broker ${id} is full`;
    if (isDraining(id)) return `broker ${id} is being decommissioned`;
  }
  const replaced = removing.filter((id) => !adding.includes(id));
  if (replaced.some(isDraining)) return undefined;
  if (ownGoal === "drain") return "the decommission was cancelled";
  const hasReturned = ownGoal === "repair" && replaced.every((id) => isr.includes(id));
  return hasReturned ? `broker ${replaced.join(" and ")} is in sync again` : undefined;
}

/** Whether the replica cannot catch up, whatever the throttle is. */
function lacksSpace(layout: Layout, slot: Slot, nodeId: NodeId): boolean {
  return !slot.state.isr.includes(nodeId) && layout.directoryOf(slot, nodeId)?.usableBytes === 0;
}

/** A cancellation deletes the new replicas. One that is in sync must stay while an original replica is not. */
function isSafeToCancel({ state: { replicas, adding, isr, leader } }: Slot): boolean {
  if (leader < 0) return false;
  return !adding.some((id) => isr.includes(id)) || replicas.every((id) => adding.includes(id) || isr.includes(id));
}
