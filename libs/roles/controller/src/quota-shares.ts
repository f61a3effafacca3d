import { type Clock, KafkaError } from "@moldau/base";
import type { ControllerDefinition } from "@moldau/contracts";
import { ShareLedger } from "@moldau/quotas";
import type { Service } from "@moldau/rpc";
import type { Quorum } from "./quorum";

/** Divides cluster-wide client quotas among the gateways, from memory. */
export function quotaDivision(
  quorum: Pick<Quorum, "isActive" | "leaderId" | "onLeadership">,
  clock: Pick<Clock, "monotonicMs">,
): Service<typeof ControllerDefinition>["divideQuotas"] {
  let ledger = new ShareLedger(clock.monotonicMs());
  quorum.onLeadership(() => {
    ledger = new ShareLedger(clock.monotonicMs());
  });
  return ({ nodeId, demands }) =>
    Promise.resolve({
      errorCode: quorum.isActive ? KafkaError.NONE : KafkaError.NOT_CONTROLLER,
      leaderId: quorum.leaderId,
      grants: quorum.isActive ? ledger.report(nodeId, demands, clock.monotonicMs()) : [],
    });
}
