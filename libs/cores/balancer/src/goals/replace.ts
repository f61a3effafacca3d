/**
 * The balancer's two urgent goals, which replace replicas that cannot stay where they are. A *repair* replaces a replica on a
 * lost broker or disk, and a *drain* one on a broker that is being decommissioned. A *slot* is a partition in the plan. What
 * prevents a move is noted as an *obstacle*, for the operator. A move is *deferred* to a later plan if its best target is busy
 * with other copies.
 */
import type { NodeId, Steps } from "@moldau/base";
import type { BalancerGoal } from "@moldau/extensions";
import { obstacle } from "@moldau/problems";
import { best, DEFERRED_MAX } from "../choose";
import { percent, USAGE_MAX, USAGE_TARGET } from "../disks";
import { type Broker, isReassigning, isRunning, isUrgent, type Layout, type Slot } from "../layout";

/** Whether the replica's broker or log directory has been down for too long. */
export function isLost(layout: Layout, { state }: Slot, nodeId: NodeId): boolean {
  const broker = layout.broker(nodeId).state;
  return broker.state === "lost" || (broker.areFailuresFinal === true && state.failed.includes(nodeId));
}

/** Replaces replicas, beginning with the partitions that have the fewest in sync. */
export function* replaceReplicas(layout: Layout, goals: { repair: boolean; drain: boolean }): Steps<void> {
  const byInSync: { slot: Slot; leaving: NodeId[] }[][] = [];
  for (const slot of layout.slots) {
    yield;
    const leaves = (id: NodeId) =>
      layout.broker(id).isDraining ? goals.drain : goals.repair && isLost(layout, slot, id);
    if (slot.isTaken) continue;
    if (!slot.replicas.some(leaves)) {
      promote(layout, slot, slot.state.removing.find(leaves));
      continue;
    }
    (byInSync[slot.state.isr.length] ??= []).push({ slot, leaving: slot.replicas.filter(leaves) });
  }
  let deferred = 0;
  for (const group of Object.values(byInSync)) {
    for (const { slot, leaving } of group) {
      yield;
      const goal = leaving.every((id) => layout.broker(id).isDraining) ? "drain" : "repair";
      if (!mayStart(layout, slot, goal, leaving) || layout.isFull(goal) || deferred > DEFERRED_MAX) continue;
      if ((yield* replace(layout, slot, goal, leaving)) === "deferred") deferred++;
    }
  }
}

/** A less urgent move that happens to replace the leaving replica takes on its goal, so that a lower mode does not cancel it. */
function promote(layout: Layout, slot: Slot, leaving: NodeId | undefined): void {
  const { ownGoal } = slot.state;
  if (leaving === undefined || ownGoal === undefined || isUrgent(ownGoal)) return;
  const broker = layout.broker(leaving);
  layout.move(slot, slot.replicas, { goal: broker.isDraining ? "drain" : "repair", reason: reasonFor(broker) });
}

function mayStart(layout: Layout, slot: Slot, goal: BalancerGoal, leaving: readonly NodeId[]): boolean {
  const { state } = slot;
  if (state.leader < 0) {
    layout.note(obstacle("no-replica-to-copy", { goal }), slot);
    return false;
  }
  if (isReassigning(state) && state.ownGoal === undefined) {
    const keepsLost = leaving.some((id) => isLost(layout, slot, id));
    layout.note(obstacle(keepsLost ? "reassignment-keeps-lost-replica" : "reassignment-keeps-replica", { goal }), slot);
    return false;
  }
  // A reassignment ends only when all remaining replicas are in sync. A missing replica is worth adding anyway.
  const absent = slot.replicas.find((id) => !leaving.includes(id) && !isRunning(layout.broker(id).state));
  if (absent === undefined || leaving.some((id) => !state.isr.includes(id))) return true;
  const problem = isLost(layout, slot, absent) ? "other-replica-lost" : "other-replica-down";
  layout.note(obstacle(problem, { goal, id: absent }), slot);
  return false;
}

function* replace(
  layout: Layout,
  slot: Slot,
  goal: BalancerGoal,
  leaving: readonly NodeId[],
): Steps<"deferred" | "done"> {
  const { isr } = slot.state;
  const replicas = [...slot.replicas];
  const reasons: string[] = [];
  // If targets are scarce, they go to the replicas that are missing now.
  for (const id of leaving.toSorted((a, b) => Number(isr.includes(a)) - Number(isr.includes(b)))) {
    const kept = replicas.filter((each) => !leaving.includes(each));
    const target = yield* targetFor(layout, slot, { kept, isMissing: !isr.includes(id) });
    if (target === undefined) {
      const hasSpare = layout.targets.some((each) => !replicas.includes(each.id));
      const facts = { goal, id, limit: percent(USAGE_MAX) };
      layout.note(obstacle(hasSpare ? "no-room-for-replica" : "no-spare-broker", facts), slot);
    } else if (!isRunning(target.state)) {
      layout.note(obstacle("target-down", { goal, id: target.id }), slot);
    } else if (layout.isBusy(target, goal) && !isr.includes(target.id)) {
      return "deferred";
    } else {
      replicas[replicas.indexOf(id)] = target.id;
      reasons.push(reasonFor(layout.broker(id)));
    }
  }
  if (reasons.length > 0)
    layout.move(slot, layout.withLeader(slot, replicas), { goal, reason: reasons.join(", and ") });
  return "done";
}

/**
 * The broker for one more replica beside `kept`: the safest one with space, and among those the one with the fewest replicas.
 * Unless the replica is missing now, the result can be a broker that is worth waiting for, because it is busy or restarting.
 */
export function targetFor(
  layout: Layout,
  slot: Slot,
  { kept, isMissing }: { kept: readonly NodeId[]; isMissing: boolean },
): Steps<Broker | undefined> {
  return best(isMissing ? layout.targets : layout.brokers.values(), (broker) => {
    const { id, state, isDraining } = broker;
    if (isDraining || state.state === "lost" || kept.includes(id) || slot.state.failed.includes(id)) return undefined;
    // A replica that a running move was going to remove can stay instead, which needs no copy.
    const hasCopy = slot.state.removing.includes(id) && slot.state.isr.includes(id);
    const usage = hasCopy ? 0 : layout.usageWith(slot, broker);
    if (usage > USAGE_MAX) return undefined;
    // The lowest rank wins, and earlier elements take precedence.
    return [
      layout.domains.overlap(id, kept),
      Number(!isRunning(state)),
      Number(!hasCopy),
      Number(usage > USAGE_TARGET),
      Number(isMissing && layout.isBusy(broker, "repair")),
      broker.slots.size,
    ];
  });
}

function reasonFor({ id, state, isDraining }: Broker): string {
  if (isDraining) return `broker ${id} is being decommissioned`;
  return state.state === "lost" ? `broker ${id} is lost` : `a log directory of broker ${id} has failed`;
}
