import { KafkaError } from "@moldau/base";
import type { ControllerDefinition } from "@moldau/contracts";
import { PoolBalance } from "@moldau/control";
import type { RoleContext } from "@moldau/host";
import { clientPlanRecords, poolOf, runningGateways } from "@moldau/metadata";
import type { Service } from "@moldau/rpc";
import type { ControllerQueue } from "../metadata/controller-queue";
import type { MetadataLog } from "../metadata/metadata-log";
import type { Quorum } from "../quorum";

interface Parts {
  metadata: Pick<MetadataLog, "image" | "onChange">;
  queue: Pick<ControllerQueue, "decide">;
  quorum: Pick<Quorum, "isActive" | "leaderId" | "onLeadership">;
}

/**
 * Returns the handler for the load reports of standalone gateways. A *pool* is the gateways that serve the same clients. If
 * the load of a pool is uneven, the active controller stores a plan in the metadata, by which the gateways move clients, or
 * logs a warning if moving is not enabled.
 */
export function clientBalancing(
  { clock, telemetry, facts }: Pick<RoleContext, "clock" | "telemetry" | "facts">,
  { metadata, queue, quorum }: Parts,
): Service<typeof ControllerDefinition>["reportClientLoad"] {
  const pools = new Map<string, PoolBalance>();
  facts?.provide(() => ({
    unevenPools: [...pools.values()].flatMap((pool) => pool.uncorrected(clock.monotonicMs()) ?? []),
  }));
  quorum.onLeadership(() => pools.clear());
  metadata.onChange(({ nodes, after }) => {
    if (nodes.size > 0)
      for (const pool of pools.keys()) if (runningGateways(after, pool).length < 2) pools.delete(pool);
  });
  return async (load) => {
    const gateway = metadata.image.brokers.get(load.nodeId);
    if (quorum.isActive && gateway?.fenced === false) {
      const pool = poolOf(gateway);
      if (!pools.has(pool)) pools.set(pool, new PoolBalance(pool));
      const action = pools.get(pool)!.report(metadata.image, load.nodeId, load, clock.monotonicMs());
      if (action?.kind === "move") {
        await queue.decide((image) => ({ records: clientPlanRecords(image, pool, action.plan), reply: undefined }));
        telemetry.log.info({ pool }, "moving clients to the gateways with less load");
      } else if (action?.kind === "warn") {
        telemetry.log.warn(
          { pool, gatewayIds: action.gatewayIds },
          "the load of the gateways is uneven: if your clients retry, run moldau config set broker all moldau.gateway.balance.enable=true; false turns this warning off",
        );
      }
    }
    return { errorCode: quorum.isActive ? KafkaError.NONE : KafkaError.NOT_CONTROLLER, leaderId: quorum.leaderId };
  };
}
