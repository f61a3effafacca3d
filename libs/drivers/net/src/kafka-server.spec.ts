import { quietPeriod, simulateDelay, until, useStallFreeTime } from "@moldau/e2e-support";
import { createKafkaServer } from "./kafka-server";
import { framed } from "./frame-reader";
import { Client, nextSweep, serve } from "./testing/serve";

useStallFreeTime();

describe("requests and answers", () => {
  it("are handled one after the other, each when the one before it is answered", async () => {
    const waiting: { text: string; answer: ReturnType<typeof Promise.withResolvers<Uint8Array[] | null>> }[] = [];
    const { port } = await serve({
      handle: (frame) => {
        const answer = Promise.withResolvers<Uint8Array[] | null>();
        waiting.push({ text: Buffer.from(frame).toString(), answer });
        return answer.promise;
      },
    });
    const client = new Client(port);
    client.send("join", "join again", "leave");
    for (const [i, text] of ["join", "join again", "leave"].entries()) {
      await until(text, () => waiting.length === i + 1);
      await quietPeriod(20);
      expect(waiting.map((each) => each.text)).toHaveLength(i + 1);
      waiting[i]!.answer.resolve([Buffer.from(text)]);
    }
    await until("the answers", () => client.frames.length === 3);
    expect(client.texts).toEqual(["join", "join again", "leave"]);
  });

  it("an answer does not wait for the rest of the next request", async () => {
    const client = new Client((await serve()).port);
    client.socket.write(Buffer.concat([...framed([Buffer.from("first")]), Uint8Array.of(0, 0, 0, 9, 1)]));
    await until("the answer", () => client.frames.length === 1);
    expect(client.texts).toEqual(["first"]);
  });

  it("of one pipeline run concurrently, and wait for earlier requests outside it", async () => {
    const waiting = new Map<string, ReturnType<typeof Promise.withResolvers<Uint8Array[] | null>>>();
    const { port } = await serve({
      pipeline: (frame) => (frame[0] === "x".charCodeAt(0) ? undefined : frame[0]),
      handle: (frame) => {
        const answer = Promise.withResolvers<Uint8Array[] | null>();
        waiting.set(Buffer.from(frame).toString(), answer);
        return answer.promise;
      },
    });
    const client = new Client(port);
    client.send("a1", "a2", "b1", "b2", "x1", "x2", "a3");
    for (const together of [["a1", "a2"], ["b1", "b2"], ["x1"], ["x2"], ["a3"]]) {
      await until(together.join(), () => waiting.size >= together.length);
      await quietPeriod(10);
      expect([...waiting.keys()]).toEqual(together);
      const answers = [...waiting];
      waiting.clear();
      for (const [text, answer] of answers.reverse()) answer.resolve([Buffer.from(text)]);
    }
    await until("the answers", () => client.frames.length === 7);
    expect(client.texts).toEqual(["a1", "a2", "b1", "b2", "x1", "x2", "a3"]);
  });

  it.each(["an end", "garbage"])("of one pipeline all reach the handler before %s behind them", async (last) => {
    const seen: [number, boolean][] = [];
    const { port, closed } = await serve({
      pipeline: () => 0,
      handle: (frame, connection) => {
        seen.push([frame.length, connection.closed]);
        return Promise.resolve(null);
      },
    });
    const lengths = [20_000, 10, 200_000, 20_001, 20_002];
    const frames = lengths.flatMap((length) => framed([Buffer.alloc(length)]));
    new Client(port).socket.end(Buffer.concat([...frames, Buffer.alloc(last === "garbage" ? 4 : 0, 0xff)]));
    await until("the end", () => closed.length === 1);
    expect(seen).toEqual(lengths.map((length) => [length, false]));
  });

  it("know since when they were held back by a mute", async () => {
    const held: number[] = [];
    const { port } = await serve({
      handle: (frame, connection) => {
        held.push(connection.heldSinceMs === 0 ? 0 : performance.now() - connection.heldSinceMs);
        if (held.length === 1) connection.mute(50);
        return Promise.resolve([frame]);
      },
    });
    const client = new Client(port);
    client.send("too fast", "held", "not held");
    await until("all requests", () => held.length === 3);
    expect([held[0], held[2]]).toEqual([0, 0]);
    expect(held[1]).toBeGreaterThan(20);
  });

  it("that run concurrently are answered in their order, whichever is ready first", async () => {
    const waiting = new Map<string, ReturnType<typeof Promise.withResolvers<Uint8Array[] | null>>>();
    const { port } = await serve({
      pipeline: () => 0,
      handle: (frame) => {
        const answer = Promise.withResolvers<Uint8Array[] | null>();
        waiting.set(Buffer.from(frame).toString(), answer);
        return answer.promise;
      },
    });
    const client = new Client(port);
    client.send("a", "b", "c", "d");
    await until("four requests at once", () => waiting.size === 4);
    expect([...waiting.keys()]).toEqual(["a", "b", "c", "d"]);
    waiting.get("d")!.resolve([Buffer.from("D")]);
    waiting.get("b")!.resolve(null); // acks=0: nothing
    waiting.get("c")!.resolve([Buffer.from("C1"), Buffer.from("C2")]);
    await quietPeriod(20);
    expect(client.texts).toEqual([]);
    waiting.get("a")!.resolve([Buffer.from("A")]);
    await until("the answers", () => client.frames.length === 3);
    expect(client.texts).toEqual(["A", "C1C2", "D"]);
  });

  it("of every size are answered completely, many on one connection", async () => {
    const { port, server } = await serve({
      handle: (frame) => Promise.resolve([frame.subarray(0, 1), frame.subarray(1)]),
    });
    const sizes = [1, 0, 100, 40_000, 70_000, 1_000_000, 5, 3_000_000, 2, 65_536, 32_768, 999];
    const bodies = sizes.map((size, index) => Buffer.alloc(size, index + 1));
    const client = new Client(port);
    client.send(...bodies, ...bodies);
    await until("all of them back", () => client.frames.length === 2 * sizes.length);
    [...bodies, ...bodies].forEach((body, index) => expect(body.equals(client.frames[index]!)).toBe(true));
    const [connection] = [...server.connections];
    expect(connection).toMatchObject({
      bytesIn: connection!.bytesOut,
      inFlight: 0,
      label: "PLAINTEXT",
      localPort: port,
    });
    expect(server.queuedBytes).toBe(0);
  });

  it("of one client that sends thousands at once do not block other clients", async () => {
    let answered = 0;
    const { port } = await serve({
      handle: (frame) => {
        if (frame.length === 0) answered++;
        return Promise.resolve([frame]);
      },
    });
    const [flooding, other] = [new Client(port), new Client(port)];
    other.send("hello");
    await until("the connection", () => other.frames.length === 1);
    let turnsMost = 0;
    let before = 0;
    const look = (): void => {
      turnsMost = Math.max(turnsMost, answered - before);
      before = answered;
      if (answered < 12_000) setImmediate(look);
    };
    look();
    flooding.socket.write(Buffer.alloc(4 * 12_000));
    await until("all answers", () => flooding.frames.length === 12_000);
    expect(turnsMost).toBeLessThanOrEqual(2 * 64);
  });

  it("may arrive byte by byte", async () => {
    const { port } = await serve();
    const client = new Client(port);
    client.socket.setNoDelay(true);
    for (const byte of Buffer.concat(framed([Buffer.from("hello")]))) {
      client.socket.write(Buffer.of(byte));
      await simulateDelay(1);
    }
    await until("the answer", () => client.frames.length === 1);
    expect(client.texts).toEqual(["hello"]);
  });

  it("that are rejected close the connection, with the reason; later ones get no answer", async () => {
    const { port, closed, server } = await serve({
      handle: (frame) =>
        frame.length === 3
          ? Promise.reject(new Error("version 99 of Produce is not served"))
          : Promise.resolve([frame]),
    });
    const client = new Client(port);
    client.send("ok", "bad", "never answered");
    await until("the close", () => client.closed);
    expect(closed.map(([, reason]) => reason)).toEqual(["version 99 of Produce is not served"]);
    expect(client.texts).not.toContain("never answered");
    expect([server.connections.size, server.queuedBytes]).toEqual([0, 0]);
  });

  it("abort their signal when the client disconnects", async () => {
    const signals: AbortSignal[] = [];
    const { port, closed, server } = await serve({
      handle: (_, connection) => {
        signals.push(connection.signal);
        return new Promise(() => undefined);
      },
    });
    const client = new Client(port);
    client.send("long poll");
    await until("the request", () => signals.length === 1);
    client.socket.destroy();
    await until("the close", () => closed.length === 1);
    expect(signals[0]!.aborted).toBe(true);
    expect(server.queuedBytes).toBe(0);
  });
});

describe("ports", () => {
  it("open and close at run time and share the limits on connections", async () => {
    let blocked = 0;
    const { server, port } = await serve({ limits: { maxConnections: 2 }, blocked: () => blocked++ });
    const other = await server.listen({ host: "127.0.0.1", port: 0, label: "node 7" });
    expect(server.ports).toEqual([port, other]);
    const [a, b] = [new Client(port), new Client(other)];
    a.send("a");
    b.send("b");
    await until("both answers", () => a.frames.length + b.frames.length === 2);
    expect([...server.connections].map((connection) => connection.label).sort()).toEqual(["PLAINTEXT", "node 7"]);
    const third = new Client(other);
    await until("a connection that waits", () => blocked === 1);
    await server.unlisten(other);
    await until("the end of the waiting connection", () => third.closed);
    await until("the end of the closed port's connections", () => b.closed);
    expect(a.closed).toBe(false);
    const late = new Client(other);
    await until("the refused connection", () => late.closed);
    expect(await server.listen({ host: "127.0.0.1", port: other })).toBe(other);
  });

  it("in use are named in the error", async () => {
    const { port } = await serve();
    const second = createKafkaServer<undefined>({ open: () => undefined, handle: () => Promise.resolve(null) });
    await expect(second.listen({ host: "127.0.0.1", port })).rejects.toThrow(
      `cannot listen on 127.0.0.1:${port}: the port is in use`,
    );
    await second.close(0);
  });
});

it("closing lets requests in flight finish, cuts off the rest and accepts no connection", async () => {
  const answers: ReturnType<typeof Promise.withResolvers<Uint8Array[] | null>>[] = [];
  const { server, port } = await serve({
    handle: () => {
      const answer = Promise.withResolvers<Uint8Array[] | null>();
      answers.push(answer);
      return answer.promise;
    },
  });
  const [finishing, endless, idle] = [new Client(port), new Client(port), new Client(port)];
  finishing.send("one");
  await until("the first", () => answers.length === 1);
  endless.send("two");
  await until("the second", () => answers.length === 2);
  const closing = server.close(200);
  finishing.send("too late");
  await until("the idle one's end", () => idle.closed);
  answers[0]!.resolve([Buffer.from("finished")]);
  await closing;
  await until("all closed", () => finishing.closed && endless.closed);
  expect(finishing.texts).toEqual(["finished"]);
  expect(answers).toHaveLength(2);
  expect(server.connections.size).toBe(0);
});

describe("a connection that leaves", () => {
  it("answers what it has taken, and closes between two requests", async () => {
    let handled = 0;
    const { server, port, endedBy } = await serve({
      handle: async (frame) => {
        handled++;
        await simulateDelay(1);
        return [frame];
      },
    });
    const client = new Client(port);
    const talking = setInterval(() => client.send("more"), 1);
    await until("some answers", () => client.frames.length > 10);
    for (const connection of server.connections) connection.leave("another server has its work");
    await until("the end", () => client.closed);
    clearInterval(talking);
    expect(client.frames).toHaveLength(handled);
    await until("the server's side has closed", () => endedBy.length > 0);
    expect(endedBy).toEqual(["moved"]);
  });

  it("lets its client finish the login first", async () => {
    const handle = (frame: Uint8Array, connection: { loggedIn(): void }) => {
      if (String(Buffer.from(frame)) === "proof") connection.loggedIn();
      return Promise.resolve([frame]);
    };
    const { server, port } = await serve({ handle }, { maxLoginBytes: 100 });
    const client = new Client(port);
    client.send("name");
    await until("the challenge", () => client.frames.length === 1);
    for (const connection of server.connections) connection.leave("another server has its work");
    await quietPeriod(30);
    client.send("proof");
    await until("the end", () => client.closed);
    expect(client.texts).toEqual(["name", "proof"]);
  });

  it("does not wait for ever for a client that never pauses", async () => {
    const now = { ms: 0 };
    const answers: ReturnType<typeof Promise.withResolvers<Uint8Array[] | null>>[] = [];
    const { server, port } = await serve({
      monotonicMs: () => now.ms,
      sweepMs: 5,
      pipeline: () => 0,
      handle: () => {
        answers.push(Promise.withResolvers());
        return answers.at(-1)!.promise;
      },
    });
    const client = new Client(port);
    client.send("1", "2");
    await until("two at once", () => answers.length === 2);
    for (const connection of server.connections) connection.leave("another server has its work");
    answers[0]!.resolve([Buffer.from("one")]);
    await until("the first answer", () => client.frames.length === 1);
    client.send("3");
    await until("a third", () => answers.length === 3);
    now.ms = 3_000;
    await nextSweep(server);
    client.send("4");
    for (const answer of answers) answer.resolve([Buffer.from("late")]);
    await until("the end", () => client.closed);
    expect(client.texts).toEqual(["one", "late", "late"]);
  });

  it("waits for a slow answer, and notices meanwhile that the client is gone", async () => {
    const now = { ms: 0 };
    const answers: ReturnType<typeof Promise.withResolvers<Uint8Array[] | null>>[] = [];
    const { server, port } = await serve({
      monotonicMs: () => now.ms,
      sweepMs: 5,
      handle: () => {
        answers.push(Promise.withResolvers());
        return answers.at(-1)!.promise;
      },
    });
    const [patient, gone] = [new Client(port), new Client(port)];
    patient.send("join");
    gone.send("join");
    await until("both requests", () => answers.length === 2);
    now.ms = 1;
    for (const connection of server.connections) connection.leave("another server has its work");
    now.ms = 5_000;
    await nextSweep(server);
    gone.socket.destroy();
    await until("the end of the client that is gone", () => server.connections.size === 1);
    for (const answer of answers) answer.resolve([Buffer.from("joined")]);
    await until("the end of the other", () => patient.closed);
    expect(patient.texts).toEqual(["joined"]);
  });

  it("has reached its age, not all at the same moment", async () => {
    const now = { ms: 0 };
    const { server, port, endedBy } = await serve({
      limits: { maxAgeMs: 100_000 },
      monotonicMs: () => now.ms,
      sweepMs: 5,
    });
    const many = Array.from({ length: 20 }, () => new Client(port));
    await until("the connections", () => server.connections.size === 20);
    now.ms = 79_000;
    await nextSweep(server);
    expect(server.connections.size).toBe(20);
    now.ms = 100_000;
    await until("the first half", () => server.connections.size < 15);
    expect(server.connections.size).toBeGreaterThan(5);
    now.ms = 121_000;
    await until("the others", () => many.every(({ closed }) => closed));
    expect(new Set(endedBy)).toEqual(new Set(["max_age"]));
  });
});
