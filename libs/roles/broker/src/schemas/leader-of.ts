import type { BrokerDefinition } from "@moldau/contracts";
import type { RoleContext } from "@moldau/host";
import type { CallContext, Service, ServiceFor } from "@moldau/rpc";

export type Broker = Service<typeof BrokerDefinition>;
type OtherBroker = ServiceFor<typeof BrokerDefinition, "broker">;

/** The timeout of each call that validation makes. The partition's other appends wait meanwhile. */
export const CALL_TIMEOUT_MS = 5_000;

/** @throws if the partition has no leader */
export function leaderOf(
  { observer, peers, nodeId }: RoleContext<"broker">,
  topicId: string,
  partition: number,
): { broker: OtherBroker; leaderEpoch: number; call: CallContext } {
  const found = observer.image.partition(topicId, partition);
  if (found === undefined || found.leader < 0) throw new Error("it has no leader");
  const call = { traceparent: "", deadlineMs: CALL_TIMEOUT_MS + 1_000, callerNodeId: nodeId };
  return { broker: peers.broker(found.leader), leaderEpoch: found.leaderEpoch, call };
}
