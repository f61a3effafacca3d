import type { Config } from "@moldau/config";
import { type LocalServices, type RpcLoad, type RpcServer, startRpcServer } from "@moldau/rpc";
import type { Metrics } from "@moldau/telemetry";
import { ListenError } from "./admin-server";
import type { ClusterSecurity } from "./protection/cluster-security";
import type { SharedPort } from "./shared-port";

/** Room for the fields that an internal message adds to a client's request. It is enough for 200,000 partitions. */
const AROUND_REQUEST_BYTES = 16 * 1024 * 1024;

/** The longest message from another process: a client's request or a response with records, and what surrounds it. */
export function messageBytesMax(config: Pick<Config, "number">): number {
  const keys = ["socket.request.max.bytes", "fetch.max.bytes", "replica.fetch.response.max.bytes"] as const;
  return Math.max(...keys.map((key) => config.number(key))) + AROUND_REQUEST_BYTES;
}

/** Opens a node's listener for the other roles. Rejects with ListenError. */
export async function listenForRoles(
  address: { host: string; port: number },
  {
    services,
    config,
    metrics,
    others,
    security,
  }: {
    services: LocalServices;
    config: Config;
    metrics: Metrics;
    others?: SharedPort | undefined;
    security: Pick<ClusterSecurity, "protection" | "tls" | "onRefused">;
  },
): Promise<RpcServer> {
  try {
    const { host, port } = address;
    const server = await startRpcServer({
      host,
      port,
      services,
      maxMessageBytes: messageBytesMax(config),
      bulkLanes: config.boolean("moldau.bulk.lane.enable"),
      tls: security.tls,
      isClosed: security.protection.kind === "single-node",
      onRefused: security.onRefused,
      ...(others && { others: (socket) => others.arrived(socket) }),
    });
    registerLoad(metrics, () => server.load());
    return server;
  } catch (error) {
    throw new ListenError((error as Error).message, { cause: error });
  }
}

function registerLoad(metrics: Metrics, load: () => RpcLoad): void {
  const gauge = (name: string, help: string, read: (load: RpcLoad) => number): void =>
    metrics.gauge(`moldau_rpc_${name}`, help, [], () => [[[], read(load())]]);
  gauge("connections", "Connections from other processes to this process", ({ connections }) => connections);
  gauge("bulk_lanes", "Bulk lane connections from other processes", ({ bulkLanes }) => bulkLanes);
  gauge("requests_bytes", "Bytes of pending requests from other processes", (now) => now.requestBytes);
  gauge(
    "replies_bytes",
    "Bytes of responses that are waiting for flow-control credit from other processes",
    (now) => now.replyBytes,
  );
}
