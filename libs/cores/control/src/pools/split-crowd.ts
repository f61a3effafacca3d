// A share is a set of clients, chosen by client id and host, and a route is the traffic of one share with one broker. A crowd
// is a share whose clients are spread over several gateways. This file plans to move some of a crowd's clients. A move closes their
// connections to one broker, but gives them new addresses for all brokers (see `Anchor`). Clients that follow the metadata then
// move their other connections too, so each move is judged by its effect on all gateways. Otherwise one plan would undo the
// preceding one.
import type { NodeId } from "@moldau/base";
import { anchoredGateway, type ClientPlan, closestGateways, type Route, routeKey } from "@moldau/metadata";
import { GAIN_MIN, type LoadedGateway, meanOf, type Pool, type RouteLoad, sumOf } from "./pool-load";

/**
 * These limits bound the controller's work. It tries routes, each with a few target gateways, until it has enough moves to choose
 * from.
 */
const ROUTES_MAX = 256;
const TARGETS_MAX = 3;
const MOVES_ENOUGH = 16;
/** The connections of a route move in about so many steps. */
const STEPS = 100;

/** A number for each gateway, in the order of `Pool.gateways`. */
type PerGateway = number[];
/** The routes of one share: by broker, and then for each gateway. */
type Crowd = ReadonlyMap<NodeId, readonly (RouteLoad | undefined)[]>;

interface Move {
  readonly crowdMove: NonNullable<ClientPlan["crowdMove"]>;
  /** The fraction of the route's connections that each gateway closes. */
  readonly sheds: ClientPlan["sheds"];
  /** The sum of the squares of the loads afterwards, which is least if they are even. */
  readonly squares: number;
}

/**
 * Plans to move a part of one route's clients to another gateway. A plan has only one target, because the clients of a crowd
 * cannot be told apart when they request their new addresses.
 */
export function splitCrowd(
  pool: Pool,
  isSplittable: (route: RouteLoad) => boolean,
): Pick<ClientPlan, "crowds" | "sheds" | "crowdMove"> | undefined {
  const moves: Move[] = [];
  for (const route of candidatesIn(pool, isSplittable)) {
    const peers = closestGateways(pool.gateways, pool.rackOf(route.brokerId));
    const lightest = peers.toSorted((a, b) => a.total - b.total).slice(0, TARGETS_MAX);
    moves.push(...lightest.flatMap((target) => moveOf(pool, route, target, peers) ?? []));
    if (moves.length >= MOVES_ENOUGH) break;
  }
  const [best] = moves.sort((a, b) => a.squares - b.squares);
  if (best === undefined) return undefined;
  const { sheds, crowdMove } = best;
  return { sheds, crowdMove, crowds: [...new Set([...pool.plan.crowds, crowdMove.share])] };
}

/** The heaviest routes of the gateways that are above their mean. */
function candidatesIn({ gateways, rackOf, isUneven }: Pool, isSplittable: (route: RouteLoad) => boolean): Route[] {
  const routes = gateways.flatMap(({ routes, total }) =>
    routes.filter(isSplittable).filter(({ brokerId }) => {
      const peers = closestGateways(gateways, rackOf(brokerId));
      return total > meanOf(peers) && isUneven(peers);
    }),
  );
  const distinct = new Map(routes.sort((a, b) => b.load - a.load).map((route) => [routeKey(route), route]));
  return [...distinct.values()].slice(0, ROUTES_MAX);
}

/** Fills the target up to the mean of its peers, in steps. Each step takes its connections from where that helps most. */
function moveOf(
  pool: Pool,
  { share, brokerId }: Route,
  target: LoadedGateway,
  peers: readonly LoadedGateway[],
): Move | undefined {
  const { gateways } = pool;
  const to = gateways.indexOf(target);
  const mean = meanOf(peers);
  const crowd = crowdOf(pool, share);
  const sources = crowd.get(brokerId)!.flatMap((route, from) => {
    if (route === undefined || route.load === 0 || from === to || !peers.includes(gateways[from]!)) return [];
    return { from, connections: route.connections, taken: 0, effect: effectOf(pool, crowd, { route, from, to }) };
  });
  const step = Math.ceil(sumOf(sources, ({ connections }) => connections) / STEPS);
  let loads = gateways.map(({ total }) => total);
  for (;;) {
    const helpful = sources.flatMap((source) => {
      const count = Math.min(step, source.connections - source.taken);
      if (count === 0) return [];
      const after = (times: number) => loads.map((load, i) => load + times * count * source.effect[i]!);
      // A step must help even at 1.5 times its load, so that no connection moves between almost even gateways.
      if (squaresOf(after(1.5)) >= squaresOf(loads)) return [];
      // The target ends at the step that is nearest to the mean.
      if (after(0.5)[to]! > mean) return [];
      return { source, count, loads: after(1), squares: squaresOf(after(1)) };
    });
    const [best] = helpful.sort((a, b) => a.squares - b.squares);
    if (best === undefined) break;
    best.source.taken += best.count;
    loads = best.loads;
  }
  const moved = gateways.reduce((sum, { total }, i) => sum + Math.max(0, total - loads[i]!), 0);
  if (moved < GAIN_MIN * mean) return undefined;
  const sheds: Record<NodeId, number> = {};
  for (const { from, taken, connections } of sources)
    if (taken > 0) sheds[gateways[from]!.nodeId] = taken / connections;
  return { sheds, squares: squaresOf(loads), crowdMove: { share, brokerId, gatewayId: target.nodeId } };
}

/**
 * The expected change of each gateway's load if one connection of the route moves. `from` and `to` are indexes of gateways.
 * With three brokers and six gateways, a move from 0 to 1 takes the client's other connections from 2 to 3, and from 4 to 5.
 */
function effectOf(
  pool: Pool,
  crowd: Crowd,
  { route, from, to }: { route: RouteLoad; from: number; to: number },
): PerGateway {
  const { gateways } = pool;
  const effect = gateways.map(() => 0);
  const shift = (load: number, source: number, target: number) => {
    effect[source]! -= load;
    effect[target]! += load;
  };
  shift(route.load / route.connections, from, to);
  // `following` counts the connections whose clients follow the metadata. Only those clients move their other connections.
  if (!route.following) return effect;
  const totalOf = (brokerId: NodeId, field: "load" | "connections" | "following") =>
    sumOf(crowd.get(brokerId)!, (each) => each?.[field] ?? 0);
  for (const [otherId, otherRoutes] of crowd) {
    const followingAtOther = totalOf(otherId, "following");
    if (otherId === route.brokerId || followingAtOther === 0) continue;
    const impliedBy = (index: number) => {
      const anchor = { brokerId: route.brokerId, gatewayId: gateways[index]!.nodeId };
      return gateways.indexOf(anchoredGateway(pool, anchor, otherId)!);
    };
    const [otherFrom, otherTo] = [impliedBy(from), impliedBy(to)];
    // The probabilities that the moved client follows the metadata, and that it uses the other broker.
    const follows = route.following / route.connections;
    const usesOther = Math.min(1, followingAtOther / totalOf(route.brokerId, "following"));
    const load = (follows * usesOther * totalOf(otherId, "load")) / totalOf(otherId, "connections");
    // A client with current addresses is at `otherFrom`. If too few are there, the rest have addresses from before a change of
    // the gateways, and are assumed to be spread like all clients of the other broker.
    const current = Math.min(1, (otherRoutes[otherFrom]?.following ?? 0) / route.following);
    shift(load * current, otherFrom, otherTo);
    for (const [i, each] of otherRoutes.entries())
      shift((load * (1 - current) * (each?.following ?? 0)) / followingAtOther, i, otherTo);
  }
  return effect;
}

function crowdOf({ gateways }: Pool, share: number): Crowd {
  const own = gateways.map(({ routes }) => routes.filter((route) => route.share === share));
  const brokerIds = new Set(own.flat().map(({ brokerId }) => brokerId));
  return new Map(
    Array.from(brokerIds, (id) => [id, own.map((routes) => routes.find(({ brokerId }) => brokerId === id))]),
  );
}

function squaresOf(loads: PerGateway): number {
  return sumOf(loads, (load) => load * load);
}
