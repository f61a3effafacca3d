import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { until } from "@moldau/e2e-support";
import { identity, tlsPort } from "./testing/certificates";
import { Client, serve } from "./testing/serve";

/** A port whose owner looks at the first bytes of a connection before it passes it on. */
async function sharedPort(chunksOf = (first: Buffer) => [first]) {
  let take: (socket: Socket) => void = () => undefined;
  const owner = createServer((socket) => {
    socket.once("data", (first: Buffer) => {
      socket.pause();
      for (const chunk of chunksOf(first).reverse()) socket.unshift(chunk);
      take(socket);
    });
  }).listen(0, "127.0.0.1");
  await once(owner, "listening");
  const { port } = owner.address() as AddressInfo;
  return { port, open: (to: typeof take) => (take = to), close: () => owner.close() };
}

it("serves connections that another server accepted, with the bytes that it has read", async () => {
  const source = await sharedPort();
  const { server, endedBy } = await serve();
  expect(await server.listen({ host: "", port: 0, source })).toBe(source.port);
  const client = new Client(source.port);
  const large = "x".repeat(3_000_000);
  client.send("one", "two", large);
  await until("the answers", () => client.frames.length === 3);
  expect(client.texts).toEqual(["one", "two", large]);
  client.send("three");
  await until("the last answer", () => client.frames.length === 4);

  const other = new Client(source.port);
  other.socket.write("GET / HTTP/1.1\r\n\r\n");
  await until("the end of what is not Kafka's protocol", () => other.closed);
  expect(endedBy).toEqual(["not_kafka"]);
  await server.close(100);
  expect(client.closed || (await once(client.socket, "close"))).toBeTruthy();
});

it.each(["plaintext", "TLS"])("loses no byte of %s that is buffered in several chunks", async (protocol) => {
  const source = await sharedPort((first) => [first.subarray(0, 3), first.subarray(3)]);
  const { server } = await serve();
  const tls = protocol === "TLS" ? tlsPort(identity("localhost")) : undefined;
  await server.listen({ host: "", port: 0, source, tls });
  const client = new Client(source.port, true, tls && { rejectUnauthorized: false });
  client.send("one", "two");
  await until("the answers", () => client.frames.length === 2 || client.closed);
  expect(client.texts).toEqual(["one", "two"]);
});

it("calls no callback for a connection before its owner is ready, and then serves it", async () => {
  const source = await sharedPort();
  const ready = Promise.withResolvers<void>();
  const admit = jest.fn(() => ({ kind: "accept", afterMs: 0 }) as const);
  const { server, endedBy } = await serve({ ready: ready.promise, admit });
  let arrived = 0;
  const open = (take: (socket: Socket) => void) => source.open((socket) => void (take(socket), arrived++));
  await server.listen({ host: "", port: 0, source: { ...source, open } });
  const [client, probe] = [new Client(source.port), new Client(source.port)];
  client.send("one");
  probe.socket.write("GET / HTTP/1.1\r\n\r\n");
  await until("both connections have arrived", () => arrived === 2);
  expect([admit.mock.calls, server.connections.size, endedBy]).toEqual([[], 0, []]);
  ready.resolve();
  await until("both are handled", () => client.frames.length === 1 && probe.closed);
  expect([client.texts, endedBy]).toEqual([["one"], ["not_kafka"]]);
  await server.close(100);
});
