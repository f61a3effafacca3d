import { quietPeriod, until, useStallFreeTime } from "@moldau/e2e-support";
import { Client, nextSweep, serve } from "./testing/serve";

useStallFreeTime();

describe("connection limits", () => {
  it("apply to all connections and to each address; a closed one makes room", async () => {
    const { port, refused, server } = await serve({ limits: { maxConnections: 5, maxConnectionsPerIp: 2 } });
    const kept = [new Client(port), new Client(port)];
    await until("two connections", () => server.connections.size === 2);
    const third = new Client(port);
    await until("the refusal", () => third.closed);
    expect(refused).toEqual([expect.stringContaining("max.connections.per.ip")]);
    kept[0]!.socket.destroy();
    await until("a free place", () => server.connections.size === 1);
    const fourth = new Client(port);
    fourth.send("hello");
    await until("an answer", () => fourth.frames.length === 1);
  });

  it("may change while the server runs, and have exceptions by address", async () => {
    const { port, refused, server } = await serve({ limits: { maxConnectionsPerIp: 1 } });
    const turnedAway = async (expected: number) => {
      const client = new Client(port);
      await until("the refusal", () => client.closed);
      expect(refused).toHaveLength(expected);
    };
    new Client(port);
    await until("a connection", () => server.connections.size === 1);
    await turnedAway(1);
    const limits = { maxConnections: 100, maxConnectionsPerIp: 1, maxConnectionsOf: new Map([["127.0.0.1", 2]]) };
    server.limit(limits);
    new Client(port);
    await until("another connection", () => server.connections.size === 2);
    await turnedAway(2);
  });

  it("that are lowered close the connections silent for longest", async () => {
    let nowMs = 0;
    const { port, closed, server } = await serve({ monotonicMs: () => nowMs });
    const [silent, busy] = [new Client(port), new Client(port)];
    await until("both connections", () => server.connections.size === 2);
    nowMs = 20;
    busy.send("still here");
    await until("an answer", () => busy.frames.length === 1);
    server.limit({ maxConnections: 1, maxConnectionsPerIp: 10, maxConnectionsOf: new Map() });
    await until("the close", () => silent.closed);
    expect(closed.map(([, reason]) => reason)).toEqual([expect.stringContaining("idle the longest (max.connections)")]);
    busy.send("and still");
    await until("an answer", () => busy.frames.length === 2);
  });

  it("are not the only way to refuse: the owner may close a connection as it opens", async () => {
    const { port, closed, server } = await serve({
      open: (connection) => {
        connection.close("refused by the owner");
        return undefined;
      },
    });
    const client = new Client(port);
    await until("the close", () => client.closed);
    expect(closed.map(([, reason]) => reason)).toEqual(["refused by the owner"]);
    expect(server.connections.size).toBe(0);
  });

  it("make new connections wait above max.connections until one is closed or the limit is raised", async () => {
    const blocked: number[] = [];
    const { port, refused, server } = await serve({
      limits: { maxConnections: 1 },
      blocked: (_port, connections) => blocked.push(connections),
    });
    const [first, second, third] = [new Client(port), new Client(port), new Client(port)];
    await until("the wait", () => blocked.length > 0);
    for (const each of [first, second, third]) each.send("x");
    await until("the first answer", () => first.frames.length === 1);
    await quietPeriod(50);
    expect([second.frames.length, third.frames.length, server.connections.size]).toEqual([0, 0, 1]);
    first.socket.destroy();
    await until("the second answer", () => second.frames.length === 1);
    expect(third.frames).toHaveLength(0);
    server.limit({ maxConnections: 2, maxConnectionsPerIp: 10, maxConnectionsOf: new Map() });
    await until("the third answer", () => third.frames.length === 1);
    expect([refused, second.closed]).toEqual([[], false]);
    expect(blocked).toEqual([1, 1]);
  });

  it("let an exempt port have max.connections for itself, at the expense of the others", async () => {
    const { port, server } = await serve({
      limits: { maxConnections: 1 },
      isExempt: (label) => label === "INTERNAL",
    });
    const internal = await server.listen({ host: "127.0.0.1", port: 0, label: "INTERNAL" });
    const outside = new Client(port);
    await until("a connection", () => server.connections.size === 1);
    const [inside, more] = [new Client(internal), new Client(internal)];
    for (const each of [inside, more]) each.send("x");
    await until("an answer", () => inside.frames.length === 1);
    await until("the close", () => outside.closed);
    await quietPeriod(20);
    expect([more.frames.length, server.connections.size]).toEqual([0, 1]);
  });

  it("close idle connections, not busy ones", async () => {
    let nowMs = 0;
    const { port, closed, server } = await serve({
      monotonicMs: () => nowMs,
      limits: { maxIdleMs: 120 },
      sweepMs: 10,
      handle: () => new Promise(() => undefined),
    });
    const idle = new Client(port);
    const busy = new Client(port);
    busy.send("long poll");
    await until("both connections", () => server.connections.size === 2);
    await until("the request", () => [...server.connections].some(({ inFlight }) => inFlight === 1));
    nowMs = 120;
    await until("the idle one's close", () => idle.closed);
    expect(closed.map(([, reason]) => reason)).toEqual(["idle for 120 ms (connections.max.idle.ms)"]);
    nowMs = 1_000;
    await nextSweep(server);
    expect([busy.closed, closed.length]).toEqual([false, 1]);
  });

  it("keep an idle connection for as long as it is needed", async () => {
    let checks = 0;
    let nowMs = 0;
    const { port, closed, server } = await serve({
      monotonicMs: () => nowMs,
      limits: { maxIdleMs: 100 },
      sweepMs: 10,
      open: (connection) => void Object.assign(connection, { isNeeded: () => ++checks < 5 }),
    });
    const client = new Client(port);
    // The limit also applies to a TLS handshake, so time passes only after that.
    await until("a connection", () => server.connections.size === 1);
    nowMs = 100;
    await until("the close", () => client.closed);
    expect([checks, closed[0]![1]]).toEqual([5, "idle for 100 ms (connections.max.idle.ms)"]);
  });

  it("close a connection that stops in the middle of a request", async () => {
    const { port, closed } = await serve({ limits: { maxStallMs: 100 }, sweepMs: 10 });
    const client = new Client(port);
    client.socket.write(Buffer.from([0, 0, 1, 0, 1, 2, 3]));
    await until("the close", () => client.closed);
    expect(closed[0]![1]).toContain("stalled in the middle of a request");
  });

  it("close a connection that does not read, but not a slow reader", async () => {
    const answer = Buffer.alloc(30_000_000);
    let nowMs = 0;
    const { port, closed } = await serve({
      monotonicMs: () => nowMs,
      limits: { maxStallMs: 2_000 },
      sweepMs: 10,
      handle: () => Promise.resolve([answer]),
    });
    const stuck = new Client(port, false);
    stuck.send("fetch");
    const slow = new Client(port, false);
    slow.send("fetch");
    let bytes = 0;
    const reading = setInterval(() => {
      for (let i = 0; i < 20; i++) bytes += (slow.socket.read() as Buffer | null)?.length ?? 0;
      // Time passes with the reader's progress, so the response takes three times the limit on every machine.
      nowMs = bytes < answer.length ? (6_000 * bytes) / answer.length : nowMs + 100;
    }, 5);
    await until("the stuck one's close", () => closed.length === 1);
    expect(closed[0]![1]).toContain("not reading its responses");
    expect(closed[0]![0].remotePort).toBe(stuck.socket.localPort);
    await until("the slow one's answer", () => bytes === answer.length + 4);
    clearInterval(reading);
  });
});

it("muting delays the next requests, not the answer", async () => {
  const { port } = await serve({
    handle: (frame, connection) => {
      if (Buffer.from(frame).toString() === "throttled") connection.mute(1_000);
      return Promise.resolve([frame]);
    },
  });
  const client = new Client(port);
  const start = performance.now();
  client.send("throttled", "next");
  await until("the first answer", () => client.frames.length === 1);
  const answeredMs = performance.now() - start;
  await until("the second answer", () => client.frames.length === 2);
  expect(performance.now() - start).toBeGreaterThan(990);
  expect(answeredMs).toBeLessThan(performance.now() - start - 500);
});

it("a shorter mute does not end a longer one", async () => {
  const { port, server } = await serve();
  const client = new Client(port);
  await until("the connection", () => server.connections.size === 1);
  const [connection] = [...server.connections];
  const start = performance.now();
  connection!.mute(900);
  connection!.mute(5);
  client.send("a");
  await until("the answer", () => client.frames.length === 1);
  expect(performance.now() - start).toBeGreaterThan(890);
});

describe("new connections", () => {
  const text = (frame: Uint8Array) => Buffer.from(frame).toString();

  it("wait as long as they are told to, with those behind them, and lose nothing that was sent meanwhile", async () => {
    const fates = [300, 0, 0];
    const opened: number[] = [];
    const admitted: string[] = [];
    const { port, server } = await serve({
      admit: (address, label) => {
        admitted.push(`${address} ${label}`);
        return { kind: "accept", afterMs: fates.shift() ?? 0 };
      },
      open: (connection) => void opened.push(connection.remotePort),
    });
    const start = performance.now();
    const three = [new Client(port), new Client(port), new Client(port)];
    const big = Buffer.alloc(300_000, 7);
    for (const client of three) client.send("first", big);
    await quietPeriod(20);
    expect([server.connections.size, opened]).toEqual([0, []]);
    for (const client of three) await until("both answers", () => client.frames.length === 2);
    expect(performance.now() - start).toBeGreaterThan(290);
    expect(admitted).toEqual(["127.0.0.1 PLAINTEXT", "127.0.0.1 PLAINTEXT", "127.0.0.1 PLAINTEXT"]);
    for (const { frames } of three) expect([text(frames[0]!), frames[1]!.equals(big)]).toEqual(["first", true]);
  });

  it("are held open unread and then closed if they come too fast; others are served", async () => {
    const fates: ("accept" | "close")[] = ["close", "accept"];
    const { port, refused, server } = await serve({
      admit: () => ({ kind: fates.shift()!, afterMs: fates.length === 1 ? 200 : 0 }),
    });
    const start = performance.now();
    const tooFast = new Client(port);
    tooFast.send("never read");
    const other = new Client(port);
    other.send("hello");
    await until("the answer", () => other.frames.length === 1);
    await until("the end", () => tooFast.closed);
    expect(performance.now() - start).toBeGreaterThan(190);
    expect([tooFast.frames.length, server.connections.size]).toEqual([0, 1]);
    expect(refused).toEqual([expect.stringContaining("connection_creation_rate")]);
  });

  it("that still wait are closed when the server stops, and are forgotten if the client disconnects", async () => {
    const admit = jest.fn(() => ({ kind: "accept" as const, afterMs: 100 }));
    const { port, server } = await serve({ admit });
    const gone = new Client(port);
    gone.raw.on("connect", () => gone.raw.resetAndDestroy());
    await until("the end", () => gone.closed);
    const second = new Client(port);
    await until("the second one", () => server.connections.size === 1);
    second.send("a");
    await until("its answer", () => second.frames.length === 1);
    admit.mockClear().mockReturnValue({ kind: "accept", afterMs: 3_600_000 });
    const third = new Client(port);
    await until("the third one waits", () => admit.mock.calls.length === 1);
    await server.close(0);
    await until("the end of the third one", () => third.closed);
  });
});
