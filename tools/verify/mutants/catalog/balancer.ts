import type { Mutant } from "../mutant";

const PLANNER = "libs/cores/balancer/src";
const CONTROL = "libs/cores/control/src";
const inProfile = { arena: "cluster", profile: "balancer" } as const;

/** Faults against the balancer's promise to do no harm. */
export const balancerMutants: readonly Mutant[] = [
  {
    name: "balancer-counts-downtime-from-first-sight",
    ...inProfile,
    file: `${CONTROL}/balancing/balancer-memory.ts`,
    find: "known?.isUp === isUp ? known.sinceMs : nowMs",
    replace: "known?.sinceMs ?? nowMs",
    breaks: ["repair-too-early", "move-during-restart"],
    why: "a broker that restarts or flaps is not lost",
  },
  {
    name: "balancer-repairs-during-outage",
    ...inProfile,
    file: `${PLANNER}/next-moves.ts`,
    find: "!isOutage && !cluster.isRecovering",
    replace: "true",
    breaks: ["move-during-outage"],
    why: "the remaining brokers cannot take the replicas of a third of the cluster",
  },
  {
    name: "balancer-balances-during-restart",
    ...inProfile,
    file: `${PLANNER}/next-moves.ts`,
    find: 'state.state === "down" || state.state === "starting"',
    replace: 'state.state === "down"',
    breaks: ["move-during-restart"],
    why: "between two restarts, all brokers are up for a moment",
  },
  {
    name: "balancer-removes-before-it-adds",
    ...inProfile,
    file: `${CONTROL}/balancing/execute-plan.ts`,
    find: "...reassignmentTo(now, move.to)",
    replace: "targetReplicas: move.to, targetIsr: now.isr.filter((id) => move.to.includes(id))",
    breaks: ["replica-removed-early"],
    why: "the old replica is needed until the new one is in sync",
  },
  {
    name: "balancer-ignores-racks",
    ...inProfile,
    file: `${PLANNER}/layout.ts`,
    find: "this.domains.allowsMove(slot.replicas, { from: route.from.id, to: route.to.id })",
    replace: "!slot.replicas.includes(route.to.id)",
    breaks: ["move-loses-rack", "not-repaired"],
    why: "balance must not cost a partition one of its racks",
  },
  {
    name: "balancer-places-topics-on-cordoned-broker",
    ...inProfile,
    file: `${CONTROL}/topics/placement.ts`,
    find: " && !cordoned.includes(node.nodeId)",
    replace: "",
    breaks: ["cordoned-broker-used"],
    why: "a drain would never end while topics are created",
  },
  {
    name: "balancer-disowns-its-moves",
    ...inProfile,
    file: `${CONTROL}/balancing/execute-plan.ts`,
    find: "else records.push(ownMoveRecord(key, move));",
    replace: "",
    breaks: ["not-repaired"],
    why: "an unmarked move counts as an operator's, and waits forever for a lost target",
  },
  {
    name: "balancer-keeps-stale-plan",
    ...inProfile,
    file: `${CONTROL}/balancing/balancer-memory.ts`,
    find: "[settings, states, draining, evening, timers, this.expired, this.load.version]",
    replace: "[settings, draining]",
    breaks: ["not-repaired"],
    why: "a broker becomes lost without any change of the metadata",
  },
];
