import { randomBytes } from "node:crypto";
import { connect } from "node:net";
import { AppendPartition, AppendRequest, BrokerDefinition } from "@moldau/contracts";
import { useStallFreeTime } from "@moldau/e2e-support";
import { type ClusterTls, createPeers, createServiceRegistry, noContext, startRpcServer } from "@moldau/rpc";
import { type CertificateAndKey, createAuthority } from "@moldau/tls";
import { clusterTls } from "../testing/certificates";

useStallFreeTime();

// Bulk lanes in a cluster with certificates. The rpc room tests the rest, and cannot make certificates.

const host = "127.0.0.1";
const records = randomBytes(100_000);
const cleanUps: (() => unknown)[] = [];
let authority: CertificateAndKey;
beforeAll(async () => {
  authority = await createAuthority("cluster");
});
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0)) await cleanUp();
});

/** A gateway's pipe to a broker. Its later connections show the certificate `later`, if one is given. */
async function start(later?: ClusterTls) {
  const arrived: boolean[] = [];
  const refusals: string[] = [];
  const services = createServiceRegistry();
  const implementation = {
    async append({ partitions }: AppendRequest) {
      arrived.push(...partitions.map((partition) => records.equals(partition.records)));
      return { partitions: [] };
    },
  };
  services.offer(BrokerDefinition, implementation as never);
  const server = await startRpcServer({
    host,
    port: 0,
    services,
    tls: await clusterTls(authority, { roles: ["broker"], nodeId: 1 }),
    others: (socket) => socket.destroy(),
    onRefused: ({ reason }) => refusals.push(reason),
  });
  const tls = { ...(await clusterTls(authority, { roles: ["gateway"], nodeId: 7 })) };
  const addressOf = () => ({ host, port: server.port });
  const peers = createPeers({ nodeId: 7, localNode: () => undefined, addressOf, controllers: [], tls });
  cleanUps.push(peers.close, () => server.stop(0));
  const empty = AppendRequest.decode(new Uint8Array());
  await peers.broker(1).append(empty, noContext);
  Object.assign(tls, later);
  const request = { ...empty, partitions: [{ ...AppendPartition.decode(new Uint8Array()), records }] };
  return { server, arrived, refusals, append: () => peers.broker(1).append(request, noContext) };
}

it("a lane carries records over TLS, also on a port that is shared with clients", async () => {
  const { server, arrived, append } = await start();
  while (server.load().bulkLanes === 0) await append();
  for (let i = 0; i < 5; i++) await Promise.all([append(), append()]);
  expect(new Set(arrived)).toEqual(new Set([true]));
  expect(server.load().bulkLanes).toBe(1);
});

it.each([
  ["another node", { roles: ["gateway"], nodeId: 8 }, "a process with a different certificate"],
  ["a client", undefined, "names no cluster role"],
] as const)("the right ticket opens no lane with the certificate of %s", async (_, identity, reason) => {
  const { server, refusals, append } = await start(await clusterTls(authority, identity));
  while (refusals.length === 0) await append();
  expect(refusals[0]).toContain(reason);
  expect(server.load().bulkLanes).toBe(0);
});

it("a lane in plaintext is refused at its first byte", async () => {
  const { server, refusals } = await start();
  const socket = connect(server.port, host).on("error", () => undefined);
  socket.resume().write(Uint8Array.of(0xb1));
  await new Promise((resolve) => socket.on("close", resolve));
  expect(refusals).toEqual([expect.stringContaining("plaintext")]);
});
