// Several brokers have one address if a bootstrap port stands in for their ports. kafkajs then uses one object, with one node id,
// for all of them: `send()` succeeds without having sent the records for the other brokers.
// Source: kafkajs 2.2.4, BrokerPool.refreshMetadata and producer/sendMessages.js.
//
// kafkajs is therefore given one broker for each address, as the leader of the others' partitions and as their coordinator.
// That is sufficient, because the gateway at that address routes each request to the true leader or coordinator.
import { formatAddress, type NodeId } from "@moldau/base";
import { ApiKey } from "@moldau/protocol";
import type { AdvertisedEndpoint, AdvertisedEndpoints, AdvertisePolicy } from "./advertise";
import type { Call } from "./requests/call";

/** kafkajs reports no name, so its request versions distinguish it from most other clients without one. */
const KAFKAJS_VERSIONS = new Map<number, number>([
  [ApiKey.Metadata, 6],
  [ApiKey.FindCoordinator, 2],
]);

/** The first broker with the same address, for each broker that a client must not be given. */
export type Substitutes = ReadonlyMap<NodeId, AdvertisedEndpoint>;

const NONE: Substitutes = new Map();

export function substitutesFor(
  { apiKey, version, client }: Pick<Call, "apiKey" | "version" | "client">,
  endpoints: AdvertisedEndpoints,
  policy: Pick<AdvertisePolicy, "kind">,
): Substitutes {
  if (client.softwareName !== undefined || KAFKAJS_VERSIONS.get(apiKey) !== version) return NONE;
  // A broker that stops remains the substitute, because kafkajs fails if the node id of its bootstrap address changes.
  // Under `self`, however, a fenced broker with the address of a live one has been replaced by it.
  const fenced = policy.kind === "self" ? [] : endpoints.fenced();
  const brokers = [...endpoints.all(), ...fenced].sort((a, b) => a.nodeId - b.nodeId);
  const firstAt = new Map<string, AdvertisedEndpoint>();
  const substitutes = new Map<NodeId, AdvertisedEndpoint>();
  for (const broker of brokers) {
    const address = formatAddress(broker.host, broker.port);
    const first = firstAt.get(address);
    if (first === undefined) firstAt.set(address, broker);
    else substitutes.set(broker.nodeId, first);
  }
  return substitutes;
}
