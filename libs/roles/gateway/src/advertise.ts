import { type NodeId, shardOf } from "@moldau/base";
import { closedPortMarker, isEphemeral, isInPool, portOffsetOf } from "@moldau/metadata";
import { assignGateways, type Clients, isOlderGateway, type Pool } from "./pools/assign-gateways";

/** How a gateway gives clients the addresses of the cluster's nodes (`moldau.advertise`). */
export type AdvertisePolicy =
  /** Each broker process is its own gateway: a node is reached at the listener that it registered. */
  { kind: "self"; listener: string } | GatewayPolicy;

/** Standalone gateways, each of which serves requests for every node. */
export type GatewayPolicy = Clients & {
  own: Address;
  /** The group of gateways that serve the same clients (`moldau.gateway.pool`). */
  pool?: string;
} & (ByPort | ByName);

/** A node is at the bootstrap port + its offset, which is its id by default. */
interface ByPort {
  kind: "ports";
}

/** All nodes are at the bootstrap port, each with a host name that clients send in their TLS handshake. */
interface ByName {
  kind: "sni";
  /** A host name with `{id}` for the node, and perhaps `{host}` for the gateway. */
  hostPattern: string;
}

/** Clients are divided into this many shares, so that the clients of one node spread over more than one gateway. */
export const CLIENT_SHARES = 256;

/** The share of a client: the same for all of its connections, at every gateway. */
export function shareOf(clientId: string | null, clientHost: string): number {
  return shardOf(`${clientId ?? ""} ${clientHost}`, CLIENT_SHARES);
}

/** The address of a gateway; under `ports` that of its bootstrap port. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/** The part of a node's registration that the policy needs. */
export interface AdvertisedNode {
  readonly nodeId: NodeId;
  readonly roles: readonly string[];
  readonly fenced: boolean;
  readonly inControlledShutdown: boolean;
  readonly rack: string | null;
  readonly endpoints: ReadonlyMap<string, Address>;
}

/** A node with the address that clients are given. */
export interface AdvertisedEndpoint {
  nodeId: NodeId;
  host: string;
  port: number;
  rack: string | null;
}

/** The addresses of a cluster under a policy. Every address in a response comes from here. */
export interface AdvertisedEndpoints {
  /** The nodes that Metadata lists, ascending by node id. */
  all(): readonly AdvertisedEndpoint[];
  /** The fenced brokers with an address, ascending by node id. Clients receive them only on request (KIP-1073). */
  fenced(): readonly AdvertisedEndpoint[];
  /** The endpoint of a node; undefined if the node is unknown, is a dead broker, or has no address under this policy. */
  of(nodeId: NodeId): AdvertisedEndpoint | undefined;
  /**
   * Where clients send the requests for `nodeId`: to its own endpoint, or to a broker's if it is a coordinator that is
   * not listed. All gateways choose the same broker.
   */
  standInFor(nodeId: NodeId): AdvertisedEndpoint | undefined;
  /**
   * Works like `standInFor`, but prefers a broker whose address has not changed because a gateway stopped. For clients that
   * take only the node id from FindCoordinator, and the address from their cached metadata, as kafkajs does.
   */
  unmovedStandInFor(nodeId: NodeId): AdvertisedEndpoint | undefined;
}

/**
 * Turns the registered nodes and a policy into addresses. Pure; recomputed for each metadata image. Serves all
 * responses that carry an address: Metadata, DescribeCluster, FindCoordinator, and the leader hints of Produce and
 * Fetch (KIP-951).
 *
 * Under `ports` and `sni` all gateways give a client the same address for a node, at one of the live gateways.
 * Otherwise every address would change for a client that requests metadata from another gateway, and a client that
 * knows the nodes' addresses only would lose all of them with one gateway. As in Kafka, only live brokers are listed:
 * tools expect that every listed node can hold replicas.
 */
export function advertise(nodes: Iterable<AdvertisedNode>, policy: AdvertisePolicy): AdvertisedEndpoints {
  const endpoints = new Map<NodeId, AdvertisedEndpoint>();
  const fenced: AdvertisedEndpoint[] = [];
  const sorted = [...nodes].sort((a, b) => a.nodeId - b.nodeId);
  const gateways = policy.kind === "self" ? [] : gatewaysOf(sorted, policy);
  const brokers = sorted.filter(({ roles }) => roles.includes("broker"));
  const pool = { brokers, gateways, hasOlderGateway: gateways.some(isOlderGateway) };
  const addressOf = policy.kind === "self" ? ownListener(policy.listener) : gatewayAddresses(pool, policy);
  for (const node of brokers) {
    const { nodeId, rack } = node;
    const address = addressOf(node);
    if (!address) continue;
    const endpoint = { nodeId, host: address.host, port: address.port, rack };
    if (node.fenced) fenced.push(endpoint);
    else endpoints.set(nodeId, endpoint);
  }
  const all = [...endpoints.values()];
  const live = new Set(sorted.filter((node) => !node.fenced).map((node) => node.nodeId));
  const standInFor = (nodeId: NodeId) =>
    endpoints.get(nodeId) ?? (live.has(nodeId) ? all[nodeId % all.length] : undefined);
  let beforeStops: Map<NodeId, AdvertisedNode> | undefined;
  return {
    all: () => all,
    fenced: () => fenced,
    of: (nodeId) => endpoints.get(nodeId),
    standInFor,
    unmovedStandInFor(nodeId) {
      const usual = standInFor(nodeId);
      if (usual === undefined || policy.kind === "self") return usual;
      const assigned = (beforeStops ??= assignGateways(pool, { ...policy, anchor: undefined }));
      const isUnmoved = ({ nodeId }: AdvertisedEndpoint) => !assigned.get(nodeId)?.inControlledShutdown;
      return [usual, ...all].find(isUnmoved) ?? usual;
    },
  };
}

function gatewaysOf(nodes: Iterable<AdvertisedNode>, { pool = "", listener }: GatewayPolicy): AdvertisedNode[] {
  return [...nodes].filter((node) => isInPool(node, pool) && node.endpoints.has(listener));
}

/** Whether standalone gateways have a port for the node. Metadata lists only the ports of brokers. */
export function isAddressable(node: Pick<AdvertisedNode, "roles" | "endpoints">): boolean {
  return node.roles.includes("broker") || (node.roles.includes("coordinator") && !isEphemeral(node));
}

/** What decides a node's address at standalone gateways. */
interface Place {
  readonly nodeId: NodeId;
  readonly portOffset: number;
}

/** Returns a function that looks up a node's port offset. */
export function placement(nodes: readonly AdvertisedNode[]): (nodeId: NodeId) => Place {
  const placed = new Map(nodes.map((node) => [node.nodeId, node]));
  return (nodeId) => ({ nodeId, portOffset: portOffsetOf(nodeId, placed.get(nodeId)?.endpoints.keys() ?? []) });
}

function ownListener(listener: string) {
  return ({ endpoints }: AdvertisedNode): Address | undefined => endpoints.get(listener);
}

function gatewayAddresses(pool: Pool<AdvertisedNode>, policy: GatewayPolicy) {
  const assigned = assignGateways({ ...pool, gateways: pool.gateways.filter(isServing) }, policy);
  const placeOf = placement(pool.brokers);
  return ({ nodeId }: AdvertisedNode): Address => {
    const endpoints = assigned.get(nodeId)?.endpoints;
    // If no gateway has the node's port, a bootstrap port stands in: it routes records to every leader. The marker of the closed
    // port has that address.
    return (
      endpoints?.get(closedPortMarker(policy.listener, nodeId)) ??
      addressAt(endpoints?.get(policy.listener) ?? policy.own, placeOf(nodeId), policy)
    );
  };
}

function isServing({ fenced, inControlledShutdown }: AdvertisedNode): boolean {
  return !fenced && !inControlledShutdown;
}

/** The address of a node at the gateway with this bootstrap address. */
export function addressAt({ host, port }: Address, { nodeId, portOffset }: Place, policy: ByPort | ByName): Address {
  if (policy.kind === "ports") return { host, port: port + portOffset };
  return { host: policy.hostPattern.replace("{host}", host).replace("{id}", String(nodeId)), port };
}

/**
 * Where the clients of a listener go when gateway `self` stops: to the same address if another gateway has registered
 * it too, as all do behind a load balancer. Undefined if no other gateway of the pool serves the listener.
 */
export function successorOf(
  nodes: Iterable<AdvertisedNode>,
  self: NodeId,
  policy: GatewayPolicy,
): "same address" | "other address" | undefined {
  const { listener, own } = policy;
  const others = gatewaysOf(nodes, policy)
    .filter((node) => node.nodeId !== self && isServing(node))
    .flatMap(({ endpoints }) => endpoints.get(listener) ?? []);
  if (others.length === 0) return undefined;
  return others.some(({ host, port }) => host === own.host && port === own.port) ? "same address" : "other address";
}

/** The node that a host name of this gateway stands for; undefined for any other name, or none, which is for bootstrapping. */
export function nodeOfName({ hostPattern, own }: GatewayPolicy & ByName, serverName = ""): NodeId | undefined {
  const plain = (name: string) => name.toLowerCase().replace(/\.$/, "");
  const [before = "", after = ""] = plain(hostPattern.replace("{host}", own.host)).split("{id}");
  const name = plain(serverName);
  const id = name.slice(before.length, name.length - after.length);
  const isOfNode = name.startsWith(before) && name.endsWith(after) && /^\d+$/.test(id) && Number(id) < 2 ** 31;
  return isOfNode ? Number(id) : undefined;
}
