import { once } from "node:events";
import { createServer } from "node:http";
import { createServer as createSecureServer } from "node:https";
import { type AddressInfo, connect, type Server } from "node:net";
import { gzipSync } from "node:zlib";
import { type Access, ConfigError, requireConfig } from "@moldau/connect";
import { createAuthority, issueCertificate } from "@moldau/tls";
import { ConnectorHttp, type ConnectorHttpOptions, proxyKeys, proxyOf } from "./connector-http";

const USER = `Basic ${btoa("ada:100%@")}`;
const access: Access = { path: (path) => Promise.resolve(path), address() {} };
const portOf = (server: Server) => (server.address() as AddressInfo).port;
const target = createSecureServer((_, response) =>
  response.writeHead(200, { "content-encoding": "gzip" }).end(gzipSync("x".repeat(1000))),
);
const proxy = createServer(({ url, headers }, response) =>
  response.writeHead(headers["proxy-authorization"] === USER ? 200 : 407).end(url),
);
proxy.on("connect", ({ headers }, socket) => {
  socket.on("error", () => socket.destroy());
  if (headers["proxy-authorization"] !== USER) return void socket.end("HTTP/1.1 407 No\r\n\r\n");
  socket.write("HTTP/1.1 200 OK\r\n\r\n");
  socket.pipe(connect(portOf(target), "127.0.0.1").on("error", () => socket.destroy())).pipe(socket);
});
let ca: string;

beforeAll(async () => {
  const authority = await createAuthority("test");
  const { key, certificate } = await issueCertificate(authority, { subject: "CN=target", addresses: ["127.0.0.1"] });
  ca = authority.certificate;
  target.setSecureContext({ key, cert: certificate });
  for (const server of [target, proxy]) await once(server.listen(0, "127.0.0.1"), "listening");
});
afterAll(() => [target, proxy].forEach((server) => server.close()));

async function get(scheme: string, password: string, options: Partial<ConnectorHttpOptions> = {}): Promise<string> {
  const keys = { host: "127.0.0.1", port: String(portOf(proxy)), username: "ada", password };
  const http = new ConnectorHttp({
    access,
    signal: new AbortController().signal,
    timeoutMs: 20_000,
    tls: { ca },
    proxy: proxyOf(requireConfig({ config: proxyKeys("") }, keys), ""),
    ...options,
  });
  const url = new URL(`${scheme}://127.0.0.1:${portOf(target)}/a`);
  return String((await http.request({ method: "GET", url }).finally(() => http.close())).body);
}

it("relays HTTP and tunnels HTTPS through the configured proxy", async () => {
  expect(await get("http", "100%@")).toBe(`http://127.0.0.1:${portOf(target)}/a`);
  expect(await get("https", "100%@")).toHaveLength(1000);
});

it.each(["http", "https"])(
  "blames a wrong proxy password on the configuration, not on a record (%s)",
  async (scheme) => {
    await expect(get(scheme, "wrong")).rejects.toThrow(ConfigError);
  },
);

it("checks the addresses of the target and of the proxy", async () => {
  const address = jest.fn();
  await get("http", "100%@", { access: { ...access, address } });
  expect(address).toHaveBeenCalledTimes(2);
  address.mockImplementationOnce(() => {
    throw new ConfigError("not allowed");
  });
  await expect(get("http", "100%@", { access: { ...access, address } })).rejects.toThrow("not allowed");
});

it("limits the size after decompression", async () => {
  await expect(get("https", "100%@", { responseBytesMax: 999 })).rejects.toThrow("more than 999 bytes");
});
