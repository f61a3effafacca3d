// What has to be true before Helm changes a release.
import type { BalancerStatus } from "@moldau/extensions";
import type { Topology } from "./release";

/** The pods of brokers have the ids from 1 to this one. */
const BROKER_ID_MAX = 400;

export function forbiddenChanges(installed: Partial<Topology>, wanted: Topology): string[] {
  const { controllers = wanted.controllers, isSecured = wanted.isSecured } = installed;
  const problems: string[] = [];
  if (controllers !== wanted.controllers)
    problems.push(`controller.replicas must stay ${controllers}: pods with different voters could form two quorums`);
  if (isSecured !== wanted.isSecured)
    problems.push("security.enabled cannot change: old and new pods would reject each other");
  return problems;
}

export interface DrainPlan {
  readonly start: readonly number[];
  readonly cancel: readonly number[];
  /** The brokers that must not be removed yet. */
  readonly pending: readonly number[];
}

type Broker = Pick<BalancerStatus["brokers"][number], "nodeId" | "state" | "decommission">;

export function planDrain(brokers: readonly Broker[], count: { installed: number; wanted: number }): DrainPlan {
  // A broker whose pod was removed earlier must not block later upgrades. A running broker that `kubectl scale` has added must be
  // drained too.
  const surplus = brokers.filter(
    ({ nodeId, state }) =>
      nodeId > count.wanted && nodeId <= (state === "up" || state === "starting" ? BROKER_ID_MAX : count.installed),
  );
  // A lower count drains the last brokers, so any other decommission was started by hand.
  const cancel: number[] = [];
  for (let id = count.wanted; brokers.some(({ nodeId, decommission }) => nodeId === id && decommission); id--)
    cancel.push(id);
  const idsOf = (some: readonly Broker[]) => some.map(({ nodeId }) => nodeId).sort((a, b) => b - a);
  return {
    start: idsOf(surplus.filter(({ decommission }) => decommission === null)),
    cancel,
    pending: idsOf(surplus.filter(({ decommission }) => decommission !== "drained")),
  };
}
