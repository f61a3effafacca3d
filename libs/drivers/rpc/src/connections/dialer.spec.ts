import { lookup } from "node:dns";
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { createSecureContext } from "node:tls";
import type { DialSecurity } from "../access/secure-dial";
import { Dialer } from "./dialer";

const SETUP_MS = 3_000;

beforeEach(() => jest.useFakeTimers({ doNotFake: ["nextTick", "setImmediate"] }));
afterEach(() => jest.useRealTimers());

it.each([false, true])(
  "does not conclude that a silent peer lacks TLS (acceptsPlaintext: %s)",
  async (acceptsPlaintext) => {
    const server = createServer((socket) => {
      socket.on("error", () => undefined).once("data", () => jest.advanceTimersByTime(SETUP_MS));
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const security = { tls: { context: createSecureContext(), acceptsPlaintext }, protocol: "h2" } as DialSecurity;
    const dialer = new Dialer(
      { host: "127.0.0.1", port: (server.address() as AddressInfo).port },
      { lookup, setupTimeoutMs: SETUP_MS, setupTimeoutMaxMs: SETUP_MS, silenceMs: SETUP_MS, security },
    );
    try {
      await expect(dialer.dial()).rejects.toThrow(/^the connection was not established within 3000 ms/);
    } finally {
      server.close();
    }
  },
);

it.each([
  ["closes every connection without a byte", ["closes", "closes", "closes"], 1],
  ["restarts now and then", ["closes", "closes", "responds", "closes", "closes"], 0],
  ["is paused", ["waits", "waits", "waits", "waits"], 0],
])("takes a peer that %s for one that rejects plaintext: %j, %i times", async (_, reactions, reports) => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const onUnheard = jest.fn();
  const dialer = new Dialer(
    { host: "127.0.0.1", port: (server.address() as AddressInfo).port },
    { lookup, setupTimeoutMs: SETUP_MS, setupTimeoutMaxMs: SETUP_MS, silenceMs: SETUP_MS, onUnheard },
  );
  for (const reaction of reactions) {
    const [socket, [accepted]] = await Promise.all([dialer.dial(), once(server, "connection") as Promise<[Socket]>]);
    if (reaction === "waits") socket.destroy();
    else accepted.end(reaction === "responds" ? "x" : "");
    await once(socket.resume(), "close");
    accepted.destroy();
  }
  server.close();
  expect(onUnheard).toHaveBeenCalledTimes(reports);
});
