// A mock cluster shows the faults that a real one does not show on demand. tools/verify/connect/search uses OpenSearch.
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { SeededRandom } from "@moldau/base";
import { errorKindOf, requireConfig, type SinkRecord, testSink, type Value } from "@moldau/connect";
import { searchSink } from "./index";

interface Action {
  readonly id: string;
  readonly doc: Record<string, unknown>;
}
type ItemError = { status: number; error: { type: string } };

const failed = (status: number, type: string): ItemError => ({ status, error: { type } });
const cleanups: (() => unknown)[] = [];
afterEach(() => Promise.all(cleanups.splice(0).map((cleanUp) => cleanUp())));

/** A handler returns a status for the whole request, or the error of each action. */
async function startCluster(handle: (actions: Action[]) => number | (ItemError | undefined)[]) {
  const requests: Action[][] = [];
  const server: Server = createServer((request, response) => {
    void text(request).then((body) => {
      if (!request.url!.startsWith("/_bulk")) return response.end('{"version":{"number":"3.0.0"}}');
      const lines = body
        .trim()
        .split("\n")
        .map((line) => JSON.parse(line));
      const actions = lines.flatMap((line, index) =>
        index % 2 ? [] : { id: line.update._id, doc: lines[index + 1].doc },
      );
      requests.push(actions);
      const result = handle(actions);
      if (typeof result === "number") return response.writeHead(result, { "retry-after": "3" }).end();
      return response.end(JSON.stringify({ items: result.map((error) => ({ update: error ?? { status: 200 } })) }));
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const stop = () => server.close().closeAllConnections();
  cleanups.push(stop);
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requests, stop };
}

/** Unlike `testSink`, it passes the same records again, as the worker does. */
async function startTask(url: string, more: Record<string, string> = {}) {
  const properties = { "connection.url": url, "write.method": "upsert", ...more };
  const [rejected, warnings]: [number[], string[]] = [[], []];
  const task = await searchSink.start({
    ...{ connectorName: "c", taskId: 0, taskCount: 1, properties, config: requireConfig(searchSink, properties) },
    signal: new AbortController().signal,
    log: { debug() {}, info() {}, warn: (message) => warnings.push(message) },
    access: { path: (path) => Promise.resolve(path), address() {} },
    reject: ({ offset }) => rejected.push(offset),
  });
  cleanups.push(() => task.close!());
  return { put: async (records: SinkRecord[]) => task.put(records), rejected, warnings };
}

function recordsOf(entries: [key: string, value: Value][]): SinkRecord[] {
  return entries.map(([key, value], offset) => ({ topic: "t", originalTopic: "t", partition: 0, offset, key, value }));
}

const numbered = (count: number) => recordsOf(Array.from({ length: count }, (_, n) => [`k${n}`, { n }]));

it("keeps the changes of each document in order while the cluster rejects some of them", async () => {
  const random = new SeededRandom(1);
  const documents = new Map<string, unknown>();
  const { url } = await startCluster((actions) =>
    actions.map(({ id, doc }) => {
      if (doc.isBad) return failed(400, "mapper_parsing_exception");
      if (random.chance(0.05))
        return random.pick([failed(429, "rejected"), failed(409, "version_conflict_engine_exception")]);
      return void documents.set(id, doc.n);
    }),
  );
  const { put, rejected } = await startTask(url, { "batch.size": "40" });
  const records = recordsOf(Array.from({ length: 200 }, (_, n) => [`k${n % 23}`, { n, isBad: n === 50 }]));
  let retries = 0;
  while (await put(records).catch((error: unknown) => errorKindOf(error) === "retriable" || Promise.reject(error)))
    retries++;
  expect(retries).toBeGreaterThan(0);
  expect(documents).toEqual(new Map(records.slice(-23).map(({ key, offset }) => [key, offset])));
  expect(rejected).toEqual([50]);
});

it("sends smaller requests while the cluster is overloaded, and passes on its pause", async () => {
  const { url, requests } = await startCluster((actions) => (actions.length > 10 ? 429 : actions.map(() => undefined)));
  const { put, rejected } = await startTask(url, { "batch.size": "40", "max.in.flight.requests": "1" });
  const records = numbered(40);
  await expect(put(records)).rejects.toMatchObject({ name: "RetriableError", retryAfterMs: 3000 });
  await expect(put(records)).rejects.toThrow(/status 429/);
  await put(records);
  expect([requests.map(({ length }) => length), rejected]).toEqual([[40, 20, 10, 10, 10, 10], []]);
});

it("splits a request that is too large until the large document is alone", async () => {
  const { url } = await startCluster((actions) =>
    actions.some(({ id }) => id === "k5") ? 413 : actions.map(() => undefined),
  );
  const { put, rejected } = await startTask(url);
  await put(numbered(8));
  expect(rejected).toEqual([5]);
});

it("does not blame records for missing privileges", async () => {
  const { url } = await startCluster((actions) => actions.map(() => failed(403, "security_exception")));
  const { put, rejected } = await startTask(url);
  await expect(put(numbered(2))).rejects.toMatchObject({
    name: "ConfigError",
    message: expect.stringContaining("privileges"),
  });
  expect(rejected).toEqual([]);
});

it.each([
  ["none", [], 2],
  ["all", [0, 1], 0],
])(
  "with errors.tolerance=%s, skips bad records only if they cannot be dead letters",
  async (tolerance, dead, warned) => {
    const { url } = await startCluster((actions) => actions.map(() => failed(400, "mapper_parsing_exception")));
    const lenient = { "behavior.on.malformed.documents": "warn", "drop.invalid.message": "true" };
    const { put, rejected, warnings } = await startTask(url, { ...lenient, "errors.tolerance": tolerance });
    await put(
      recordsOf([
        ["a", {}],
        ["b", "not an object"],
      ]),
    );
    expect([rejected, warnings.length]).toEqual([dead, warned]);
  },
);

it("uses the nodes that respond", async () => {
  const accept = (actions: Action[]) => actions.map(() => undefined);
  const [down, up] = [await startCluster(accept), await startCluster(accept)];
  down.stop();
  const { put } = await startTask(`${down.url},${up.url}`);
  for (let count = 0; count < 3; count++) await put(numbered(1));
  expect(up.requests).toHaveLength(3);
});

it("validation sends the credentials, and names the keys if they are rejected", async () => {
  let authorization: string | undefined;
  const server = createServer((request, response) => {
    ({ authorization } = request.headers);
    response.writeHead(401).end("Unauthorized");
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  cleanups.push(() => server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const config = { "connection.url": url, "connection.username": "u", "connection.password": "p" };
  await expect(testSink(searchSink, { config })).rejects.toThrow(/status 401. Check connection.username/);
  expect(authorization).toBe("Basic dTpw");
});
