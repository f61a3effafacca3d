// The latency of pull queries by key, one at a time over a persistent HTTP/1.1 connection.
import assert from "node:assert/strict";
import { Agent, request } from "node:http";
import { createProducer } from "@moldau/client";
import { eventually } from "../../../support/cluster";
import type { ServerProcess } from "../../../verify/sql/deployment/server-process";
import { cpuSeconds } from "../figures/process";

const KEYS = 50_000;
const WARM_UP_REQUESTS = 3_000;
const REQUESTS = 5_000;
/** A prime, so that no key is requested twice. */
const KEY_STRIDE = 7_919;

/** Returns the rows of a table. `GET /info` does no work, so it shows the delays of the machine itself. */
export async function measurePullQueries(server: ServerProcess, bootstrap: string[]): Promise<string[][]> {
  await fillTable(server, bootstrap);
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const send = (path: string, body?: string): Promise<string> =>
    new Promise((resolve, reject) => {
      const options = { agent, method: body ? "POST" : "GET", headers: { "content-type": "application/json" } };
      const sent = request(server.url + path, options, (response) => {
        let text = "";
        response.setEncoding("utf8").on("data", (chunk: string) => (text += chunk));
        response.on("end", () => resolve(text)).on("error", reject);
      });
      sent.on("error", reject).end(body);
    });
  const pull = async (index: number): Promise<void> => {
    const key = (index * KEY_STRIDE) % KEYS;
    const text = await send("/query-stream", JSON.stringify({ sql: `SELECT * FROM totals WHERE bidder = 'b${key}';` }));
    assert.equal(text.slice(text.indexOf("\n")).trim(), `["b${key}",${key}]`);
  };
  try {
    return [
      ["Request", "p50, ms", "p99, ms", "p99.9, ms", "Server CPU, ms"],
      ["Pull query by key", ...(await latencies(server, pull))],
      ["`GET /info`", ...(await latencies(server, () => send("/info")))],
    ];
  } finally {
    agent.destroy();
  }
}

async function fillTable(server: ServerProcess, bootstrap: string[]): Promise<void> {
  await server.run(`
    CREATE STREAM payments (bidder STRING KEY, price BIGINT) WITH (KAFKA_TOPIC='payments', PARTITIONS=4, VALUE_FORMAT='JSON');
    CREATE TABLE totals AS SELECT bidder, SUM(price) AS total FROM payments GROUP BY bidder;`);
  const producer = createProducer({ bootstrap });
  try {
    const send = (price: number) => producer.send({ topic: "payments", key: `b${price}`, value: `{"price":${price}}` });
    await Promise.all(Array.from({ length: KEYS }, (_, key) => send(key)));
  } finally {
    await producer.close();
  }
  const isFull = async () => assert.deepEqual(await server.rows("SELECT COUNT(*) FROM totals;"), [`[${KEYS}]`]);
  await eventually(isFull, { intervalMs: 1_000 });
}

async function latencies(server: ServerProcess, send: (index: number) => Promise<unknown>): Promise<string[]> {
  const pid = server.program.child.pid!;
  for (let index = 0; index < WARM_UP_REQUESTS; index++) await send(index);
  const secondsBefore = cpuSeconds(pid);
  const timesMs = new Float64Array(REQUESTS);
  for (let index = 0; index < REQUESTS; index++) {
    const startMs = performance.now();
    await send(WARM_UP_REQUESTS + index);
    timesMs[index] = performance.now() - startMs;
  }
  const cpuMs = (1000 * (cpuSeconds(pid) - secondsBefore)) / REQUESTS;
  timesMs.sort();
  return [...[0.5, 0.99, 0.999].map((share) => timesMs[Math.floor(share * REQUESTS)]!), cpuMs].map((ms) =>
    ms.toFixed(2),
  );
}
