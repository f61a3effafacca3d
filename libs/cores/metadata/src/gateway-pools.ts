// A pool is a set of standalone gateways that send clients only to each other. Its clients are divided into shares, by client
// id and host. A route is the traffic of one share with one broker. By default, a hash decides which gateway serves a route. To
// even out the load, the controller stores a plan for the pool (`ClientPlan`), which overrides the hash for some routes.

import type { NodeId } from "@moldau/base";
import type { MetadataImage, NodeRegistration } from "./image";
import { EPHEMERAL_MARKER, poolMarker, poolOf, SELF_MARKER } from "./markers";
import type { MetadataRecord } from "./records";
import type { ClientPlan, Route } from "./stored/schemas";
import { storedDocuments } from "./stored/stored-documents";

export const LOAD_REPORT_INTERVAL_MS = 3_000;

export const NO_CLIENT_PLAN: ClientPlan = { pins: {}, crowds: [], round: -1, sheds: {} };

export function routeKey({ share, brokerId }: Route): string {
  return `${share}/${brokerId}`;
}

/** The stored form of all plans. It is the same object until a plan changes. */
export function storedClientPlans(image: Pick<MetadataImage, "configs">): ReadonlyMap<string, string> {
  return storedDocuments.gatewayPools.values(image);
}

export function clientPlanOf(image: Pick<MetadataImage, "configs">, pool: string): ClientPlan {
  return storedDocuments.gatewayPools.plan.read(image, poolMarker(pool)) ?? NO_CLIENT_PLAN;
}

export function clientPlanRecords(image: MetadataImage, pool: string, plan: ClientPlan | undefined): MetadataRecord[] {
  return storedDocuments.gatewayPools.plan.records(image, plan, poolMarker(pool));
}

/** Whether a node is a gateway of the pool. A gateway with `SELF_MARKER` advertises only itself, and so belongs to no pool. */
export function isInPool(
  node: { readonly roles: readonly string[]; readonly endpoints: ReadonlyMap<string, unknown> },
  pool: string,
): boolean {
  return node.roles.includes("gateway") && !node.endpoints.has(SELF_MARKER) && poolOf(node) === pool;
}

export function runningGateways({ brokers }: Pick<MetadataImage, "brokers">, pool: string): NodeRegistration[] {
  return [...brokers.values()].filter((node) => !node.fenced && isInPool(node, pool));
}

/** The gateways in a broker's rack if there are any, so that the hop crosses no rack boundary. */
export function closestGateways<G extends { readonly rack: string | null }>(
  gateways: readonly G[],
  rack: string | null,
): readonly G[] {
  const near = rack === null ? [] : gateways.filter((gateway) => gateway.rack === rack);
  return near.length > 0 ? near : gateways;
}

/**
 * The gateway at which a client reaches one broker, if the client's share is spread over several gateways (a crowd). The other
 * brokers follow at equal distances in the list of gateways. Each connection of the client therefore implies the same addresses,
 * although no gateway knows which client the connection belongs to.
 */
export interface Anchor {
  readonly brokerId: NodeId;
  readonly gatewayId: NodeId;
}

/** The gateway that an anchor implies for a broker. The gateways and the brokers must be in the order of their ids. */
export function anchoredGateway<G extends { readonly nodeId: NodeId; readonly rack: string | null }>(
  pool: { gateways: readonly G[]; brokerIds: readonly NodeId[]; rackOf: (brokerId: NodeId) => string | null },
  anchor: Anchor,
  brokerId: NodeId,
  available: readonly G[] = pool.gateways,
): G | undefined {
  const { gateways, brokerIds, rackOf } = pool;
  // The brokers are spread evenly over the list of gateways. That pattern is then rotated until the anchor's broker lands on
  // the anchor's gateway.
  const startOf = (id: NodeId, { length }: readonly G[]) =>
    Math.floor((brokerIds.indexOf(id) * length) / brokerIds.length);
  const ofAnchor = closestGateways(gateways, rackOf(anchor.brokerId));
  const rotation = ofAnchor.findIndex(({ nodeId }) => nodeId === anchor.gatewayId) - startOf(anchor.brokerId, ofAnchor);
  const closest = closestGateways(available, rackOf(brokerId));
  return closest.at((startOf(brokerId, closest) + rotation) % closest.length);
}

export function isEphemeral({ endpoints }: { readonly endpoints: ReadonlyMap<string, unknown> }): boolean {
  return endpoints.has(EPHEMERAL_MARKER);
}

/** Whether a gateway has failed, and no other one serves its pool. */
export function leavesPoolEmpty(image: Pick<MetadataImage, "brokers">, node: NodeRegistration): boolean {
  const pool = poolOf(node);
  return !node.inControlledShutdown && isInPool(node, pool) && runningGateways(image, pool).length === 0;
}
