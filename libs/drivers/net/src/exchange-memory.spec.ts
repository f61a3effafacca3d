import { quietPeriod, until } from "@moldau/e2e-support";
import { Client, serve } from "./testing/serve";

describe("memory", () => {
  const large = (text: string) => Buffer.alloc(50_000, text);

  it("of a request is reused only when its handler has freed it", async () => {
    const frames: Uint8Array[] = [];
    const { port } = await serve({
      handle: (frame, _connection, memory) => {
        frames.push(frame);
        if (frames.length !== 2) memory.frameIsFree();
        return Promise.resolve([Buffer.from("ok")]);
      },
    });
    const client = new Client(port);
    for (let i = 0; i < 4; i++) {
      client.send(large(String(i)));
      await until("an answer", () => client.frames.length === i + 1);
    }
    const [first, kept, third, last] = frames.map(({ buffer }) => buffer);
    expect(kept).toBe(first);
    expect(third).not.toBe(kept);
    expect(last).toBe(third);
    expect(Buffer.from(frames[1]!).equals(large("1"))).toBe(true);
  });

  it("lent for an answer is given back when the answer is sent, or when its client disconnects", async () => {
    const given: string[] = [];
    let asked = 0;
    const { port } = await serve({
      handle: (frame, _connection, memory) => {
        const text = Buffer.from(frame).toString();
        asked++;
        const bytes = text === "small" ? Buffer.from("s") : Buffer.alloc(20_000_000, "x");
        memory.lend(() => {
          bytes.fill("?");
          given.push(text);
        });
        return Promise.resolve([bytes]);
      },
    });
    const client = new Client(port);
    client.send("small", "large");
    await until("the answers", () => client.frames.length === 2);
    expect(client.frames[0]!.toString()).toBe("s");
    expect(client.frames[1]!.equals(Buffer.alloc(20_000_000, "x"))).toBe(true);
    await until("the lent memory", () => given.length === 2);

    const deaf = new Client(port, false);
    deaf.send("unread");
    await until("the request of a client that does not read", () => asked === 3);
    await quietPeriod(50);
    expect(given).toEqual(["small", "large"]);
    deaf.socket.destroy();
    await until("the memory lent for a closed connection", () => given.length === 3);
  });

  it("lent for an answer of a closed connection is given back at once", async () => {
    const given: string[] = [];
    let taken = 0;
    let goOn = (): void => undefined;
    const late = new Promise<void>((resolve) => (goOn = resolve));
    const { port, closed } = await serve({
      pipeline: () => 0,
      handle: async (frame, _connection, memory) => {
        const text = Buffer.from(frame).toString();
        taken++;
        if (text === "asks twice") void late.then(() => memory.lend(() => given.push("behind the answer")));
        else memory.lend(() => given.push(text));
        // The second one's answer is there before the first one's, and waits for its turn.
        if (text === "first") await late;
        return [Buffer.from(text), Buffer.alloc(100_000)];
      },
    });
    const client = new Client(port);
    client.send("asks twice");
    await until("the answer", () => client.frames.length === 1);
    client.send("first", "second");
    await until("both requests", () => taken === 3);
    await quietPeriod(50);
    expect(given).toEqual([]);
    client.socket.destroy();
    await until("the end of the connection", () => closed.length === 1);
    expect(given).toEqual(["second"]);
    goOn();
    await until("the lent memory", () => given.length === 3);
    expect(given.sort()).toEqual(["behind the answer", "first", "second"]);
  });
});
