import type { Config } from "@moldau/config";
import { type Callbacks, type LocalServices, type RpcLoad, type RpcServer, startRpcServer } from "@moldau/rpc";
import type { Metrics } from "@moldau/telemetry";
import { ListenError } from "./admin-server";
import type { ClusterSecurity } from "./protection/cluster-security";
import type { NodePort } from "./protection/decide";
import { withInheritedAcls } from "./protection/inherited-acls";
import { servicesAt } from "./protection/port-services";
import type { SharedPort } from "./shared-port";

/** Room for the fields that an internal message adds to a client's request. It is enough for 200,000 partitions. */
const AROUND_REQUEST_BYTES = 16 * 1024 * 1024;

/** The longest message from another process: a client's request or a response with records, and what surrounds it. */
export function messageBytesMax(config: Pick<Config, "number">): number {
  const keys = ["socket.request.max.bytes", "fetch.max.bytes", "replica.fetch.response.max.bytes"] as const;
  return Math.max(...keys.map((key) => config.number(key))) + AROUND_REQUEST_BYTES;
}

export type ListeningNode = Parameters<ClusterSecurity["gateOf"]>[1] & {
  readonly services: LocalServices;
  readonly security: ClusterSecurity;
  readonly sharedPorts: readonly SharedPort[];
  readonly callbacks: Callbacks | undefined;
  readonly inheritsAcls: () => boolean;
};

/** Opens a port of a node for the other roles. Rejects with ListenError or ConfigError. */
export async function listenForRoles(nodePort: NodePort, node: ListeningNode): Promise<RpcServer> {
  const { config, security, callbacks } = node;
  const { host, port } = nodePort.address;
  const others = node.sharedPorts.find((each) => each.host === host && each.port === port);
  const gate = withInheritedAcls(security.gateOf(nodePort, node), config, node.inheritsAcls);
  const idleMs = config.number("connections.max.idle.ms");
  try {
    return await startRpcServer({
      host,
      port,
      services: servicesAt(nodePort, node.services, node.observer),
      maxMessageBytes: messageBytesMax(config),
      bulkLanes: config.boolean("moldau.bulk.lane.enable"),
      tls: security.tls,
      gate,
      callbacks,
      onRefused: security.onRefused,
      ...(others && { others: (socket) => others.arrived(socket), idleMs: idleMs < 0 ? Infinity : idleMs }),
    });
  } catch (error) {
    throw new ListenError((error as Error).message, { cause: error });
  }
}

/** Registers the metrics of a node's ports for the other roles. */
export function registerLoad(metrics: Metrics, servers: readonly RpcServer[]): void {
  const gauge = (name: string, help: string, read: (load: RpcLoad) => number): void =>
    metrics.gauge(`moldau_rpc_${name}`, help, [], () => [
      [[], servers.reduce((sum, each) => sum + read(each.load()), 0)],
    ]);
  gauge("connections", "Connections from other processes to this process", ({ connections }) => connections);
  gauge("bulk_lanes", "Bulk lane connections from other processes", ({ bulkLanes }) => bulkLanes);
  gauge("requests_bytes", "Bytes of pending requests from other processes", (now) => now.requestBytes);
  gauge(
    "replies_bytes",
    "Bytes of responses that are waiting for flow-control credit from other processes",
    (now) => now.replyBytes,
  );
}
