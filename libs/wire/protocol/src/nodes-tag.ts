import type { TaggedField } from "./reader";

/**
 * A registered node of any role. Kafka's DescribeCluster lists brokers only. Moldau adds the other nodes in a tagged
 * field of its own (KIP-482), and only if the request contains the same tag, empty.
 */
export interface RegisteredNode {
  readonly nodeId: number;
  /** "broker", "coordinator", "gateway". Controllers do not register; DescribeQuorum lists them. */
  readonly roles: readonly string[];
  readonly state: "up" | "down";
  /** The node's listener for this client, or else its listener for the other roles. */
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
  /** The host of the node's listener for the other roles. */
  readonly machine?: string | undefined;
}

/** Far above Kafka's own tags, which start at 0; see `rebalance-tag.ts`. */
const NODES_TAG = 77_003;

/** For the request. */
export const nodesWanted: TaggedField = { tag: NODES_TAG, data: new Uint8Array(0) };

export function wantsNodes(tags: readonly TaggedField[] | undefined): boolean {
  return tags?.some(({ tag }) => tag === NODES_TAG) ?? false;
}

/** For the response; the data are JSON. */
export function nodesTag(nodes: readonly RegisteredNode[]): TaggedField {
  return { tag: NODES_TAG, data: new TextEncoder().encode(JSON.stringify(nodes)) };
}

/** The nodes in a response; undefined if the cluster does not send them, or uses the tag for something else. */
export function readNodes(tags: readonly TaggedField[] | undefined): RegisteredNode[] | undefined {
  const field = tags?.find(({ tag }) => tag === NODES_TAG);
  if (field === undefined) return undefined;
  try {
    const nodes: unknown = JSON.parse(new TextDecoder().decode(field.data));
    return Array.isArray(nodes) && nodes.every(isNode) ? nodes : undefined;
  } catch {
    return undefined;
  }
}

function isNode(value: unknown): value is RegisteredNode {
  if (typeof value !== "object" || value === null) return false;
  const { nodeId, roles, host, port } = value as Record<string, unknown>;
  return typeof nodeId === "number" && Array.isArray(roles) && typeof host === "string" && typeof port === "number";
}
