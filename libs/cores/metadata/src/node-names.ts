import { formatAddress, type NodeId } from "@moldau/base";
import type { MetadataImage, NodeRegistration } from "./image";
import { isEphemeral } from "./gateway-pools";
import { EPHEMERAL_MARKER } from "./markers";

/**
 * Returns display names for standalone gateways and ephemeral coordinators, whose node ids mean little to people. The name is
 * `host` if the node is alone on its host, and otherwise `host:port`. If a load balancer gives two of them the same port, it is
 * `host#nodeId`.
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

/** Returns the node's machine and the port of its first listener, or an empty list if it has no endpoint. */
function placeOf({ nodeId, endpoints }: NodeRegistration): { nodeId: NodeId; host: string; port: number }[] {
  const [first] = endpoints.values();
  // The address for clients may be that of a load balancer.
  const host = (endpoints.get(EPHEMERAL_MARKER) ?? endpoints.get("RPC") ?? first)?.host;
  return host ? [{ nodeId, host, port: first!.port }] : [];
}
