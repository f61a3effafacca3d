import { quietPeriod, simulateDelay, until, useStallFreeTime } from "@moldau/e2e-support";
import { framed } from "./frame-reader";
import { Client, serve } from "./testing/serve";

useStallFreeTime();

describe("hostile clients", () => {
  it.each([
    ["HTTP", Buffer.from("GET /metrics HTTP/1.1\r\n\r\n"), "an HTTP client on a Kafka port"],
    ["TLS", Buffer.from([0x16, 0x03, 0x01, 0x00, 0xc8, 0x01, 0x00]), "a TLS client on a plaintext port"],
    ["a frame too long", Buffer.from([0x00, 0x10, 0x00, 0x00]), "socket.request.max.bytes"],
    ["a negative length", Buffer.from([0xff, 0xff, 0xff, 0x00]), "negative length"],
  ])("%s: closed, with a reason", async (_, bytes, reason) => {
    const { port, closed } = await serve({ limits: { maxFrameBytes: 1_000_000 } });
    const client = new Client(port);
    client.socket.write(bytes);
    await until("the close", () => client.closed && closed.length === 1);
    expect(closed[0]![1]).toContain(reason);
  });

  it("one that has not logged in may send short requests only", async () => {
    const handle = (frame: Uint8Array, connection: { loggedIn(): void }) => {
      if (frame[0] === 0x69) connection.loggedIn();
      return Promise.resolve([frame]);
    };
    const { port, closed } = await serve({ handle }, { maxLoginBytes: 100 });
    const [good, bad] = [new Client(port), new Client(port)];
    good.send("in");
    await until("the login", () => good.frames.length === 1);
    good.send(Buffer.alloc(5_000));
    bad.send(Buffer.alloc(101));
    await until("the close", () => good.frames.length === 2 && bad.closed);
    expect(closed.map(([, reason]) => reason)).toEqual([
      "frame of 101 bytes; at most 100 are allowed (sasl.server.max.receive.size)",
    ]);
  });

  it("one that floods is read only as far as the limit on requests in flight allows", async () => {
    let taken = 0;
    const { port, server } = await serve({
      limits: { maxInFlight: 5 },
      pipeline: () => 0,
      handle: () => {
        taken++;
        return new Promise(() => undefined);
      },
    });
    const client = new Client(port);
    const body = Buffer.alloc(100_000);
    for (let i = 0; i < 400; i++) client.send(body); // 40 MB
    await until("as many as fit", () => taken >= 5);
    await quietPeriod(300);
    expect(taken).toBe(5);
    const [connection] = [...server.connections];
    expect(connection!.bytesIn).toBeLessThan(1_000_000);
    expect(client.socket.writableLength).toBeGreaterThan(20_000_000); // the rest waits at the client
  });

  it("one that floods is limited by bytes as well as by count", async () => {
    let taken = 0;
    const { port } = await serve({
      limits: { maxInFlight: 1000, maxInFlightBytes: 1_000_000 },
      pipeline: () => 0,
      handle: () => {
        taken++;
        return new Promise(() => undefined);
      },
    });
    const client = new Client(port);
    for (let i = 0; i < 100; i++) client.send(Buffer.alloc(300_000));
    await until("as many as fit", () => taken >= 4);
    await quietPeriod(300);
    expect(taken).toBe(4);
  });

  it("one that never reads gets answers only until the buffers are full, and the rest when it reads", async () => {
    let taken = 0;
    const answer = Buffer.alloc(500_000, 7);
    const { port, server } = await serve({
      limits: { maxUnsentBytes: 1_000_000, maxInFlight: 4 },
      handle: () => {
        taken++;
        return Promise.resolve([answer]);
      },
    });
    const client = new Client(port, false);
    for (let i = 0; i < 200; i++) client.send("fetch"); // 100 MB of answers
    await until("the first request", () => taken > 0);
    await quietPeriod(300);
    const before = taken;
    expect(before).toBeLessThan(60); // as many answers as both socket buffers hold, and a few more
    expect(server.connections.size).toBe(1);
    let bytes = 0;
    client.socket.on("data", (chunk) => (bytes += chunk.length));
    await until("all answers", () => bytes === 200 * (answer.length + 4));
    expect(taken).toBe(200);
  });

  it("many large requests at once stay near the process's memory budget, and all are served", async () => {
    let most = 0;
    const { port, server, closed } = await serve({
      limits: { maxFrameBytes: 1_000_000, maxQueuedBytes: 2_000_000 },
      handle: async () => {
        most = Math.max(most, server.queuedBytes);
        await simulateDelay(1);
        return [Buffer.from("done")];
      },
    });
    const body = Buffer.alloc(600_000);
    const all = Array.from({ length: 10 }, () => new Client(port));
    // All of them are in the middle of a request when there is no room left.
    const [start, rest] = [framed([body]).map((chunk) => chunk.subarray(0, 400_000)), body.subarray(400_000)];
    for (const client of all) for (const chunk of start) client.socket.write(chunk);
    await until("the budget has no room for another request", () => server.queuedBytes + body.length > 2_000_000);
    for (const client of all) client.socket.write(rest);
    for (const client of all) client.send(body);
    await until("every answer", () => all.every((client) => client.frames.length === 2));
    // The budget, one request beside it, and a read or two of each.
    expect(most).toBeLessThanOrEqual(2_000_000 + 600_000 + 2 * 10 * 64 * 1024);
    expect([closed, server.queuedBytes]).toEqual([[], 0]);
  });

  it("a length that is only announced takes no memory from the budget", async () => {
    const { port, server } = await serve({ limits: { maxFrameBytes: 1_000_000, maxQueuedBytes: 1_000_000 } });
    const announcing = Buffer.alloc(12);
    announcing.writeInt32BE(1_000_000);
    for (let i = 0; i < 50; i++) new Client(port).socket.write(announcing);
    await until("the lengths", () => server.connections.size === 50 && server.queuedBytes === 50 * 8);
    const honest = new Client(port);
    honest.send("small", Buffer.alloc(900_000));
    await until("both answers", () => honest.frames.length === 2);
    expect(server.connections.size).toBe(51);
  });

  it("stalled requests are closed when other connections wait for memory; small requests need not wait", async () => {
    const { port, server, closed, endedBy } = await serve({
      limits: { maxFrameBytes: 1_000_000, maxQueuedBytes: 4_000_000 },
    });
    const almost = Buffer.concat(framed([Buffer.alloc(1_000_000)])).subarray(0, 999_000);
    const stalling = Array.from({ length: 6 }, () => new Client(port));
    for (const client of stalling) client.socket.write(almost);
    await until("a full budget", () => server.queuedBytes > 3_500_000);
    const [small, large] = [new Client(port), new Client(port)];
    large.send(Buffer.alloc(800_000));
    small.send("small");
    await until("the small answer", () => small.frames.length === 1);
    expect(large.frames).toHaveLength(0);
    await until("the large answer", () => large.frames.length === 1);
    expect(closed.length).toBeGreaterThan(0);
    expect(closed[0]![1]).toMatch(
      /queued\.max\.request\.bytes.*bytes of the client's request are missing, and 0 arrived/,
    );
    expect(new Set(endedBy)).toEqual(new Set(["memory"]));
    expect([small.closed, large.closed]).toEqual([false, false]);
  });

  it("clients that read no answers are disconnected when other connections wait for memory", async () => {
    const { port, server, closed, endedBy } = await serve({
      limits: { maxFrameBytes: 1_000_000, maxQueuedBytes: 10_000_000, sendBufferBytes: 65_536 },
      handle: (frame) => Promise.resolve([frame.length > 4 ? frame.subarray(0, 1) : Buffer.alloc(12_000_000)]),
    });
    const deaf = new Client(port, false);
    deaf.send("all");
    await until("an answer that waits", () => server.queuedBytes > 5_000_000);
    const other = new Client(port);
    other.send("hello");
    await until("an answer", () => other.frames.length === 1);
    await until("the close", () => closed.length === 1);
    expect(closed[0]![1]).toMatch(
      /queued\.max\.request\.bytes.*bytes of responses are waiting for the client, which read \d+ in/,
    );
    expect([endedBy, server.queuedBytes]).toEqual([["memory"], 0]);
  });

  it("a request that is longer than the whole budget is served", async () => {
    const { port, server } = await serve({ limits: { maxFrameBytes: 9_000_000, maxQueuedBytes: 100_000 } });
    const clients = [new Client(port), new Client(port)];
    for (const client of clients) client.send(Buffer.alloc(5_000_000, 1), "next");
    await until("the answers", () => clients.every(({ frames }) => frames.length === 2));
    expect(server.queuedBytes).toBe(0);
  });

  it("a large request behind one that waits is read when its turn comes", async () => {
    const first = Promise.withResolvers<Uint8Array[] | null>();
    let taken = 0;
    const { port, server } = await serve({
      handle: (frame) => (taken++ === 0 ? first.promise : Promise.resolve([frame.subarray(0, 1)])),
    });
    const client = new Client(port);
    client.send("join", Buffer.alloc(3_000_000));
    await until("the first one", () => taken === 1 && server.queuedBytes > 4);
    await quietPeriod(100);
    expect(server.queuedBytes).toBeLessThanOrEqual(2 * 64 * 1024);
    first.resolve([Buffer.from("joined")]);
    await until("both answers", () => client.frames.length === 2);
  });

  it("many requests in one read wait as raw bytes", async () => {
    const { port, server } = await serve({ handle: () => new Promise(() => undefined) });
    const client = new Client(port);
    client.socket.write(Buffer.alloc(60_000)); // 15,000 empty requests
    await until("the first one", () => server.queuedBytes > 0);
    await quietPeriod(50);
    expect(server.queuedBytes).toBeLessThanOrEqual(64 * 1024);
    expect([...server.connections][0]!.inFlight).toBe(1);
  });
});
