import type { NodeId } from "@moldau/base";
import type { Endpoint } from "@moldau/contracts";
import { advertisedEndpoints, type RoleContext } from "@moldau/host";
import type { Connection, KafkaServer } from "@moldau/net";
import { closedPortMarker } from "@moldau/metadata";
import { type GatewayPolicy, nodeOfName } from "../advertise";
import type { ClientListeners } from "./client-listeners";
import type { SharedListener } from "./listener-policies";
import { NodePorts } from "./node-ports";

/** How long requests at a node's port may take to finish after the node has left the cluster. */
const UNLISTEN_GRACE_MS = 1_000;

/** How the nodes are told apart at one listener of a gateway: by port, or by the name in the TLS handshake. */
export interface NodeAddresses {
  readonly policy: GatewayPolicy;
  /** What the gateway registers; all gateways derive the nodes' addresses from it. */
  readonly endpoint: Endpoint;
  readonly ports: NodePorts | undefined;
  /** The node that a client has connected to; undefined for the bootstrap address. */
  targetOf(connection: Pick<Connection, "localPort" | "serverName">): NodeId | undefined;
}

export interface OpenListener extends SharedListener {
  /** The port at which it listens. */
  readonly bound: number;
  /** The port to which the nodes' offsets are added under `ports`; 0 for `bound`. */
  readonly firstPort: number;
}

export function nodeAddresses(
  context: Pick<RoleContext, "config" | "telemetry" | "markers" | "facts" | "nodeId">,
  { server, listeners }: { server: Pick<KafkaServer<unknown>, "unlisten">; listeners: ClientListeners },
  { listener, kind, bound, firstPort }: OpenListener,
): NodeAddresses {
  const advertised = advertisedEndpoints(context).find(({ name }) => name === listener.name)!;
  const first = (kind === "ports" && firstPort) || bound;
  // The advertised port to which the nodes' offsets are added. A port mapping may shift all ports by the same amount.
  const own = { host: advertised.host, port: (advertised.port || bound) + first - bound };
  const endpoint = { ...advertised, ...own };
  const pool = context.config.string("moldau.gateway.pool");
  if (kind === "sni") {
    const hostPattern = context.config.string("moldau.advertise.sni.host");
    const policy = { kind, listener: listener.name, own, pool, hostPattern };
    return { policy, endpoint, ports: undefined, targetOf: ({ serverName }) => nodeOfName(policy, serverName) };
  }
  // If a node's port cannot be opened, this entry in the gateway's registration reports that to the other gateways.
  const markerOf = (nodeId: NodeId): Endpoint => {
    return { ...advertised, name: closedPortMarker(listener.name, nodeId), port: advertised.port || bound };
  };
  const ports = new NodePorts(
    first,
    (port) => listeners.listen({ ...listener, port }),
    (port) => server.unlisten(port, UNLISTEN_GRACE_MS),
    context.telemetry.log,
    (nodeIds) => context.markers?.set(listener.name, nodeIds.map(markerOf)),
  );
  context.facts?.provide(() => ({ findings: ports.findings(context.nodeId) }));
  return {
    policy: { kind, listener: listener.name, own, pool },
    endpoint,
    ports,
    targetOf: ({ localPort }) => (localPort === bound ? undefined : ports.nodeAt(localPort)),
  };
}
