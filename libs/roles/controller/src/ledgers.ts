import { type Clock, KafkaError } from "@moldau/base";
import type { ControllerDefinition, TenantAmounts, TenantUsageRequest } from "@moldau/contracts";
import { ShareLedger } from "@moldau/quotas";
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

/**
 * Keeps the limits that hold across nodes, from memory: it divides quotas among the gateways, admits tenants' connections, and sums
 * up what tenants use. Each ledger has a method of its own, so that a waiting connection is never held up by a large report, and a
 * broker or coordinator is not authorized to claim a gateway's connections or quotas.
 */
export function ledgers(
  quorum: Pick<Quorum, "isActive" | "leaderId" | "onLeadership">,
  metadata: Pick<MetadataLog, "image">,
  clock: Pick<Clock, "monotonicMs">,
): Pick<Service<typeof ControllerDefinition>, "divideQuotas" | "admitConnections" | "exchangeTenantUsage"> {
  let { shares, connections, usage } = emptyLedgers(clock.monotonicMs());
  quorum.onLeadership(() => {
    ({ shares, connections, usage } = emptyLedgers(clock.monotonicMs()));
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
    divideQuotas: ({ nodeId, demands }) =>
      Promise.resolve({
        grants: quorum.isActive ? shares.report(nodeId, demands, clock.monotonicMs()) : [],
        ...status(),
      }),
    admitConnections: (request) =>
      Promise.resolve({
        admitted: quorum.isActive ? connections.report(request, limitOf, clock.monotonicMs()) : [],
        ...status(),
      }),
    exchangeTenantUsage: (request) =>
      Promise.resolve({ elsewhere: quorum.isActive ? exchange(request) : [], ...status() }),
  };
}

function emptyLedgers(nowMs: number) {
  return { shares: new ShareLedger(nowMs), connections: new ConnectionLedger(nowMs), usage: new UsageLedger(nowMs) };
}

function listed(limit: string, totals: Amounts | undefined): TenantAmounts[] {
  return totals ? [{ limit, amounts: Array.from(totals, ([tenant, value]) => ({ tenant, value })) }] : [];
}
