import { request as plain } from "node:http";
import { request } from "node:https";
import { createSecureContext, type SecureContext } from "node:tls";
import { type ClusterTls } from "@moldau/rpc";
import { type CertificateAndKey, createAuthority } from "@moldau/tls";
import { type AdminServer, startAdminServer } from "../admin-server";
import { clusterTls } from "../testing/certificates";

let authority: CertificateAndKey;
let admin: AdminServer;

async function start(isGuarded: boolean | undefined, tls: ClusterTls | undefined): Promise<void> {
  const source = { notReady: () => [], metrics: async () => "up 1\n", traces: async () => [] };
  admin = await startAdminServer({
    host: "127.0.0.1",
    port: 0,
    source,
    tls,
    servesOnlyProbes: tls === undefined,
    ...(isGuarded !== undefined && { isGuarded }),
  });
}

/** Status and answer of a request with HTTP, or with HTTPS if a context is given. */
function get(path: string, secureContext?: SecureContext): Promise<string> {
  const options = { host: "127.0.0.1", port: admin.port, path, agent: false };
  return new Promise((resolve, reject) => {
    const take = (response: import("node:http").IncomingMessage): void => {
      let text = "";
      response.on("data", (part) => (text += String(part))).on("end", () => resolve(`${response.statusCode} ${text}`));
    };
    const sent = secureContext
      ? request({ ...options, secureContext, rejectUnauthorized: false } as object, take)
      : plain(options, take);
    sent.on("error", reject).end();
  });
}

const contextOf = async (...args: Parameters<typeof clusterTls>) => (await clusterTls(...args)).context;

beforeAll(async () => (authority = await createAuthority("cluster")));
afterEach(() => admin.close());

it("beyond loopback, answers probes to everybody and the rest to processes of the cluster", async () => {
  await start(true, await clusterTls(authority, { roles: ["broker"], nodeId: 1, clusterId: "ours" }));
  const client = await contextOf(authority, undefined);
  const foreign = await contextOf(await createAuthority("other"), { roles: ["broker"], nodeId: 1 });
  const gateway = await contextOf(authority, { roles: ["gateway"], nodeId: 3 });
  const neighbour = await contextOf(authority, { roles: ["broker"], nodeId: 1, clusterId: "theirs" });
  const monitor = await contextOf(authority, { roles: ["monitor"] });
  // Of those who speak TLS without a certificate.
  const none = createSecureContext();
  for (const path of ["/livez", "/readyz"]) {
    for (const context of [undefined, none, client, foreign, neighbour, gateway])
      expect(await get(path, context)).toBe("200 ok\n");
  }
  for (const path of ["/metrics", "/traces"]) {
    expect(await get(path)).toMatch(/^403 use https, with a certificate of this cluster/);
    expect(await get(path, client)).toMatch(/^403 .*names no cluster role/);
    expect(await get(path, foreign)).toMatch(/^403 .*issued by CN=other/);
    expect(await get(path, none)).toMatch(/^403 .*presented no certificate/);
    expect(await get(path, neighbour)).toMatch(/^403 .*is for cluster theirs/);
    for (const context of [gateway, monitor]) expect(await get(path, context)).toMatch(/^200 /);
  }
});

it("serves only probes on a secured node that cannot check certificates", async () => {
  await start(true, undefined);
  expect(await get("/readyz")).toMatch(/^200 /);
  expect(await get("/traces")).toMatch(/^403 .*moldau.cluster.certificates/);
});

it("is open while a cluster changes over, and on loopback", async () => {
  await start(true, await clusterTls(authority, { roles: ["broker"] }, { acceptsPlaintext: true }));
  expect(await get("/metrics")).toBe("200 up 1\n");
  await admin.close();
  await start(undefined, await clusterTls(authority, { roles: ["broker"] }));
  expect(await get("/metrics")).toBe("200 up 1\n");
});
