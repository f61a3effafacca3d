// Servers and callers on the loopback interface, which are closed after each test.
import { AppendReply, AppendRequest } from "@moldau/contracts";
import { createPeers, type OwnedPeers, type PeersOptions } from "../peers";
import { type LocalServices } from "../registry";
import { startRpcServer, type RpcServer, type RpcServerOptions } from "../server";

const open: { stop(graceMs: number): Promise<void> }[] = [];
const peersOpen: OwnedPeers[] = [];
afterEach(async () => {
  for (const peers of peersOpen.splice(0)) peers.close();
  for (const server of open.splice(0)) await server.stop(0);
});

export async function serve(
  services: LocalServices,
  port = 0,
  options: Pick<RpcServerOptions, "silenceMs" | "gate" | "others" | "idleMs"> = {},
): Promise<RpcServer> {
  const server = await startRpcServer({ host: "127.0.0.1", port, services, ...options });
  open.push(server);
  return server;
}

export function peersTo(addresses: Record<number, number>, options: Partial<PeersOptions> = {}): OwnedPeers {
  const peers = createPeers({
    nodeId: 77,
    localNode: () => undefined,
    addressOf: (nodeId) => {
      const port = addresses[nodeId];
      return port === undefined ? undefined : { host: "127.0.0.1", port };
    },
    controllers: [],
    ...options,
  });
  peersOpen.push(peers);
  return peers;
}

export function append(records: Uint8Array): AppendRequest {
  const empty = AppendRequest.decode(new Uint8Array());
  return {
    ...empty,
    partitions: [{ topicId: "t", partition: 0, leaderEpoch: 0, ownerEpoch: -1, claimOffset: -1, records }],
  };
}

export function offsetReply(baseOffset: number): AppendReply {
  const result = AppendReply.decode(Uint8Array.of(0x0a, 0)).partitions[0]!;
  return { partitions: [{ ...result, baseOffset }] };
}
