// These tests assert that this version of Node needs no fallback. `public-api.spec.ts` tests the fallbacks.
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { connect as connectTls, createServer as createTlsServer } from "node:tls";
import { until } from "@moldau/e2e-support";
import type { ClientConnection } from "./client-connection";
import { contextSetterOf, decryptDirectly, queuedInHandle, rawDescriptorOf, tlsParts } from "./node-internals";
import { onLinux } from "./testing/answer-file";
import { contextOf, identity, tlsPort } from "./testing/certificates";
import { Client, serve } from "./testing/serve";
import { type FirstBytes, onFirstBytes } from "./tls/first-bytes";

const own = identity("localhost");
const trusting = { rejectUnauthorized: false };
const onUnix = process.platform === "win32" ? it.skip : it;

async function servedConnection(isTls: boolean) {
  const { port, server, closed } = await serve({}, isTls ? { tls: tlsPort(own) } : {});
  const client = new Client(port, true, isTls ? trusting : undefined);
  client.send("a");
  await until("the response", () => client.frames.length === 1);
  return { client, closed, socket: ([...server.connections][0] as ClientConnection<undefined>).socket };
}

it("finds all private parts of TLS", () => {
  expect(tlsParts()).toEqual({ hasDirectReads: true, hasVerifyError: true });
});

onUnix.each([false, true])("reads requests without data events (TLS: %s)", async (isTls) => {
  const { socket } = await servedConnection(isTls);
  expect(socket.listenerCount("data")).toBe(0);
  expect(rawDescriptorOf(socket)).toBeGreaterThan(0);
});

it.each([false, true])("counts the bytes that the system has not taken (TLS: %s)", async (isTls) => {
  const { client, socket } = await servedConnection(isTls);
  client.socket.pause();
  socket.write(Buffer.alloc(32 * 1024 * 1024));
  await until("bytes wait in the handle", () => queuedInHandle(socket) > 0);
  expect(socket.writableLength).toBeGreaterThanOrEqual(queuedInHandle(socket));
});

it("decrypts into the reader's memory on a socket that is already established", async () => {
  const { client } = await servedConnection(true);
  const memory = Buffer.alloc(64);
  const reads: number[] = [];
  expect(decryptDirectly(client.socket, { buffer: () => memory, callback: (bytes) => reads.push(bytes) > 0 })).toBe(
    true,
  );
  client.send("direct");
  await until("the response", () => memory.includes("direct"));
  expect(client.texts).toEqual(["a"]);
});

it("closes a connection with an error of TLS after the handshake", async () => {
  const { client, closed } = await servedConnection(true);
  const forgedRecord = Buffer.concat([Buffer.from("1703030020", "hex"), Buffer.alloc(0x20)]);
  client.raw.write(forgedRecord);
  await until("the connection is closed", () => closed.length === 1);
  expect(closed[0]![1]).toMatch(/^ERR_SSL_/);
});

onLinux("leaves the first bytes of a connection in its socket", async () => {
  const server = createServer({ pauseOnConnect: true }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const client = connect((server.address() as AddressInfo).port, "127.0.0.1").on("error", () => undefined);
  client.write("first");
  const [accepted] = (await once(server, "connection")) as [Socket];
  const first = await new Promise<FirstBytes>((resolve) => onFirstBytes(accepted, resolve));
  for (const socket of [accepted, client]) socket.destroy();
  server.close();
  expect(first).toEqual({ bytes: Buffer.from("first"), areRead: false });
});

it("sets the context of a TLS server's next connections", async () => {
  const server = createTlsServer((socket) => socket.on("error", () => undefined)).listen(0, "127.0.0.1");
  await once(server, "listening");
  contextSetterOf(server)(contextOf(own));
  const client = connectTls({ port: (server.address() as AddressInfo).port, host: "127.0.0.1", ...trusting });
  await once(client, "secureConnect");
  const { subject } = client.getPeerX509Certificate()!;
  client.destroy();
  server.close();
  expect(subject).toBe("CN=localhost");
});
