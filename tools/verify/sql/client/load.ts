import assert from "node:assert/strict";
import { createProducer } from "@moldau/client";
import { eventually } from "../../../support/cluster";
import { rowsOf, type Server } from "./server";

const FETCHED = "moldau_sql_fetched_records_total";
const KEY_COUNT = 10_000;
const WARM_UP_COUNT = 300;

/** Each query selects its own records from one topic. All together must fetch each record once. */
export async function checkSharedReads(
  server: Server,
  bootstrap: string[],
  { queryCount, recordCount }: { queryCount: number; recordCount: number },
): Promise<void> {
  await server.run(
    "CREATE STREAM events (k STRING KEY, n INT) WITH (kafka_topic='events', partitions=4, value_format='JSON');",
  );
  const limit = recordCount / queryCount;
  const results: Promise<unknown[]>[] = [];
  for (let index = 0; index < queryCount; index++) {
    const sql = `SELECT n FROM events WHERE n % ${queryCount} = ${index} EMIT CHANGES LIMIT ${limit};`;
    results.push(rowsOf(await server.open(sql)));
  }
  assert.equal(await server.metric("moldau_sql_push_queries"), queryCount);
  const before = await server.metric(FETCHED);
  const startMs = performance.now();
  await produce(bootstrap, "events", recordCount);
  (await Promise.all(results)).forEach((rows, index) => {
    const numbers = (rows.flat() as number[]).sort((a, b) => a - b);
    assert.deepEqual(
      numbers,
      Array.from({ length: limit }, (_, round) => round * queryCount + index),
    );
  });
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  const fetched = (await server.metric(FETCHED)) - before;
  assert.equal(fetched, recordCount);
  console.log(`ok ${queryCount} push queries over ${recordCount} records: ${fetched} records fetched, ${seconds} s`);
}

/** Checks each result, and prints the latency without asserting it. */
export async function measurePullQueries(server: Server, bootstrap: string[], count: number): Promise<void> {
  await server.run(`
    CREATE STREAM readings (k STRING KEY, n INT) WITH (kafka_topic='readings', partitions=4, value_format='JSON');
    CREATE TABLE declared (k STRING PRIMARY KEY, n INT) WITH (kafka_topic='readings', value_format='JSON');`);
  await produce(bootstrap, "readings", KEY_COUNT);
  await server.run("CREATE TABLE materialized AS SELECT k, SUM(n) AS n FROM readings GROUP BY k;");
  for (const table of ["materialized", "declared"]) {
    const rows = async (sql: string) => rowsOf(await server.open(sql));
    await eventually(async () => assert.deepEqual(await rows(`SELECT COUNT(*) FROM ${table};`), [[KEY_COUNT]]));
    const timesMs: number[] = [];
    for (let index = 0; index < WARM_UP_COUNT + count; index++) {
      const n = (index * 7919) % KEY_COUNT;
      const startMs = performance.now();
      const result = await rows(`SELECT n FROM ${table} WHERE k = 'key-${n}';`);
      if (index >= WARM_UP_COUNT) timesMs.push(performance.now() - startMs);
      assert.deepEqual(result, [[n]]);
    }
    timesMs.sort((a, b) => a - b);
    const at = (share: number) => `${timesMs[Math.floor(share * count)]!.toFixed(2)} ms`;
    console.log(`ok ${count} pull queries by key on a ${table} table: p50 ${at(0.5)}, p99 ${at(0.99)}`);
  }
}

async function produce(bootstrap: string[], topic: string, count: number): Promise<void> {
  const producer = createProducer({ bootstrap });
  try {
    await Promise.all(
      Array.from({ length: count }, (_, n) => producer.send({ topic, key: `key-${n}`, value: JSON.stringify({ n }) })),
    );
  } finally {
    await producer.close();
  }
}
