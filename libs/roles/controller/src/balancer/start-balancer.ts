import type { RoleContext } from "@moldau/host";
import { ConfigResourceType } from "@moldau/metadata";
import { NotActiveError } from "../metadata/controller-queue";
import type { Quorum } from "../quorum";
import { ActiveBalancer, type BalancerParts } from "./active-balancer";
import { registerBalancerMetrics } from "./balancer-metrics";

export interface Balancer {
  /** @throws NotActiveError on a standby controller */
  active(): Pick<ActiveBalancer, "describe" | "decommission" | "noteOperatorMove">;
  stop(): void;
}

/** Runs a new balancer whenever this controller becomes active. */
export function startBalancer(
  context: RoleContext<"controller">,
  parts: BalancerParts & { quorum: Pick<Quorum, "onLeadership"> },
): Balancer {
  let current: ActiveBalancer | undefined;
  let isStopped = false;
  const counters = registerBalancerMetrics(context.telemetry.metrics, () => current?.lastStatus());
  parts.quorum.onLeadership(({ active }) => {
    current?.stop();
    current = active && !isStopped ? new ActiveBalancer(context, parts, counters) : undefined;
  });
  parts.metadata.onChange((delta) => {
    current?.onChange(delta);
    if (delta.configs.some(({ type }) => type === ConfigResourceType.BROKER)) current?.wake();
  });
  return {
    active() {
      if (current === undefined) throw new NotActiveError("another controller is active");
      return current;
    },
    stop() {
      isStopped = true;
      current?.stop();
    },
  };
}
