import type { NodeId } from "@moldau/base";
import type { Call } from "../requests/call";
import type { Gateway } from "../gateway";

/**
 * The coordinators whose shards this port lists. A client asks every node and joins the responses, so a broker's port lists the
 * coordinators for which FindCoordinator returns that broker. A bootstrap port stands for no node, and lists all of them.
 */
export function coordinatorsAtPort(call: Call, gateway: Gateway): NodeId[] {
  const live = [...gateway.image.brokers.values()].filter((node) => !node.fenced && node.roles.includes("coordinator"));
  const here = gateway.addressedNode(call);
  return live
    .map((node) => node.nodeId)
    .filter((nodeId) => here === undefined || gateway.endpoints.standInFor(nodeId)?.nodeId === here)
    .sort((a, b) => a - b);
}
