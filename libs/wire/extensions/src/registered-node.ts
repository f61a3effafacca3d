/** A registered node of any role. Kafka's DescribeCluster lists only brokers. */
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
  /** The host name of a standalone gateway or an ephemeral coordinator, made unique in the cluster. */
  readonly name?: string | undefined;
}

export function isRegisteredNode(value: unknown): value is RegisteredNode {
  if (typeof value !== "object" || value === null) return false;
  const { nodeId, roles, host, port } = value as Record<string, unknown>;
  return typeof nodeId === "number" && Array.isArray(roles) && typeof host === "string" && typeof port === "number";
}
