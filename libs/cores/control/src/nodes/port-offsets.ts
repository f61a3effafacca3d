import type { NodeId } from "@moldau/base";
import { type MetadataImage, portOffsetOf } from "@moldau/metadata";

interface Node {
  readonly nodeId: NodeId;
  readonly roles: readonly string[];
}

const hasPort = ({ roles }: Node) => roles.includes("broker") || roles.includes("coordinator");

/** Why a node cannot have its port at the gateways; undefined if the port is free. A fenced node keeps its port. */
export function portOffsetConflict(
  image: MetadataImage,
  node: Node,
  endpointNames: Iterable<string>,
): string | undefined {
  if (!hasPort(node)) return undefined;
  const offset = portOffsetOf(node.nodeId, endpointNames);
  const holder = [...image.brokers.values()].find(
    (other) =>
      other.nodeId !== node.nodeId && hasPort(other) && portOffsetOf(other.nodeId, other.endpoints.keys()) === offset,
  );
  return (
    holder && `Node ${holder.nodeId} already has port offset ${offset}. Set moldau.node.port.offset to a free one.`
  );
}
