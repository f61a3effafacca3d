import { type Clock, KafkaError } from "@moldau/base";
import type { ControllerDefinition } from "@moldau/contracts";
import type { Service } from "@moldau/rpc";
import { ConnectionLedger, tenantNamed } from "@moldau/tenants";
import type { MetadataLog } from "./metadata/metadata-log";
import type { Quorum } from "./quorum";

/** Counts the tenants' connections at all gateways, in memory, and admits new ones up to the limits. */
export function connectionAdmission(
  quorum: Pick<Quorum, "isActive" | "leaderId" | "onLeadership">,
  metadata: Pick<MetadataLog, "image">,
  clock: Pick<Clock, "monotonicMs">,
): Service<typeof ControllerDefinition>["admitConnections"] {
  let ledger = new ConnectionLedger(clock.monotonicMs());
  quorum.onLeadership(() => {
    ledger = new ConnectionLedger(clock.monotonicMs());
  });
  const limitOf = (tenant: string) => tenantNamed(metadata.image, tenant)?.limits.connections;
  return (request) =>
    Promise.resolve({
      errorCode: quorum.isActive ? KafkaError.NONE : KafkaError.NOT_CONTROLLER,
      leaderId: quorum.leaderId,
      admitted: quorum.isActive ? ledger.report(request, limitOf, clock.monotonicMs()) : [],
    });
}
