// Markers are extra endpoints in a node's registration that state a fact about the node, such as `pool-edge` for a gateway in the
// pool `edge`. They are endpoints because controllers of every release store endpoints unchanged. They cannot collide with
// listeners, whose names are in upper case.
import type { NodeId } from "@moldau/base";

/** Every gateway has this marker. While one without it runs, gateways of release 0.7 list coordinators as brokers. */
export const BROKERS_ONLY_MARKER = "brokers-only";

/** Every gateway has this marker. While one without it runs, gateways of release 0.7 ignore racks and port offsets. */
export const PLACEMENT_MARKER = "racks-and-offsets";

/** Every standalone gateway has this marker. While one without it runs, its pool assigns brokers to gateways as release 0.7 does. */
export const PAIRS_MARKER = "paired-brokers";

/** The marker of a gateway or coordinator that the cluster forgets when it has ended. Its host is the name of the node's machine. */
export const EPHEMERAL_MARKER = "ephemeral";

/** The marker of a gateway with `moldau.advertise=self`, which has no addresses for other nodes. */
export const SELF_MARKER = "own-address";

/** The marker of a node that serves all calls except those to a controller at Kafka's inter-broker listener, whose address it has. */
export const BROKER_PORT_MARKER = "inter-broker-port";

const POOL = "pool-";

/**
 * Returns the marker that names a standalone gateway's pool, the set of gateways that serve the same clients. The default pool
 * has the empty name.
 */
export function poolMarker(pool: string): string {
  return POOL + pool;
}

export function poolOf({ endpoints }: { readonly endpoints: ReadonlyMap<string, unknown> }): string {
  for (const name of endpoints.keys()) if (name.startsWith(POOL)) return name.slice(POOL.length);
  return "";
}

const PORT_OFFSET = "port-offset-";

/** Returns the marker of a node that has `moldau.node.port.offset`. */
export function portOffsetMarker(offset: number): string {
  return PORT_OFFSET + String(offset);
}

/** The distance of a node's port from a gateway's bootstrap port. */
export function portOffsetOf(nodeId: NodeId, endpointNames: Iterable<string>): number {
  for (const name of endpointNames) if (name.startsWith(PORT_OFFSET)) return Number(name.slice(PORT_OFFSET.length));
  return nodeId;
}

const CLOSED_PORT = "closed-port-";

/** Returns the marker of a gateway that cannot open a node's port. Its address is the listener's bootstrap address. */
export function closedPortMarker(listener: string, nodeId: NodeId): string {
  return `${CLOSED_PORT}${nodeId}-${listener}`;
}

/** The prefix of the markers with the ACL policy of a node that has an authorizer. */
export const AUTHORIZER_MARKER = "authorizer";

export function isMarker(name: string): boolean {
  return (
    name === BROKERS_ONLY_MARKER ||
    name === PLACEMENT_MARKER ||
    name === PAIRS_MARKER ||
    name === EPHEMERAL_MARKER ||
    name === SELF_MARKER ||
    name === BROKER_PORT_MARKER ||
    name.startsWith(AUTHORIZER_MARKER) ||
    name.startsWith(POOL) ||
    name.startsWith(PORT_OFFSET) ||
    name.startsWith(CLOSED_PORT)
  );
}
