import { type Clock, KafkaError } from "@moldau/base";
import type { ControllerDefinition, TenantAmounts, TenantUsageRequest } from "@moldau/contracts";
import type { Service } from "@moldau/rpc";
import {
  type Amounts,
  ConnectionLedger,
  MEASURED_BY,
  type MeasuredAmount,
  tenantNamed,
  UsageLedger,
} from "@moldau/tenants";
import type { MetadataLog } from "./metadata/metadata-log";
import type { Quorum } from "./quorum";

const MEASURED = Object.keys(MEASURED_BY) as MeasuredAmount[];

/** Sums up in memory what the tenants use at all nodes, and admits their new connections up to the limits. */
export function tenantLedgers(
  quorum: Pick<Quorum, "isActive" | "leaderId" | "onLeadership">,
  metadata: Pick<MetadataLog, "image">,
  clock: Pick<Clock, "monotonicMs">,
): Pick<Service<typeof ControllerDefinition>, "admitConnections" | "exchangeTenantUsage"> {
  let connections = new ConnectionLedger(clock.monotonicMs());
  let usage = new UsageLedger(clock.monotonicMs());
  quorum.onLeadership(() => {
    connections = new ConnectionLedger(clock.monotonicMs());
    usage = new UsageLedger(clock.monotonicMs());
  });
  const limitOf = (tenant: string) => tenantNamed(metadata.image, tenant)?.limits.connections;
  const status = () => ({
    errorCode: quorum.isActive ? KafkaError.NONE : KafkaError.NOT_CONTROLLER,
    leaderId: quorum.leaderId,
  });

  function exchange({ nodeId, own }: TenantUsageRequest): TenantAmounts[] {
    const { image } = metadata;
    const nowMs = clock.monotonicMs();
    // A request without usage of its own only reads the totals.
    if (own.length === 0) {
      const measured = MEASURED.flatMap((limit) => listed(limit, usage.totals(limit, image, { nowMs })));
      return [...measured, ...listed("connections", connections.totals(nowMs))];
    }
    return own.flatMap(({ limit: name, amounts }) => {
      // A node of a later release may report limits that this controller does not know.
      const limit = MEASURED.find((each) => each === name);
      if (limit === undefined) return [];
      usage.report(limit, nodeId, new Map(amounts.map(({ tenant, value }) => [tenant, value])));
      return listed(limit, usage.totals(limit, image, { nowMs, except: nodeId }));
    });
  }

  return {
    admitConnections: (request) =>
      Promise.resolve({
        admitted: quorum.isActive ? connections.report(request, limitOf, clock.monotonicMs()) : [],
        ...status(),
      }),
    exchangeTenantUsage: (request) =>
      Promise.resolve({ elsewhere: quorum.isActive ? exchange(request) : [], ...status() }),
  };
}

function listed(limit: string, totals: Amounts | undefined): TenantAmounts[] {
  return totals ? [{ limit, amounts: Array.from(totals, ([tenant, value]) => ({ tenant, value })) }] : [];
}
