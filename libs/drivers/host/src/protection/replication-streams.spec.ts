import { randomBytes } from "node:crypto";
import { useStallFreeTime } from "@moldau/e2e-support";
import { createPeers, createServiceRegistry, type RoleName, startRpcServer, type StreamSender } from "@moldau/rpc";
import { type CertificateAndKey, createAuthority } from "@moldau/tls";
import { clusterTls } from "../testing/certificates";

useStallFreeTime();

// Replication streams in a cluster with certificates. The rpc package tests the rest, and cannot create certificates.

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

/** Node 7 opens a stream to a leader, which pushes once and closes the stream when its push comes back. */
async function openStream(certificate: { roles: RoleName[]; nodeId: number } | undefined) {
  const echoed: { followerId: number; isIntact: boolean }[] = [];
  const refusals: string[] = [];
  const services = createServiceRegistry();
  services.offerStreams!((followerId, follower) => {
    follower.send([records]);
    return {
      onMessage(message) {
        echoed.push({ followerId, isIntact: records.equals(message) });
        follower.close("done");
      },
      onClose: () => undefined,
    };
  });
  const server = await startRpcServer({
    host,
    port: 0,
    services,
    tls: await clusterTls(authority, { roles: ["broker"], nodeId: 1 }),
    others: (socket) => socket.destroy(),
    onRefused: ({ reason }) => refusals.push(reason),
  });
  const tls = certificate && (await clusterTls(authority, certificate));
  const addressOf = () => ({ host, port: server.port });
  const peers = createPeers({ nodeId: 7, localNode: () => undefined, addressOf, controllers: [], tls });
  cleanUps.push(peers.close, () => server.stop(0));
  await new Promise((onClose) => {
    const leader: StreamSender = peers.openStream!(1, { onMessage: (message) => leader.send([message]), onClose });
  });
  return { echoed, refusals };
}

it("a broker streams over TLS, also on a port that is shared with clients", async () => {
  const outcome = await openStream({ roles: ["broker"], nodeId: 7 });
  expect(outcome).toEqual({ echoed: [{ followerId: 7, isIntact: true }], refusals: [] });
});

it.each([
  ["the certificate of another broker", { roles: ["broker" as const], nodeId: 8 }, "belongs to node 8"],
  ["the certificate of a gateway", { roles: ["gateway" as const], nodeId: 7 }, "only a broker may"],
  ["no certificate", undefined, "plaintext"],
])("a stream with %s is rejected", async (_, certificate, reason) => {
  expect(await openStream(certificate)).toEqual({ echoed: [], refusals: [expect.stringContaining(reason)] });
});
