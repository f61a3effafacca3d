// Which gateway does which work of a mirror. Two may disagree while the metadata change, which is harmless.
import { murmur2, type NodeId } from "@moldau/base";
import { hasRole, isActive, type MetadataImage } from "@moldau/metadata";

export function activeGateways(image: MetadataImage): NodeId[] {
  const active = [...image.brokers.values()].filter((node) => hasRole(node, "gateway") && isActive(node));
  return active.map(({ nodeId }) => nodeId);
}

/** Rendezvous hashing: the loss of a gateway moves only its own work. Undefined without gateways. */
export function gatewayFor(work: string, gateways: readonly NodeId[]): NodeId | undefined {
  let best: { nodeId: NodeId; weight: number } | undefined;
  for (const nodeId of gateways) {
    const weight = murmur2(Uint8Array.from(`${nodeId} ${work}`, (letter) => letter.charCodeAt(0)));
    if (best === undefined || weight > best.weight) best = { nodeId, weight };
  }
  return best?.nodeId;
}

/**
 * The gateway that fetches a partition from the source. The gateway in the leader's process is preferred, because that saves a
 * transfer.
 */
export function fetcherOf(
  { topic, partition, leader }: { topic: string; partition: number; leader: NodeId },
  gateways: readonly NodeId[],
): NodeId | undefined {
  return gateways.includes(leader) ? leader : gatewayFor(`${topic}-${partition}`, gateways);
}
