import { until } from "@moldau/e2e-support";
import { defaultLimits } from "./limits";
import { identity, tlsPort } from "./testing/certificates";
import { Client, serve } from "./testing/serve";
import { limitUnauthenticated, type Unauthenticated } from "./unauthenticated";

const NOW_MS = 100_000;

/** The indexes of the connections that are closed. By default, all are slow, and an earlier one is older. */
function evicted(given: Partial<Unauthenticated>[], limits: Partial<typeof defaultLimits> = {}): number[] {
  const indexes: number[] = [];
  const connections = given.map((each, i) => ({
    remoteAddress: "a",
    openedAtMs: i,
    heldBytes: 0,
    evict: () => void indexes.push(i),
    ...each,
  }));
  limitUnauthenticated(connections, { ...defaultLimits, ...limits }, NOW_MS);
  return indexes.sort((a, b) => a - b);
}
const many = (count: number, each: Partial<Unauthenticated> = {}) => Array.from({ length: count }, () => each);

it("closes the oldest slow connections of the address that has the most", () => {
  expect(evicted(many(1_000))).toEqual([]);
  expect(evicted([{ remoteAddress: "b" }, ...many(1_001)])).toEqual([1, 2]);
});

it("allows more connections that have just arrived", () => {
  const arrived = { openedAtMs: NOW_MS };
  expect(evicted(many(10_000, arrived))).toEqual([]);
  expect(evicted(many(10_003, arrived))).toHaveLength(3);
});

it("closes the connections that hold the most memory", () => {
  const held = [10, 500, 20, 900, 400].map((heldBytes) => ({ heldBytes }));
  expect(evicted(held, { maxQueuedBytes: 5_000 })).toEqual([1, 3]);
});

describe("a server", () => {
  async function start(limits: Partial<typeof defaultLimits>) {
    const clock = { nowMs: 0, reads: 0 };
    const served = await serve(
      {
        limits,
        sweepMs: 10,
        monotonicMs: () => (clock.reads++, clock.nowMs),
        handle(frame, connection) {
          if (Buffer.from(frame).toString() === "password") connection.loggedIn();
          return Promise.resolve([frame]);
        },
      },
      { tls: tlsPort(identity("localhost")), maxLoginBytes: 1000 },
    );
    const connect = async (text: string) => {
      const client = new Client(served.port, true, { rejectUnauthorized: false });
      client.send(text);
      await until("the response", () => client.frames.length > 0);
      return client;
    };
    return { ...served, clock, connect };
  }

  it("has no deadline for a client that makes progress", async () => {
    const { clock, connect, server } = await start({});
    const client = await connect("versions");
    for (const [i, text] of ["mechanism", "user", "password"].entries()) {
      clock.nowMs += 300_000;
      const { reads } = clock;
      await until("some sweeps", () => clock.reads > reads + 3);
      client.send(text);
      await until("the response, or the end", () => client.frames.length > i + 1 || client.closed);
    }
    expect([client.texts.at(-1), server.connections.size]).toEqual(["password", 1]);
  });

  it("leaves most of max.connections to authenticated clients", async () => {
    const { clock, connect, port, endedBy, refused } = await start({ maxConnections: 10 });
    const withoutHandshake = new Client(port, true, undefined);
    const [authenticated, older] = [await connect("password"), await connect("versions")];
    clock.nowMs = 1;
    const newer = await connect("versions");
    clock.nowMs = 20_000;
    await until("the older ones to be closed", () => withoutHandshake.closed && older.closed);
    expect([endedBy, refused]).toEqual([["unauthenticated"], [expect.stringContaining("have not authenticated")]]);
    expect([authenticated.closed, newer.closed]).toEqual([false, false]);
  });
});
