import type { NodeId } from "@moldau/base";
import type { DescribeNodeReply } from "@moldau/contracts";
import type { RoleContext } from "@moldau/host";
import { type Call, callContext } from "./requests/call";
import { waitForNode } from "./requests/waits";

/** How long a node may take to return its configuration. */
const timeoutMs = 5_000;

/**
 * The static configuration of nodes. It cannot change before a node restarts with a new epoch, so each node is asked once per
 * start.
 */
export class NodeDescriptions {
  private readonly known = new Map<NodeId, { epoch: number; given: ReadonlyMap<string, string> }>();

  /** A node's static configuration, without the values of secrets. Rejects if the node cannot be reached. */
  async startConfigOf(
    nodeId: NodeId,
    call: Call,
    context: RoleContext<"gateway">,
  ): Promise<ReadonlyMap<string, string>> {
    if (nodeId === context.nodeId) return context.config.given();
    const epoch = context.observer.image.brokers.get(nodeId)?.epoch ?? -1;
    const known = this.known.get(nodeId);
    if (known?.epoch === epoch) return known.given;
    const { given: settings } = await describeNode(nodeId, call, context);
    const given = new Map(settings.map(({ key, value }) => [key, value ?? ""] as const));
    this.known.set(nodeId, { epoch, given });
    for (const id of this.known.keys()) if (!context.observer.image.brokers.has(id)) this.known.delete(id);
    return given;
  }
}

/** Whether the cluster has this node. A controller does not register, so the metadata do not list it. */
export async function isKnownNode(nodeId: NodeId, context: RoleContext<"gateway">): Promise<boolean> {
  if (nodeId === context.nodeId || context.observer.image.brokers.has(nodeId)) return true;
  return (await context.activity?.nodes())?.some((node) => node.nodeId === nodeId) === true;
}

/** Asks a node for its static configuration and its logger levels. */
export function describeNode(nodeId: NodeId, call: Call, context: RoleContext<"gateway">): Promise<DescribeNodeReply> {
  const replying = context.peers.node(nodeId).describe({}, callContext(call, { context }, timeoutMs));
  return waitForNode(call, context, nodeId, replying);
}
