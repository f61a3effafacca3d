import { setTimeout as delay } from "node:timers/promises";
import { countText, hasCode, KafkaError } from "@moldau/base";
import { type BalancerStatus, obstacleText } from "@moldau/extensions";
import type { Admin } from "@moldau/client";
import { ClusterAccess } from "../cluster-access";
import type { Release } from "../core/release";
import { type DrainPlan, planDrain } from "../core/upgrade";

const POLL_MS = 1_000;
/** A drain outlasts the election of a controller and the restart of a gateway. */
const FAILURES_MAX = 5;

interface Drain {
  readonly release: Release;
  /** The count of brokers before the upgrade. */
  readonly installed: number;
  readonly say: (line: string) => void;
}

/** Decommissions the brokers that the upgrade removes. The controller continues that when the Job has ended. */
export function startDrain(drain: Drain): Promise<void> {
  return untilDone(drain, async (admin, plan) => {
    await carryOut(admin, plan, drain.say);
    return true;
  });
}

/** Resolves when those brokers are empty. It changes nothing, because it may outlive its upgrade. */
export function awaitDrain(drain: Drain): Promise<void> {
  return untilDone(drain, (_, plan, status) => {
    if (plan.start.length > 0) throw new Error(`the decommission of broker ${plan.start[0]} was cancelled`);
    if (plan.pending.length > 0) drain.say(progressOf(status, plan));
    return plan.pending.length === 0;
  });
}

async function untilDone(
  { release, installed, say }: Drain,
  step: (admin: Admin, plan: DrainPlan, status: BalancerStatus) => Promise<boolean> | boolean,
): Promise<void> {
  const access = new ClusterAccess(release);
  let removesBrokers = installed > release.brokers;
  for (let failures = 0; ; await delay(POLL_MS)) {
    try {
      const isDone = await access.use(async (admin) => {
        const status = await admin.describeBalancer();
        if (status === undefined) throw new Error("its release cannot decommission brokers");
        const plan = planDrain(status.brokers, { installed, wanted: release.brokers });
        removesBrokers ||= plan.pending.length > 0;
        return step(admin, plan, status);
      });
      if (isDone) return;
      failures = 0;
    } catch (error) {
      const { message } = error as Error;
      // The upgrade may be what repairs the cluster.
      if (!removesBrokers) return say(`No broker is removed, so the upgrade continues without the cluster: ${message}`);
      if (hasCode(error, KafkaError.POLICY_VIOLATION) || ++failures === FAILURES_MAX) {
        throw new Error(`broker.replicas cannot be lowered to ${release.brokers}: ${message}\nNo pod was changed.`, {
          cause: error,
        });
      }
    }
  }
}

async function carryOut(admin: Admin, { start, cancel }: DrainPlan, say: (line: string) => void): Promise<void> {
  for (const id of cancel) {
    await admin.decommissionBroker(id, { action: "cancel" });
    say(`Broker ${id} stays, so its decommission is cancelled.`);
  }
  for (const [index, id] of start.entries()) {
    const { warnings } = await admin.decommissionBroker(id, { action: "start" }).catch(async (error: unknown) => {
      for (const started of start.slice(0, index)) await admin.decommissionBroker(started, { action: "cancel" });
      throw error;
    });
    for (const warning of warnings) say(`warning: ${warning}`);
  }
}

function progressOf({ brokers, obstacles }: BalancerStatus, { pending }: DrainPlan): string {
  return [
    ...brokers
      .filter(({ nodeId }) => pending.includes(nodeId))
      .map(({ nodeId, replicas }) => `Broker ${nodeId} is handing over ${countText(replicas, "replica")}.`),
    ...obstacles.filter(({ goal }) => goal === "drain").map((each) => `Waiting: ${obstacleText(each)}`),
  ].join("\n");
}
