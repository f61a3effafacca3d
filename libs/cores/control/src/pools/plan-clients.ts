// Evens out the load of a pool, which is a set of gateways that serve the same clients.
// A share is a set of clients, chosen by client id and host, and a route is the traffic
// of one share with one broker. A crowd is a share whose clients are spread over several gateways. The plan uses the first of
// these means that helps:
// 1. Routes are pinned to lighter gateways.
// 2. The share of a route that is too heavy to pin, but has many connections, becomes a crowd, and some of its clients move.
// Existing crowds move first.
// 3. Behind a load balancer, the heavier gateways close a part of their connections.
import type { NodeId } from "@moldau/base";
import { type ClientPlan, closestGateways, routeKey } from "@moldau/metadata";
import { GAIN_MIN, lightestOf, type LoadedGateway, meanOf, type Pool, sumOf } from "./pool-load";
import { splitCrowd } from "./split-crowd";

/** Every move costs a client a reconnection, so a pool is left alone while it is below both of these thresholds. */
const WORTHWHILE = { connections: 32, excess: 100 };
const CROWD_CONNECTIONS_MIN = 4;
/** Bounds the size of a plan in the metadata. */
const PINS_MAX = 4_000;

/** The sets of gateways among which clients can move. */
export function peersIn({ gateways, rackOf }: Pick<Pool, "gateways" | "rackOf">): (readonly LoadedGateway[])[] {
  const racks = new Set(gateways.flatMap(({ routes }) => routes.map(({ brokerId }) => rackOf(brokerId))));
  return [
    ...Array.from(racks, (rack) => closestGateways(gateways, rack)),
    ...gateways.filter(({ shared }) => shared > 0).map((gateway) => behindSameAddress(gateways, gateway)),
  ];
}

/** Returns undefined if the pool is even, or cannot be improved. */
export function planClients(pool: Pool): Omit<ClientPlan, "round"> | undefined {
  const { gateways, plan } = pool;
  const excess = Math.max(...gateways.map(({ total }) => total)) - meanOf(gateways);
  if (sumOf(gateways, ({ connections }) => connections) < WORTHWHILE.connections && excess < WORTHWHILE.excess)
    return undefined;
  // The new plan starts from the current one, without the pins and crowds that no longer have traffic or a running gateway.
  const routes = gateways.flatMap((gateway) => gateway.routes);
  const usedRoutes = new Set(routes.map(routeKey));
  const running = new Set(gateways.map(({ nodeId }) => nodeId));
  const pins = Object.fromEntries(
    Object.entries(plan.pins).filter(([key, id]) => usedRoutes.has(key) && running.has(id)),
  );
  const crowds = plan.crowds.filter((share) => routes.some((route) => route.share === share));
  const current = { ...pool, plan: { ...plan, pins, crowds } };
  const change =
    splitCrowd(current, ({ share }) => crowds.includes(share)) ??
    pinRoutes(current) ??
    splitCrowd(current, ({ connections }) => connections >= CROWD_CONNECTIONS_MIN) ??
    shedBehindLoadBalancers(pool);
  return change && { pins, crowds, sheds: {}, ...change };
}

/** Pins routes, heaviest first, to the lightest gateway that can serve them. Returns undefined if too little load would move. */
function pinRoutes({ gateways, plan, rackOf, isUneven }: Pool): Pick<ClientPlan, "pins"> | undefined {
  const planned = gateways.map((gateway) => ({ ...gateway }));
  const movable = planned
    .flatMap((from) =>
      from.routes.map((route) => ({ route, from, peers: closestGateways(planned, rackOf(route.brokerId)) })),
    )
    .filter(({ route, peers }) => route.load > 0 && !plan.crowds.includes(route.share) && isUneven(peers))
    .sort((a, b) => b.route.load - a.route.load);
  const pins = new Map(Object.entries(plan.pins));
  const placed = planned.flatMap((gateway) => gateway.routes.map((route) => ({ route, gateway })));
  const byShare = Map.groupBy(placed, ({ route }) => route.share);
  let moved = 0;
  for (const { route, from, peers } of movable) {
    const to = lightestOf(peers);
    const mean = meanOf(peers);
    // The gap must clearly exceed the route's load, or the move would only reverse the imbalance.
    const gapMin = Math.max(1.5 * route.load, GAIN_MIN * mean);
    if (from.total <= mean || from.total - to.total < gapMin) continue;
    if (pins.size >= PINS_MAX && !pins.has(routeKey(route))) continue;
    const ofShare = byShare.get(route.share)!;
    // The gateways would override a pin that leaves a client with one gateway for all its brokers.
    if (ofShare.length > 1 && ofShare.every((each) => each.route === route || each.gateway === to)) continue;
    ofShare.find((each) => each.route === route)!.gateway = to;
    pins.set(routeKey(route), to.nodeId);
    from.total -= route.load;
    to.total += route.load;
    moved += route.load / mean;
  }
  return moved < GAIN_MIN ? undefined : { pins: Object.fromEntries(pins) };
}

/**
 * Returns the fraction of its connections through the load balancer that each overloaded gateway closes. `shared` is the load
 * of those connections. A gateway closes none if its excess is less than the load of an average connection.
 */
function shedBehindLoadBalancers({ gateways, isUneven }: Pool): Pick<ClientPlan, "sheds"> | undefined {
  const sheds = gateways.flatMap((gateway): [NodeId, number][] => {
    const { nodeId, shared, total, connections } = gateway;
    const peers = behindSameAddress(gateways, gateway);
    const excess = total - meanOf(peers);
    return shared > 0 && isUneven(peers) && excess >= total / connections
      ? [[nodeId, Math.min(1, excess / shared)]]
      : [];
  });
  return sheds.length === 0 ? undefined : { sheds: Object.fromEntries(sheds) };
}

/**
 * Returns the gateways that share a load balancer's address and a rack with the given one. Only the gateways of one rack are
 * compared, since a load balancer may keep clients in their zone.
 */
function behindSameAddress(
  gateways: readonly LoadedGateway[],
  { sharedAddress, rack }: LoadedGateway,
): LoadedGateway[] {
  return gateways.filter((other) => other.sharedAddress === sharedAddress && other.rack === rack);
}
