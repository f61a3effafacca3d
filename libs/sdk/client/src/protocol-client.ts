import { adminOf } from "./admin/create-admin";
import type { ClientOptions, ProtocolClient } from "./api";
import { Cluster } from "./cluster";
import { readOptions } from "./options";

/** Connects with the first request. */
export function createProtocolClient(options: ClientOptions): ProtocolClient {
  const cluster = new Cluster(readOptions("createProtocolClient", options));
  return {
    admin: adminOf(cluster),
    requestAny: (call, request) => cluster.askAny(call, request),
    request: ({ nodeId, connection, timeoutMs }, call, request) =>
      cluster.call(nodeId, call, request, { lane: connection, timeoutMs }),
    refreshNodes: async () => void (await cluster.metadata([])),
    close: () => cluster.close(),
  };
}
