import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { connect as connectTls } from "node:tls";
import { until } from "@moldau/e2e-support";
import { framed } from "../frame-reader";
import type { ListenOptions } from "../kafka-server";
import { identity, tlsPort } from "../testing/certificates";
import { Client, serve } from "../testing/serve";
import { parseProxyHeader } from "./proxy-header";

const v1 = (rest: string) => Buffer.from(`PROXY ${rest}\r\n`);
function v2(commandAndFamily: string, body: string): Buffer {
  const length = (body.length / 2).toString(16).padStart(4, "0");
  return Buffer.from(`0d0a0d0a000d0a515549540a${commandAndFamily}${length}${body}`, "hex");
}
const from = (address: string) => v1(`TCP4 ${address} 192.0.2.1 4660 9092`);
const withExtension = v2("2111", `c0000207c000020112342384040064${"00".repeat(100)}`);
const proxies = { includes: () => true, requiresHeader: true };
const request = Buffer.concat(framed([Buffer.from("hello")]));

it.each([
  ["192.0.2.7", from("192.0.2.7")],
  ["2001:db8::7", v1("TCP6 2001:0DB8:0:0:0:0:0:7 ::1 4660 9092")],
  ["192.0.2.7", v1("TCP6 ::ffff:c000:207 ::1 4660 9092")],
  [undefined, v1("UNKNOWN anything")],
  ["192.0.2.7", withExtension],
  ["2001:db8::7", v2("2121", `20010db8${"0".repeat(23)}7${"0".repeat(32)}12342384`)],
  [undefined, v2("2011", "c0000207c000020112342384")],
])("header %# names %s, but only when it is complete", (address, header) => {
  const { length } = header;
  const client = address && { address, port: 4660 };
  expect(parseProxyHeader(Buffer.concat([header, request]))).toEqual({ kind: "complete", length, client });
  for (let end = 1; end < length; end++) expect(parseProxyHeader(header.subarray(0, end)).kind).toBe("incomplete");
});

it.each([
  from("example.org"),
  from("::1"),
  v1("TCP4 192.0.2.7 192.0.2.1 65536 1"),
  v1("TCP4 192.0.2.7 192.0.2.1 1"),
  v1(`UNKNOWN ${"x".repeat(100)}`),
  v2("3111", ""),
  v2("2111", "c0000207"),
  v2("2112", "00".repeat(12)),
  v2("2111", "00".repeat(20_000)),
  Buffer.from("POST /"),
])("invalid header %# is rejected", (header) => expect(parseProxyHeader(header).kind).toBe("invalid"));

/** A port whose owner reads first. Its sockets take the path of systems on which they cannot be peeked at. */
async function sharedPort(): Promise<ListenOptions["source"]> {
  let take: (socket: Socket) => void;
  const owner = createServer((socket) =>
    socket.once("data", (first) => {
      socket.pause().unshift(first);
      take(socket);
    }),
  ).listen(0, "127.0.0.1");
  await once(owner, "listening");
  return { port: (owner.address() as AddressInfo).port, open: (to) => (take = to), close: () => owner.close() };
}

const tls = tlsPort(identity("localhost"));
describe.each([false, true])("on a shared port: %s", (isShared) => {
  it.each([
    [false, 1_000],
    [false, 7],
    [true, 1_000],
    [true, 7],
  ])("serves the named client (TLS: %s, pieces of %d bytes)", async (isTls, pieceBytes) => {
    const source = isShared ? await sharedPort() : undefined;
    const { server, port } = await serve({}, { proxies, source, tls: isTls ? tls : undefined });
    const raw = connect({ host: "127.0.0.1", port, noDelay: true });
    await once(raw, "connect");
    for (let at = 0; at < withExtension.length; at += pieceBytes) {
      await nextTurn();
      raw.write(withExtension.subarray(at, at + pieceBytes));
    }
    const socket = isTls ? connectTls({ socket: raw, servername: "node-2.test", rejectUnauthorized: false }) : raw;
    for (let count = 0; count < 2; count++) {
      socket.write(request);
      expect(await once(socket, "data")).toEqual([request]);
    }
    const seen = [...server.connections].map((each) => [each.remoteAddress, each.remotePort, each.serverName]);
    expect(seen).toEqual([["192.0.2.7", 4660, isTls ? "node-2.test" : undefined]]);
    socket.destroy();
    await until(() => server.connections.size === 0);
  });
});

async function isServed(port: number, header: Buffer = Buffer.alloc(0)): Promise<boolean> {
  const client = new Client(port);
  client.socket.write(Buffer.concat([header, request]));
  await until(() => client.closed || client.frames.length > 0);
  return !client.closed;
}

it("applies limits to each client's address", async () => {
  const admit = jest.fn((_address: string) => ({ kind: "accept", afterMs: 1 }) as const);
  const { port } = await serve({ limits: { maxConnectionsPerIp: 1 }, admit }, { proxies });
  const addresses = ["192.0.2.7", "192.0.2.8", "192.0.2.7"];
  for (const [i, address] of addresses.entries()) expect(await isServed(port, from(address))).toBe(i < 2);
  expect(admit.mock.calls.map(([address]) => address)).toEqual(addresses);
});

it("accepts no header from an untrusted address, and no second one from a trusted address", async () => {
  const direct = await serve({}, { proxies: { ...proxies, includes: () => false } });
  expect(await isServed(direct.port)).toBe(true);
  expect(await isServed(direct.port, withExtension)).toBe(false);
  expect(direct.closed[0]![1]).toContain("moldau.proxy.protocol.addresses");
  const { port } = await serve({}, { proxies });
  expect(await isServed(port, Buffer.concat([from("192.0.2.7"), from("192.0.2.8")]))).toBe(false);
});

it.each([true, false])("requires a header from a balancer: %s", async (requiresHeader) => {
  const { port } = await serve({}, { proxies: { ...proxies, requiresHeader } });
  expect(await isServed(port)).toBe(!requiresHeader);
});

it("lets an unfinished header delay no other client, and closes its connection in time", async () => {
  let nowMs = 0;
  const { port, refused } = await serve({ monotonicMs: () => nowMs, sweepMs: 5 }, { proxies });
  const healthCheck = new Client(port);
  healthCheck.socket.end();
  const slow = new Client(port);
  slow.socket.write("PROXY TC");
  await until(() => healthCheck.closed);
  expect(await isServed(port, withExtension)).toBe(true);
  nowMs = 10_000;
  await until(() => slow.closed);
  expect(refused).toEqual([expect.stringContaining("no complete PROXY protocol header")]);
});
