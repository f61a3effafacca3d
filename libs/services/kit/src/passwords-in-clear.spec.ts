import type { IncomingMessage } from "node:http";
import { createAuthenticator } from "./authenticator";
import { checkPlainListeners } from "./passwords-in-clear";

it.each([
  [{ remoteAddress: "192.0.2.7" }, [], 403],
  [{ remoteAddress: "192.0.2.7" }, ["198.51.100.0/24"], 403],
  [{ remoteAddress: "::ffff:192.0.2.7" }, ["192.0.2.0/24"], 401],
  [{ remoteAddress: "192.0.2.7", encrypted: true }, [], 401],
  [{ remoteAddress: "::1" }, [], 401],
])(
  "a caller at %j, with the proxies %j, is asked for its password only if that is safe",
  async (socket, tlsProxies, status) => {
    const authenticator = createAuthenticator({ client: { bootstrap: [] }, required: true, tlsProxies });
    const request = { headers: {}, socket } as IncomingMessage;
    await expect(authenticator.authenticate(request)).rejects.toMatchObject({ status });
  },
);

it("serves any caller of a service without authentication", async () => {
  const request = { headers: {}, socket: { remoteAddress: "192.0.2.7" } } as IncomingMessage;
  const caller = await createAuthenticator({ client: { bootstrap: [] } }).authenticate(request);
  expect(caller.principal).toBe("User:ANONYMOUS");
});

it("starts with a plain listener beyond loopback only if a proxy is declared", () => {
  const plain = [{ host: "0.0.0.0", port: 8081 }];
  expect(() => checkPlainListeners(plain, [])).toThrow(/port 8081 without TLS.*moldau\.tls\.proxies/);
  expect(() => checkPlainListeners(plain, ["proxy"])).toThrow('"proxy" is neither an IP address');
  expect(checkPlainListeners(plain, ["10.0.0.0/8"])).toEqual([]);
  expect(checkPlainListeners(plain, ["0.0.0.0/0"])).toEqual([expect.stringContaining("from any address")]);
  const safe = [
    { host: "127.0.0.1", port: 8081 },
    { host: "0.0.0.0", port: 8443, tls: {} },
  ];
  expect(checkPlainListeners(safe, [])).toEqual([]);
});
