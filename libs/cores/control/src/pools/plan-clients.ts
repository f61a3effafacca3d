// Evens out the load of a pool's gateways. The first of three means that helps is used:
// 1. Routes are pinned to lighter gateways.
// 2. A route that is too heavy for that, but has many connections, becomes a crowd, of which a part moves. Existing crowds move first.
// 3. Behind a load balancer, the heavier gateways close a part of their connections.
import type { NodeId } from "@moldau/base";
import { type ClientPlan, closestGateways, type Route, routeKey } from "@moldau/metadata";

/** Loads are in requests per second, and 64 KB count as one more request. */
export interface GatewayLoad {
  readonly total: number;
  /** The connections that carry records. */
  readonly connections: number;
  /** The address of its load balancer, if any, and the load that has come through it. */
  readonly sharedAddress: string;
  readonly shared: number;
  /** The routes that belong to it. */
  readonly routes: readonly RouteLoad[];
}

export interface RouteLoad extends Route {
  readonly load: number;
  readonly connections: number;
}

export interface LoadedGateway extends GatewayLoad {
  readonly nodeId: NodeId;
  readonly rack: string | null;
}

interface Pool {
  readonly gateways: readonly LoadedGateway[];
  readonly plan: ClientPlan;
  readonly rackOf: (brokerId: NodeId) => string | null;
  /** Whether to even out one of the sets that `peersIn` returns. */
  readonly isUneven: (peers: readonly LoadedGateway[]) => boolean;
}

/** The least that a plan must move, as a fraction of the mean load. */
const GAIN_MIN = 0.04;
/** Every move costs a client a reconnection, which a few clients with little traffic are spared. */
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

/** Undefined if the pool is even, or cannot be improved. */
export function planClients(pool: Pool): Omit<ClientPlan, "round"> | undefined {
  const { gateways, plan } = pool;
  const excess = Math.max(...gateways.map(({ total }) => total)) - meanOf(gateways);
  if (sumOf(gateways, ({ connections }) => connections) < WORTHWHILE.connections && excess < WORTHWHILE.excess)
    return undefined;
  const routes = gateways.flatMap((gateway) => gateway.routes);
  const used = new Set(routes.map(routeKey));
  const running = new Set(gateways.map(({ nodeId }) => nodeId));
  const pins = Object.fromEntries(Object.entries(plan.pins).filter(([key, id]) => used.has(key) && running.has(id)));
  const crowds = plan.crowds.filter((share) => routes.some((route) => route.share === share));
  const current = { ...pool, plan: { ...plan, pins, crowds } };
  const change =
    splitCrowd(current, ({ share }) => crowds.includes(share)) ??
    pinRoutes(current) ??
    splitCrowd(current, ({ connections }) => connections >= CROWD_CONNECTIONS_MIN) ??
    shedBehindLoadBalancers(pool);
  return change && { pins, crowds, sheds: {}, ...change };
}

function pinRoutes({ gateways, plan, rackOf, isUneven }: Pool): Pick<ClientPlan, "pins"> | undefined {
  const planned = gateways.map((gateway) => ({ ...gateway }));
  const movable = planned
    .flatMap((from) =>
      from.routes.map((route) => ({ route, from, peers: closestGateways(planned, rackOf(route.brokerId)) })),
    )
    .filter(({ route, peers }) => route.load > 0 && !plan.crowds.includes(route.share) && isUneven(peers))
    .sort((a, b) => b.route.load - a.route.load);
  const pins = new Map(Object.entries(plan.pins));
  let moved = 0;
  for (const { route, from, peers } of movable) {
    const [to, mean] = [lightestOf(peers), meanOf(peers)];
    if (from.total <= mean || from.total - to.total < Math.max(1.5 * route.load, GAIN_MIN * mean)) continue;
    if (pins.size >= PINS_MAX && !pins.has(routeKey(route))) continue;
    pins.set(routeKey(route), to.nodeId);
    from.total -= route.load;
    to.total += route.load;
    moved += route.load / mean;
  }
  return moved < GAIN_MIN ? undefined : { pins: Object.fromEntries(pins) };
}

/** A plan has only one target, because the clients of a crowd cannot be told apart when they request their new addresses. */
function splitCrowd(
  { gateways, plan, rackOf, isUneven }: Pool,
  isSplittable: (route: RouteLoad) => boolean,
): Pick<ClientPlan, "crowds" | "sheds" | "crowdMove"> | undefined {
  const routes = new Map(
    gateways.flatMap(({ routes }) => routes.filter(isSplittable)).map((each) => [routeKey(each), each]),
  );
  const moves = [...routes.values()].flatMap(({ share, brokerId }) => {
    const peers = closestGateways(gateways, rackOf(brokerId));
    if (!isUneven(peers)) return [];
    const [to, mean] = [lightestOf(peers), meanOf(peers)];
    const sheds: Record<NodeId, number> = {};
    let moved = 0;
    for (const from of peers.toSorted((a, b) => b.total - a.total)) {
      const route = from.routes.find((each) => each.share === share && each.brokerId === brokerId);
      if (route === undefined || route.load === 0) continue;
      const each = route.load / route.connections;
      if (from.total - to.total - moved < 1.5 * each) continue;
      const count = Math.round(Math.min(route.load, Math.max(each, from.total - mean), mean - to.total - moved) / each);
      if (count < 1) continue;
      sheds[from.nodeId] = count / route.connections;
      moved += count * each;
    }
    return moved < GAIN_MIN * mean ? [] : { moved, sheds, crowdMove: { share, brokerId, gatewayId: to.nodeId } };
  });
  const [best] = moves.sort((a, b) => b.moved - a.moved);
  return (
    best && {
      sheds: best.sheds,
      crowdMove: best.crowdMove,
      crowds: [...new Set([...plan.crowds, best.crowdMove.share])],
    }
  );
}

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

/** Only the gateways of one rack are compared, since a load balancer may keep clients in their zone. */
function behindSameAddress(
  gateways: readonly LoadedGateway[],
  { sharedAddress, rack }: LoadedGateway,
): LoadedGateway[] {
  return gateways.filter((other) => other.sharedAddress === sharedAddress && other.rack === rack);
}

function lightestOf<G extends GatewayLoad>(gateways: readonly G[]): G {
  return gateways.reduce((a, b) => (b.total < a.total ? b : a));
}

function meanOf(gateways: readonly GatewayLoad[]): number {
  return sumOf(gateways, ({ total }) => total) / gateways.length;
}

function sumOf<T>(items: readonly T[], valueOf: (item: T) => number): number {
  return items.reduce((sum, item) => sum + valueOf(item), 0);
}
