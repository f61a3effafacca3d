import { formatAddress, type NodeId } from "@moldau/base";
import type { MetadataImage, NodeRegistration } from "./image";
import { isEphemeral } from "./gateway-pools";
import { EPHEMERAL_MARKER } from "./markers";

/**
 * The names that people see for standalone gateways and ephemeral coordinators: their host names. Nodes on one host
 * also have their ports, or their ids if a load balancer gives them the same port.
 */
export function nodeNamesOf({ brokers }: Pick<MetadataImage, "brokers">): Map<NodeId, string> {
  const nodes = [...brokers.values()]
    .filter((node) => !node.roles.includes("broker") && (node.roles.includes("gateway") || isEphemeral(node)))
    .flatMap(placeOf);
  return new Map(
    nodes.map(({ nodeId, host, port }) => {
      const neighbors = nodes.filter((other) => other.nodeId !== nodeId && other.host === host);
      if (neighbors.length === 0) return [nodeId, host];
      return [nodeId, neighbors.some((other) => other.port === port) ? `${host}#${nodeId}` : formatAddress(host, port)];
    }),
  );
}

function placeOf({ nodeId, endpoints }: NodeRegistration): { nodeId: NodeId; host: string; port: number }[] {
  const [first] = endpoints.values();
  // The address for clients may be that of a load balancer.
  const host = (endpoints.get(EPHEMERAL_MARKER) ?? endpoints.get("RPC") ?? first)?.host;
  return host ? [{ nodeId, host, port: first!.port }] : [];
}
