import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { until } from "@moldau/e2e-support";
import { Client, serve } from "./testing/serve";

/** A port whose owner looks at the first bytes of a connection before it passes it on. */
async function sharedPort() {
  let take: (socket: Socket) => void = () => undefined;
  const owner = createServer((socket) => {
    socket.once("data", (first) => {
      socket.pause();
      socket.unshift(first);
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
