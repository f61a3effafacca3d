import { once } from "node:events";
import { connect } from "node:http2";
import { createConnection } from "node:net";
import { text } from "node:stream/consumers";
import { createAuthority, issueCertificate, tlsSettingsOf } from "@moldau/tls";
import { readBody } from "./body";
import { listen } from "./listen";
import { createHandler } from "./routes";

const handle = createHandler({
  routes: [
    {
      method: "POST",
      path: "/",
      handle: async ({ request }) =>
        `${request.httpVersion} ${typeof request.headers.host} ${String(await readBody(request, 100))}`,
    },
  ],
});
const options = { host: "127.0.0.1", port: 0, http2: true, handle };

async function postWithHttp2(url: string, ca?: string): Promise<unknown> {
  const session = connect(url, { ca });
  return JSON.parse(await text(session.request({ ":method": "POST" }).end("hello")).finally(() => session.close()));
}

it("serves HTTP/1.1, HTTP/2 and an upgrade on one port", async () => {
  const listener = await listen(options);
  expect(await (await fetch(listener.url, { method: "POST", body: "hello" })).json()).toBe("1.1 string hello");
  expect(await postWithHttp2(listener.url)).toBe("2.0 string hello");

  const socket = createConnection(listener.port, "127.0.0.1").setEncoding("latin1");
  const upgrade = "Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABk";
  socket.write(`POST / HTTP/1.1\r\nHost: a\r\nLong: ${"x".repeat(300)}\r\n${upgrade}\r\nContent-Length: 2\r\n\r\nhi`);
  expect(String(await once(socket, "data"))).toMatch(/^HTTP\/1.1 101/);
  socket.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0");
  let received = "";
  for await (const chunk of socket) if ((received += chunk).includes("2.0 string hi")) break;
  expect(received).toContain("2.0 string hi");
  await listener.close();
});

it("offers HTTP/2 with ALPN", async () => {
  const authority = await createAuthority("CN=spec");
  const { key, certificate } = await issueCertificate(authority, { subject: "CN=a", addresses: ["127.0.0.1"] });
  const keys: Record<string, string> = { "ssl.keystore.key": key, "ssl.keystore.certificate.chain": certificate };
  const listener = await listen({ ...options, tls: tlsSettingsOf((name) => keys[name]) });
  expect(await postWithHttp2(listener.url, authority.certificate)).toBe("2.0 string hello");
  await listener.close();
});
