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
 * the load of a pool is uneven, the active controller stores a plan in the metadata, by which the gateways move clients.
 */
export function clientBalancing(
  { clock, telemetry }: Pick<RoleContext, "clock" | "telemetry">,
  { metadata, queue, quorum }: Parts,
): Service<typeof ControllerDefinition>["reportClientLoad"] {
  const pools = new Map<string, PoolBalance>();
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
      const plan = pools.get(pool)!.report(metadata.image, load.nodeId, load, clock.monotonicMs());
      if (plan !== undefined) {
        await queue.decide((image) => ({ records: clientPlanRecords(image, pool, plan), reply: undefined }));
        telemetry.log.info({ pool }, "moving clients to the gateways with less load");
      }
    }
    return { errorCode: quorum.isActive ? KafkaError.NONE : KafkaError.NOT_CONTROLLER, leaderId: quorum.leaderId };
  };
}
