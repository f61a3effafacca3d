// What the controller knows about the load of a pool of gateways. `gateway-pools.ts` in `libs/cores/metadata` defines pools,
// shares and routes.
import type { NodeId } from "@moldau/base";
import type { ClientPlan, Route } from "@moldau/metadata";

/** Loads are in requests per second, and 64 KB count as one more request. */
export interface GatewayLoad {
  /** The gateway's whole load. */
  readonly total: number;
  /** The connections that carry records. */
  readonly connections: number;
  /** The address of its load balancer, if any, and the load that has come through it. */
  readonly sharedAddress: string;
  readonly shared: number;
  /** The routes that are assigned to this gateway. */
  readonly routes: readonly RouteLoad[];
}

export interface RouteLoad extends Route {
  readonly load: number;
  readonly connections: number;
  /** The connections whose clients reconnect to every broker that gets a new address. */
  readonly following?: number | undefined;
}

export interface LoadedGateway extends GatewayLoad {
  readonly nodeId: NodeId;
  readonly rack: string | null;
}

export interface Pool {
  /** The gateways, in the order of their ids, as are the brokers. */
  readonly gateways: readonly LoadedGateway[];
  readonly brokerIds: readonly NodeId[];
  readonly plan: ClientPlan;
  readonly rackOf: (brokerId: NodeId) => string | null;
  /** Whether to even out one of the sets that `peersIn` returns. */
  readonly isUneven: (peers: readonly LoadedGateway[]) => boolean;
}

/** The least that a plan must move, as a fraction of the mean load. */
export const GAIN_MIN = 0.04;

export function lightestOf<G extends GatewayLoad>(gateways: readonly G[]): G {
  return gateways.reduce((a, b) => (b.total < a.total ? b : a));
}

export function meanOf(gateways: readonly GatewayLoad[]): number {
  return sumOf(gateways, ({ total }) => total) / gateways.length;
}

export function sumOf<T>(items: readonly T[], valueOf: (item: T) => number): number {
  return items.reduce((sum, item) => sum + valueOf(item), 0);
}
