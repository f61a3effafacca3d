// Moves a part of the clients of one share. A move closes their connections to one broker, but gives them new addresses for all
// brokers (see `Anchor`). Clients that follow the metadata take their other connections along, so each move is judged by its
// effect on all gateways. Otherwise one plan would undo the preceding one.
import type { NodeId } from "@moldau/base";
import { anchoredGateway, type ClientPlan, closestGateways, type Route, routeKey } from "@moldau/metadata";
import { GAIN_MIN, meanOf, type Pool, type RouteLoad, sumOf } from "./pool-load";

/** These bound the controller's work: the routes and targets that it tries, and about in how many steps it divides a route. */
const CANDIDATES_MAX = 8;
const TARGETS_MAX = 3;
const STEPS = 100;

/** A number for each gateway, in the order of `Pool.gateways`. */
type PerGateway = number[];
/** The routes of one share: by broker, and then for each gateway. */
type Crowd = ReadonlyMap<NodeId, readonly (RouteLoad | undefined)[]>;

interface Move {
  readonly crowdMove: NonNullable<ClientPlan["crowdMove"]>;
  readonly sheds: ClientPlan["sheds"];
  /** The sum of the squares of the loads afterwards, which is least if they are even. */
  readonly squares: number;
}

/** A plan has only one target, because the clients of a crowd cannot be told apart when they request their new addresses. */
export function splitCrowd(
  pool: Pool,
  isSplittable: (route: RouteLoad) => boolean,
): Pick<ClientPlan, "crowds" | "sheds" | "crowdMove"> | undefined {
  const moves = candidatesIn(pool, isSplittable).flatMap((route) => {
    const peers = closestGateways(pool.gateways, pool.rackOf(route.brokerId));
    const lightest = peers.toSorted((a, b) => a.total - b.total).slice(0, TARGETS_MAX);
    return lightest.flatMap((target) => moveOf(pool, route, pool.gateways.indexOf(target), meanOf(peers)) ?? []);
  });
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
  return [...distinct.values()].slice(0, CANDIDATES_MAX);
}

/** Fills the gateway with the index `to` up to the mean, in steps. Each step takes its connections from where that helps most. */
function moveOf(pool: Pool, { share, brokerId }: Route, to: number, mean: number): Move | undefined {
  const { gateways } = pool;
  const crowd = crowdOf(pool, share);
  const sources = crowd.get(brokerId)!.flatMap((route, from) => {
    if (route === undefined || route.load === 0 || from === to) return [];
    return { from, connections: route.connections, taken: 0, effect: effectOf(pool, crowd, { route, from, to }) };
  });
  const step = Math.ceil(sumOf(sources, ({ connections }) => connections) / STEPS);
  let loads = gateways.map(({ total }) => total);
  for (;;) {
    const helpful = sources.flatMap((source) => {
      const count = Math.min(step, source.connections - source.taken);
      const after = (times: number) => loads.map((load, i) => load + times * count * source.effect[i]!);
      // The margin of a half keeps connections from moving between gateways that are almost even.
      const helps = squaresOf(after(1.5)) < squaresOf(loads) && after(0.5)[to]! <= mean;
      return helps ? { source, count, loads: after(1), squares: squaresOf(after(1)) } : [];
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
  return { sheds, squares: squaresOf(loads), crowdMove: { share, brokerId, gatewayId: gateways[to]!.nodeId } };
}

/** The expected change of each gateway's load if one connection of the route moves. `from` and `to` are indexes of gateways. */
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
  if (!route.following) return effect;
  const followingIn = (routes: readonly (RouteLoad | undefined)[]) => sumOf(routes, (each) => each?.following ?? 0);
  const clients = followingIn(crowd.get(route.brokerId)!);
  for (const [brokerId, routes] of crowd) {
    const following = followingIn(routes);
    if (brokerId === route.brokerId || following === 0) continue;
    const impliedBy = (index: number) =>
      gateways.indexOf(
        anchoredGateway(pool, { brokerId: route.brokerId, gatewayId: gateways[index]!.nodeId }, brokerId)!,
      );
    const [source, target] = [impliedBy(from), impliedBy(to)];
    // The client must follow the metadata, and also use this broker.
    const probability = (route.following / route.connections) * Math.min(1, following / clients);
    const load =
      (probability * sumOf(routes, (each) => each?.load ?? 0)) / sumOf(routes, (each) => each?.connections ?? 0);
    // The others have older addresses, such as from before a gateway was added, and may be wherever the broker has clients.
    const fractionAtSource = Math.min(1, (routes[source]?.following ?? 0) / route.following);
    shift(load * fractionAtSource, source, target);
    for (const [i, each] of routes.entries())
      shift((load * (1 - fractionAtSource) * (each?.following ?? 0)) / following, i, target);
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
