// The nodes that `moldau server --processes` starts on one machine, from one configuration file.
import { type NodeId, SIBLING_ID_STEP, SIBLING_PORT_STEP } from "@moldau/base";
import { hasRole, type MetadataImage } from "./image";

/** The other brokers of a node's service, in ascending order. Their ids and addresses identify them, also while they are down. */
export function siblingBrokersOf({ brokers }: Pick<MetadataImage, "brokers">, nodeId: NodeId): NodeId[] {
  const own = brokers.get(nodeId)?.endpoints.get("RPC");
  if (own === undefined) return [];
  return [...brokers.values()]
    .filter((node) => {
      const address = node.endpoints.get("RPC");
      const steps = (node.nodeId - nodeId) / SIBLING_ID_STEP;
      if (steps === 0 || !Number.isInteger(steps) || !hasRole(node, "broker")) return false;
      return address?.host === own.host && address.port === own.port + steps * SIBLING_PORT_STEP;
    })
    .map((node) => node.nodeId)
    .sort((a, b) => a - b);
}
