import type { NodeId, Steps } from "@moldau/base";
import type { BalancerBroker } from "@moldau/extensions";
import { obstacle } from "@moldau/problems";
import type { ClusterState, Plan, PlanSettings } from "./cluster";
import { usageOf } from "./disks";
import { evenLoad } from "./goals/even-load";
import { addReplicas } from "./goals/grow";
import { meanOf } from "./goals/level";
import { relieveDisks } from "./goals/relieve-disks";
import { isLost, replaceReplicas } from "./goals/replace";
import { spreadReplicas } from "./goals/spread";
import { type Broker, isRunning, Layout, leaderRateOf } from "./layout";
import { reviewRunningMoves } from "./running-moves";

/**
 * Plans the next few replica moves of a running cluster. The goals run in order of urgency: drain and repair, grow, spread over
 * racks, relieve disks, even out the load. Each adds moves to one `Layout`, a model of the cluster after the moves so far. The
 * moves of the goals that `mode` allows are to be executed, and the later ones are returned as advice. The result is
 * deterministic.
 */
export function* planNextMoves(cluster: ClusterState, settings: PlanSettings): Steps<Plan> {
  const { mode } = settings;
  const layout = yield* Layout.of(cluster, settings);
  layout.hasTraffic = meanOf(layout, ({ leaderRate }) => leaderRate) > settings.idleRate;
  const brokers = yield* describeBrokers(layout);
  // A broker that is being decommissioned, or is lost and empty, says nothing about the state of the cluster.
  const members = brokers
    .filter(({ state, replicas, decommission }) => decommission === null && (state !== "lost" || replicas > 0))
    .map(({ nodeId }) => layout.broker(nodeId));
  const isOutage = isThirdDown(members) && !isSingleFailure(members);
  const mayRepair = !isOutage && !cluster.isRecovering;
  const cancellations = yield* reviewRunningMoves(layout, mode);
  const result = () => ({ moves: [...layout.moves], departures: new Map(layout.disks.departures) });

  yield* replaceReplicas(layout, { drain: true, repair: mayRepair && (mode === "repair" || mode === "full") });
  yield* addReplicas(layout);
  let allowed = result();
  let uneven: Plan["uneven"] = new Set();
  if (mode !== "off" && !mayRepair) yield* noteOutage(layout, members, isOutage);
  if (mode !== "off" && mayRepair) {
    if (mode === "advise") yield* replaceReplicas(layout, { drain: false, repair: true });
    yield* notePendingRepairs(layout, settings);
    const restarting = members.filter(({ state }) => state.state === "down" || state.state === "starting");
    if (restarting.length === 0) yield* spreadReplicas(layout);
    yield* relieveDisks(layout);
    if (mode === "repair") allowed = result();
    const delay = reasonToDelayBalancing(layout, restarting);
    if (layout.targets.length > 1 && delay !== undefined)
      layout.note(obstacle("balancing-delayed", { goal: "replicas", delay }));
    else if (layout.targets.length > 1) uneven = yield* evenLoad(layout, cluster.evening ?? new Set());
    if (mode === "full") allowed = result();
  }
  const advised = layout.moves.slice(allowed.moves.length);
  return { advised, cancellations, obstacles: [...layout.obstacles.values()], brokers, isOutage, uneven, ...allowed };
}

/** Whether at least a third of the machines are down. A machine with several brokers counts by the share of them that is down. */
function isThirdDown(members: readonly Broker[]): boolean {
  const machines = new Map<string | NodeId, { all: number; down: number }>();
  for (const { id, state } of members) {
    const { all, down } = machines.get(state.machine || id) ?? { all: 0, down: 0 };
    machines.set(state.machine || id, { all: all + 1, down: down + Number(!isRunning(state)) });
  }
  const machinesDown = [...machines.values()].reduce((sum, { all, down }) => sum + down / all, 0);
  // The margin covers the rounding of the shares.
  return machinesDown > 0 && 3 * machinesDown >= machines.size - 1e-9;
}

/**
 * Whether only one broker or machine is down. A small cluster loses a third with one machine, and would otherwise never be
 * repaired.
 */
function isSingleFailure(members: readonly Broker[]): boolean {
  const machinesOf = (brokers: readonly Broker[]) => new Set(brokers.map(({ id, state }) => state.machine || id)).size;
  const down = members.filter(({ state }) => !isRunning(state));
  if (down.length === 1 && members.length >= 3) return true;
  return machinesOf(down) === 1 && machinesOf(members) >= 3;
}

function* noteOutage(layout: Layout, members: readonly Broker[], isOutage: boolean): Steps<void> {
  const down = members.filter(({ state }) => !isRunning(state));
  if (isOutage) {
    const problem = down.every(({ state }) => state.state === "down") ? "outage-ongoing" : "outage-lasting";
    return layout.note(obstacle(problem, { goal: "repair", brokers: named(down) }));
  }
  // Health reports a delayed repair. A cluster that has started or returned whole has nothing to repair.
  let delaysRepair = false;
  for (const { replicas, state } of layout.slots) {
    yield;
    delaysRepair ||= replicas.some((id) => !isRunning(layout.broker(id).state) || state.failed.includes(id));
  }
  layout.note(obstacle("outage-settling", { goal: delaysRepair ? "repair" : "replicas" }));
}

function* notePendingRepairs(layout: Layout, { repairAfterMs }: PlanSettings): Steps<void> {
  for (const slot of layout.slots) {
    yield;
    for (const id of slot.replicas) {
      const { state, isDraining } = layout.broker(id);
      if (isDraining || isLost(layout, slot, id)) continue;
      const isDown = state.state === "down";
      if (isDown || slot.state.failed.includes(id))
        layout.note(obstacle("repair-pending", { goal: "repair", id, isDown, afterMs: repairAfterMs }), slot);
    }
  }
}

function reasonToDelayBalancing(layout: Layout, restarting: readonly Broker[]): string | undefined {
  if (restarting.length > 0) return `until ${named(restarting)} and the controller have been up for a while`;
  const silent = layout.targets.filter(({ state }) => state.directories === undefined);
  if (silent.length > 0) return `for the load of ${named(silent)}`;
  const goals = new Set(layout.reassigning.map(({ state }) => state.ownGoal));
  if (goals.has(undefined)) return "for an operator's reassignments";
  for (const { goal } of layout.moves) goals.add(goal);
  return (["repair", "drain", "grow", "spread"] as const).some((goal) => goals.has(goal))
    ? "for more urgent moves"
    : undefined;
}

function named(brokers: readonly Broker[]): string {
  return `${brokers.length === 1 ? "broker" : "brokers"} ${brokers.map(({ id }) => id).join(", ")}`;
}

/** Unlike the layout, this counts the replicas and leaders that brokers have now. */
function* describeBrokers(layout: Layout): Steps<BalancerBroker[]> {
  const rows = new Map<NodeId, BalancerBroker>();
  for (const { id: nodeId, state, isDraining } of layout.brokers.values()) {
    rows.set(nodeId, {
      nodeId,
      rack: state.rack,
      state: state.state,
      decommission: isDraining ? "drained" : null,
      replicas: 0,
      leaders: 0,
      bytes: 0,
      trafficBytesPerSecond: 0,
      diskUsage: state.directories?.length ? Math.max(...state.directories.map(usageOf)) : null,
    });
  }
  for (const slot of layout.slots) {
    yield;
    for (const id of slot.state.replicas) {
      const row = rows.get(id)!;
      row.replicas++;
      row.bytes += slot.bytes;
      row.decommission &&= "draining";
      if (id !== slot.state.leader) continue;
      row.leaders++;
      row.trafficBytesPerSecond += Math.round(leaderRateOf(slot));
    }
  }
  return [...rows.values()].sort((a, b) => a.nodeId - b.nodeId);
}
