import { connect } from "node:net";
import { join } from "node:path";
import { type CertificateAndKey, createAuthority, issueCertificate } from "@moldau/tls";
import { MADE_UP_KEYS, startMockS3 } from "../testing/mock-s3";
import { closeMockServers, startMockServer } from "../testing/mock-server";
import { resolveAllToLoopback, useScratchFolders } from "../testing/scratch";

const scratch = useScratchFolders();
const PROXY_USER = `Basic ${btoa("ada:p@ss")}`;
let identity: CertificateAndKey;
let AWS_CA_BUNDLE: string;

resolveAllToLoopback();
afterEach(closeMockServers);
beforeAll(async () => {
  const authority = await createAuthority("test");
  identity = await issueCertificate(authority, { subject: "mock", dnsNames: ["s3.localhost", "proxy.localhost"] });
  AWS_CA_BUNDLE = join(scratch({ ca: `\ufeffOur CA\r\n${authority.certificate.replaceAll("\n", "\r\n")}` }), "ca");
});

async function secureS3() {
  const s3 = await startMockS3(identity);
  const open = (env: Record<string, string>, host = "s3.localhost") =>
    s3.open({ endpoint: `https://${host}:${s3.port}`, env: { ...MADE_UP_KEYS, ...env } });
  return { ...s3, get: async (env: Record<string, string>, host?: string) => (await open(env, host)).get("a"), open };
}

it("trusts the CA bundle, and still checks the host name", async () => {
  const { get } = await secureS3();
  expect(await get({ AWS_CA_BUNDLE })).toBeUndefined();
  await expect(get({})).rejects.toThrow("set AWS_CA_BUNDLE");
  await expect(get({ AWS_CA_BUNDLE }, "other.localhost")).rejects.toThrow("does not match");
  await expect(get({ AWS_CA_BUNDLE: __filename })).rejects.toThrow("contains no PEM certificate");
});

it("explains an https:// endpoint of a store without TLS", async () => {
  const s3 = await startMockS3();
  const store = await s3.open({ endpoint: `https://127.0.0.1:${s3.port}`, env: MADE_UP_KEYS });
  await expect(store.get("a")).rejects.toThrow("the server does not use TLS");
});

it.each(["http", "https"])("tunnels TLS through an %s proxy, and reuses the tunnel", async (scheme) => {
  const s3 = await secureS3();
  const proxy = await startMockServer(() => ({ status: 405 }), scheme === "https" ? identity : undefined);
  const targets: string[] = [];
  proxy.server.on("connect", ({ url, headers }, socket) => {
    targets.push(url!);
    socket.on("error", () => socket.destroy());
    if (headers["proxy-authorization"] !== PROXY_USER) return void socket.end("HTTP/1.1 407 No\r\n\r\n");
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    const onward = connect(s3.port, "127.0.0.1").on("error", () => socket.destroy());
    socket.pipe(onward).pipe(socket);
  });
  const envOf = (user: string) => ({ AWS_CA_BUNDLE, HTTPS_PROXY: `${scheme}://${user}@proxy.localhost:${proxy.port}` });
  const store = await s3.open(envOf("ada:p%40ss"));
  await store.put("a", Buffer.from("text"));
  expect(String(await store.get("a"))).toBe("text");
  store.close();
  expect(targets).toEqual([`s3.localhost:${s3.port}`]);
  expect(s3.requests[0]!.headers).not.toHaveProperty("proxy-authorization");
  await expect(s3.get(envOf("ada:p%40ss"), "other.localhost")).rejects.toThrow("does not match");
  await expect(s3.get(envOf("ada:wrong"))).rejects.toThrow(/through the proxy proxy.localhost:\d+ failed \(.* 407\)/);
});

it("sends plain requests to the proxy with their complete URL", async () => {
  const [proxy, s3] = [await startMockS3(), await startMockS3()];
  const env = { ...MADE_UP_KEYS, http_proxy: `ada:p%40ss@127.0.0.1:${proxy.port}` };
  await (await s3.open({ endpoint: `http://s3.localhost:${s3.port}`, env })).get("a");
  const headers = { host: `s3.localhost:${s3.port}`, "proxy-authorization": PROXY_USER };
  expect(proxy.requests).toMatchObject([{ target: `http://s3.localhost:${s3.port}/bucket/a%26b/a`, headers }]);
});
