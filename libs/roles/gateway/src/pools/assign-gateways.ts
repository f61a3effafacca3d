// Chooses the gateway at which a client reaches each broker. Every gateway computes the same result from the metadata.
//
// Brokers form pairs in the order of their ids. For each pair and share of the clients, a hash ranks the gateways: one broker takes
// the first gateway, and the other one the last. As with any rendezvous hash, a gateway that joins takes addresses only for itself,
// and only the addresses of one that leaves change. In addition, the two ends of a ranking differ, so a client knows two gateways,
// and two gateways divide a pair exactly.
import type { NodeId } from "@moldau/base";
import {
  type Anchor,
  anchoredGateway,
  type ClientPlan,
  closedPortMarker,
  closestGateways,
  PAIRS_MARKER,
  routeKey,
} from "@moldau/metadata";

/** The part of a node's registration that the assignment needs. */
interface Node {
  readonly nodeId: NodeId;
  readonly fenced: boolean;
  readonly rack: string | null;
  readonly endpoints: ReadonlyMap<string, unknown>;
}

/** The clients that the assignment is for. */
export interface Clients {
  readonly listener: string;
  /** Their share, from 0 to CLIENT_SHARES - 1. */
  readonly share?: number;
  /** The gateways that the controller has chosen for single shares and brokers, in place of the hash, to balance the load. */
  readonly pins?: ClientPlan["pins"];
  readonly anchor?: Anchor | undefined;
}

/** Both lists are in the order of the ids. */
export interface Pool<N extends Node> {
  /** With the fenced ones, so that a restart changes no pairs. */
  readonly brokers: readonly N[];
  readonly gateways: readonly N[];
  /** See `isOlderGateway`. */
  readonly hasOlderGateway: boolean;
}

interface Route<G> {
  readonly broker: Node;
  /** The gateways that have the broker's port, or all if none has. */
  readonly available: readonly G[];
  readonly rank: (gatewayId: NodeId) => number;
  /** Whether the plan has chosen the gateway. */
  readonly isPlanned: boolean;
  gateway: G;
}

/** Returns the gateway for each broker. */
export function assignGateways<G extends Node>(
  { brokers, gateways, hasOlderGateway }: Pool<G>,
  { listener, share = 0, pins, anchor }: Clients,
): Map<NodeId, G> {
  if (gateways.length === 0) return new Map();
  const brokerIds = brokers.map(({ nodeId }) => nodeId);
  const rackOf = (brokerId: NodeId) => brokers[brokerIds.indexOf(brokerId)]?.rack ?? null;
  const routes = brokers.map((broker, index): Route<G> => {
    const { nodeId: brokerId, rack } = broker;
    const closed = closedPortMarker(listener, brokerId);
    const open = gateways.filter(({ endpoints }) => !endpoints.has(closed));
    const available = open.length > 0 ? open : gateways;
    const rank = hasOlderGateway ? olderRanking(brokerId, share) : ranking(brokers, index, share);
    const closest = closestGateways(available, rack);
    const pin = pins?.[routeKey({ share, brokerId })];
    const planned = anchor
      ? anchoredGateway({ gateways, brokerIds, rackOf }, anchor, brokerId, available)
      : closest.find(({ nodeId }) => nodeId === pin);
    const isPlanned = anchor ? anchor.brokerId === brokerId : planned !== undefined;
    return { broker, available, rank, isPlanned, gateway: planned ?? firstOf(closest, rank) };
  });
  if (!hasOlderGateway) ensureTwoGateways(routes.filter(({ broker }) => !broker.fenced));
  return new Map(routes.map(({ broker, gateway }) => [broker.nodeId, gateway]));
}

/**
 * Racks, plans, closed ports and fenced brokers can leave a client with one gateway, and so without an address if that one fails.
 * One broker then takes another gateway: in its rack if possible, and preferably a broker that the plan has not placed.
 */
function ensureTwoGateways<G extends Node>(routes: readonly Route<G>[]): void {
  if (routes.length < 2 || routes.some(({ gateway }) => gateway !== routes[0]!.gateway)) return;
  let best: { cost: number; route: Route<G>; others: readonly G[] } | undefined;
  for (const route of routes) {
    const { broker, available, gateway, isPlanned } = route;
    const others = closestGateways(
      available.filter((each) => each !== gateway),
      broker.rack,
    );
    const leavesRack = closestGateways(available, broker.rack).length === 1;
    const cost = (leavesRack ? 2 : 0) + (isPlanned ? 1 : 0);
    if (others.length > 0 && cost <= (best?.cost ?? Infinity)) best = { cost, route, others };
  }
  if (best !== undefined) best.route.gateway = firstOf(best.others, best.route.rank);
}

/**
 * A broker without a partner in its rack is paired across shares: two adjacent shares take the two ends of one ranking. Other
 * brokers get a ranking for each share, because more rankings spread more evenly over three or more gateways.
 */
function ranking(brokers: readonly Node[], index: number, share: number): Route<Node>["rank"] {
  const first = index - (index % 2);
  const { nodeId, rack } = brokers[first]!;
  const key = keyOf(nodeId, brokers[first + 1]?.rack === rack ? share : share >> 1);
  const direction = (index + share) % 2 === 0 ? 1 : -1;
  return (gatewayId) => direction * hashOf(key, gatewayId);
}

/**
 * Whether a node is a running gateway of release 0.7. Its whole pool then assigns gateways as that release does. If gateways
 * disagreed, a client would change its connections with each Metadata response.
 */
export function isOlderGateway({ fenced, endpoints }: Node): boolean {
  return !fenced && !endpoints.has(PAIRS_MARKER);
}

function olderRanking(brokerId: NodeId, share: number): Route<Node>["rank"] {
  return (gatewayId) => hashOf(keyOf(brokerId, share % 16), gatewayId);
}

function firstOf<G extends Node>(gateways: readonly G[], rank: Route<G>["rank"]): G {
  return gateways.reduce((first, each) => (rank(each.nodeId) > rank(first.nodeId) ? each : first));
}

function keyOf(brokerId: NodeId, shares: number): number {
  return brokerId ^ Math.imul(shares, 0x27d4eb2f);
}

/** Hashes to 32 bits, with the same result in every process. Different gateways never have the same hash for a key. */
function hashOf(key: number, gatewayId: NodeId): number {
  let hash = Math.imul(key, 0x9e3779b1) ^ Math.imul(gatewayId, 0x85ebca77);
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
  hash = Math.imul(hash ^ (hash >>> 12), 0x297a2d39);
  return (hash ^ (hash >>> 15)) >>> 0;
}
