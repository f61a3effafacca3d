// `moldau query` as a process: its memory over many records, and its results on Apache Kafka.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs, promisify } from "node:util";
import { createAdmin, createProducer, createTransactionalProducer } from "@moldau/client";
import { PeakMemory } from "../../../measure/bench/figures/memory";
import { prepareReference } from "../../../support/apache-kafka/reference.mjs";
import { launcher } from "../../../support/cluster";
import { describeUnless, isBrief } from "../../../support/suites";
import { type ClusterKind, startCluster } from "../deployment/clusters";

const MEMORY_MB_MAX = 950;
const USERS = 100_000;
const BATCH = 10_000;

interface Subject {
  readonly bootstrap: string[];
  readonly folder: string;
}

async function query({ bootstrap, folder }: Subject, ...args: string[]) {
  const output = args.includes("--into") ? [] : ["--output", "json"];
  const running = promisify(execFile)(
    process.execPath,
    [launcher, "query", "--bootstrap", bootstrap.join(), ...output, ...args],
    { cwd: folder },
  );
  const peak = new PeakMemory(running.child.pid!);
  const { stdout } = await running;
  const rows = stdout
    .split("\n")
    .slice(0, -1)
    .map((line) => Object.values(JSON.parse(line) as object) as unknown[]);
  return { rows, peakMb: peak.mb };
}

async function onCluster(kind: ClusterKind, topics: readonly string[], check: (subject: Subject) => Promise<void>) {
  const folder = mkdtempSync(join(tmpdir(), "moldau-sql-query-"));
  const cluster = await startCluster(kind, folder);
  const admin = createAdmin({ bootstrap: cluster.bootstrap });
  try {
    for (const name of topics) await admin.createTopic({ name, partitions: 4, replicationFactor: 1 });
    await check({ bootstrap: cluster.bootstrap, folder });
  } finally {
    await admin.close();
    await cluster.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Only the last record has the field `coupon`. */
async function produceOrders({ bootstrap }: Subject, count: number): Promise<void> {
  const producer = createProducer({ bootstrap });
  const order = (id: number) => ({
    topic: "orders",
    key: `user-${id % USERS}`,
    value: JSON.stringify({
      id,
      item: `item-${id % 97}`,
      price: (id % 10_000) / 100,
      address: { city: `city-${id % 1000}`, street: `${id % 4999} Long Street` },
      coupon: id === count - 1 ? 5 : undefined,
    }),
  });
  try {
    for (let first = 0; first < count; first += BATCH) {
      await producer.sendAll(
        Array.from({ length: Math.min(BATCH, count - first) }, (_, index) => order(first + index)),
      );
    }
  } finally {
    await producer.close();
  }
}

async function checkMemory(subject: Subject): Promise<void> {
  const options = { records: { type: "string", default: isBrief ? "200000" : "10000000" } } as const;
  const count = Number(parseArgs({ options, strict: false }).values.records);
  assert.ok(count >= USERS, `--records must be at least ${USERS}`);
  await produceOrders(subject, count);
  // The window and the sort each need more than DuckDB's memory.
  const sql = "SELECT *, id - lag(id) OVER (PARTITION BY _key ORDER BY id) AS step FROM orders ORDER BY price, id";
  const { peakMb } = await query(subject, sql, "--into", "orders.parquet");
  console.log(`a sorted window function over ${count} records: peak ${peakMb.toFixed()} MB`);
  const totals = `count(*), sum(id), count(DISTINCT _key), count_if(step = ${USERS}), max(coupon), max(address.city)`;
  const { rows } = await query(subject, `SELECT ${totals} FROM 'orders.parquet'`);
  assert.deepEqual(rows, [[count, (count * (count - 1)) / 2, USERS, count - USERS, 5, "city-999"]]);
  assert.ok(peakMb < MEMORY_MB_MAX, `the command has used more than ${MEMORY_MB_MAX} MB`);
}

async function checkResults(subject: Subject): Promise<void> {
  const producer = createTransactionalProducer({ bootstrap: subject.bootstrap, transactionalId: "query" });
  const nowMs = Date.now();
  const user = (key: string, city?: string) => ({ topic: "users", key, value: city ? JSON.stringify({ city }) : null });
  const view = (person: string, ms: number | string, timestampMs = nowMs) => ({
    ...{ topic: "shop.page-views", timestampMs },
    value: JSON.stringify({ person, ms }),
  });
  try {
    await producer.transaction(async () => {
      await producer.sendAll([user("a", "Brno"), user("a", "Praha"), user("b", "Linz"), user("c", "Wien"), user("c")]);
      await producer.sendAll([
        view("a", 1, nowMs - 7_200_000),
        view("a", 2),
        view("a", 4),
        view("b", 8),
        view("c", 16),
      ]);
    });
    await producer.beginTransaction();
    await producer.sendAll([user("a", "aborted"), view("a", "aborted")]);
    await producer.abortTransaction();
  } finally {
    await producer.close();
  }
  const sql =
    "SELECT city, sum(ms) FROM shop.page-views v LEFT JOIN users u ON u._key = v.person GROUP BY ALL ORDER BY 2";
  const { rows } = await query(subject, sql, "--latest", "users", "--since", "1h");
  assert.deepEqual(rows, [
    ["Praha", 6],
    ["Linz", 8],
    [null, 16],
  ]);
}

describeUnless(process.platform !== "linux" && "the limit is for Linux")("moldau query over many records", () => {
  test("stays within the memory limit, and has exact results", () => onCluster("one-process", ["orders"], checkMemory));
});

describeUnless(prepareReference())("moldau query on Apache Kafka", () => {
  test("joins the committed records of a time range with the latest values of a topic", () =>
    onCluster("apache-kafka", ["users", "shop.page-views"], checkResults));
});
