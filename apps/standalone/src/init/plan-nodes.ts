// Decides the names, ids and ports of new nodes. A node has one role, so adding a role to a host changes no existing node.
import { type RoleName, UsageError } from "@moldau/host";
import { isLoopbackHost } from "./hosts";

/** The roles in the order of their nodes. */
export const ROLES = ["controller", "broker", "coordinator", "gateway"] as const satisfies RoleName[];

export const CLIENT_PORT = 9092;
/** Each further node of a host has the next higher ports. */
const FIRST_PORTS = { rpc: 19092, admin: 9644 };
/** A gateway has a port for each broker at its client port plus the broker's id, so brokers get the low ids. */
const FIRST_CONTROLLER_ID = 101;

export interface PlannedNode {
  /** The name of its folder. */
  readonly name: string;
  readonly role: RoleName;
  readonly host: string;
  /** Gateways and coordinators have none, so the cluster forgets them when they stop. */
  readonly nodeId?: number;
  readonly rpcPort: number;
  readonly adminPort: number;
  /** The port in a gateway's file, once the command has read it. */
  readonly clientPort?: number;
  /** The user sets this in the inventory. A missing folder does not tell it, because users move folders to their hosts. */
  readonly isRemoved?: boolean;
}

export interface KnownNodes {
  readonly current: readonly PlannedNode[];
  /** The names and ids of these nodes are not used again, because their certificates are still valid. */
  readonly removed: readonly PlannedNode[];
}

export const withRole = (nodes: readonly PlannedNode[], role: RoleName): PlannedNode[] =>
  nodes.filter((node) => node.role === role);

export const clientPortOf = (gateway: PlannedNode): number => gateway.clientPort ?? CLIENT_PORT;

export function knownNodes(nodes: readonly PlannedNode[]): KnownNodes {
  const { current = [], removed = [] } = Object.groupBy(nodes, ({ isRemoved }) => (isRemoved ? "removed" : "current"));
  return { current, removed };
}

/** Returns a node for each wanted role of a host that does not have it yet. @throws UsageError */
export function planNodes(
  wanted: Readonly<Partial<Record<RoleName, readonly string[]>>>,
  { current, removed }: KnownNodes,
): PlannedNode[] {
  const nodes = [...current];
  for (const role of ROLES) {
    for (const host of wanted[role] ?? []) {
      const neighbors = nodes.filter((node) => node.host === host);
      if (withRole(neighbors, role).length > 0) continue;
      const all = [...removed, ...nodes];
      const hasId = role === "controller" || role === "broker";
      const number = hasId
        ? firstFree(role === "controller" ? FIRST_CONTROLLER_ID : 1, (id) => all.some(({ nodeId }) => nodeId === id))
        : withRole(all, role).length + 1;
      const isTaken = (port: number) => neighbors.some((node) => node.rpcPort === port || node.adminPort === port);
      const rpcPort = firstFree(FIRST_PORTS.rpc, isTaken);
      const adminPort = firstFree(FIRST_PORTS.admin, isTaken);
      nodes.push({ name: `${role}-${number}`, role, host, ...(hasId && { nodeId: number }), rpcPort, adminPort });
    }
  }
  const local = nodes.find(({ host }) => isLoopbackHost(host));
  const remote = nodes.find(({ host }) => !isLoopbackHost(host));
  if (local && remote)
    throw new UsageError(
      `${remote.host} cannot reach the loopback address ${local.host}; use loopback for all hosts or for none`,
    );
  return nodes.slice(current.length);
}

function firstFree(first: number, isTaken: (number: number) => boolean): number {
  let number = first;
  while (isTaken(number)) number++;
  return number;
}
