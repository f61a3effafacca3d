// 200 persistent queries in one server: their results, the server's memory, and what it reads from the cluster.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { createAdmin, createProducer } from "@moldau/client";
import { anonymousMb, PeakMemory } from "../../../measure/bench/figures/memory";
import { cpuSeconds } from "../../../measure/bench/figures/process";
import { eventually, startLocalCluster, until } from "../../../support/cluster";
import { describeUnless } from "../../../support/suites";
import { readCommitted } from "../deployment/read-committed";
import { ServerProcess } from "../deployment/server-process";

const MEMORY_MB_MAX = 450;
const USERS = 1_000;
const PARTITIONS = 4;

/** Of every four queries, two filter, one aggregates by the key, and one aggregates in windows after a repartition. */
function statementOf(i: number): string {
  if (i % 2 === 0)
    return `CREATE STREAM q${i} AS SELECT person, UCASE(page) AS page, ms * 2 AS ms FROM views WHERE ms % 50 = ${i % 50};`;
  if (i % 4 === 1)
    return `CREATE TABLE q${i} AS SELECT person, COUNT(*) AS n, MAX(ms + ${i}) AS ms FROM views GROUP BY person;`;
  return `CREATE TABLE q${i} AS SELECT page, COUNT(*) AS n FROM views WINDOW TUMBLING (SIZE 1 HOUR) WHERE ms % 10 = ${i % 10} GROUP BY page;`;
}

async function produce(bootstrap: string[], count: number): Promise<void> {
  const producer = createProducer({ bootstrap });
  const view = (i: number) => ({
    topic: "views",
    key: `user-${i % USERS}`,
    value: JSON.stringify({
      page: `/products/${i % 97}`,
      ms: i,
      referrer: "https://example.com/search?q=stream+processing",
    }),
  });
  await producer.sendAll(Array.from({ length: count }, (_, i) => view(i))).finally(() => producer.close());
}

async function checkResult(
  i: number,
  count: number,
  server: ServerProcess,
  read: (topic: string) => Promise<unknown[]>,
) {
  if (i % 2 === 0) return assert.equal((await read(`Q${i}`)).length, count / 50, `q${i}`);
  const total = (await server.rows(`SELECT n FROM q${i};`)).reduce((sum, row) => sum + Number(row.slice(1, -1)), 0);
  assert.equal(total, i % 4 === 1 ? count : count / 10, `q${i}`);
}

/** The bytes that consumers have read from the source topic, relative to its size. */
async function countReads(adminUrl: string): Promise<number> {
  const metrics = await (await fetch(`${adminUrl}/metrics`)).text();
  const bytes = (direction: string): number =>
    Number(
      new RegExp(`^kafka_server_brokertopicmetrics_bytes${direction}_total.*"views".* (\\S+)$`, "m").exec(metrics)![1],
    );
  return bytes("out") / bytes("in");
}

async function checkScale(): Promise<void> {
  const options = { brief: { type: "boolean" }, records: { type: "string", default: "5000" } } as const;
  const { brief, records } = parseArgs({ options }).values;
  const [queryCount, count] = brief ? [40, 1_000] : [200, Number(records)];
  assert.ok(count > 0 && count % 50 === 0, "--records must be a multiple of 50");
  const folder = mkdtempSync(join(tmpdir(), "moldau-sql-scale-"));
  const cluster = await startLocalCluster({ args: ["--no-sql", "--no-rest", "--no-registry"] });
  const { bootstrap } = cluster;
  const admin = createAdmin({ bootstrap });
  let server: ServerProcess | undefined;
  try {
    const running = (server = await ServerProcess.start(bootstrap, folder));
    const pid = running.program.child.pid!;
    const peak = new PeakMemory(pid);
    const report = (phase: string): void =>
      console.log(
        `${phase}: ${anonymousMb(pid).toFixed()} MB, peak ${peak.mb.toFixed()} MB, ${cpuSeconds(pid)} s of CPU, at ${process.uptime().toFixed(1)} s`,
      );
    await running.run(`CREATE STREAM views (person STRING KEY, page STRING, ms INT, referrer STRING)
      WITH (kafka_topic='views', partitions=${PARTITIONS}, value_format='JSON');`);
    report("no query");
    const indexes = Array.from({ length: queryCount }, (_, i) => i);
    await running.run(indexes.map(statementOf).join("\n"));
    await eventually(() => checkResult(queryCount - 1, 0, running, () => Promise.resolve([])));
    report(`${queryCount} idle queries`);

    await produce(bootstrap, count);
    // A windowed query also processes the tenth of the records that it repartitions.
    const expected = queryCount * count + (queryCount / 4) * (count / 10);
    const hasProcessed = async () => (await running.metric("moldau_sql_query_records_total")) >= expected;
    await until("all records are processed", hasProcessed, { intervalMs: 1_000 });
    report(`${count} records in each query`);
    const reads = await countReads(cluster.adminUrl);
    for (const i of indexes)
      await eventually(() => checkResult(i, count, running, (topic) => readCommitted(admin, topic)));
    report("all results are exact");
    console.log(`the source topic was read ${reads.toFixed(1)} times`);
    assert.ok(peak.mb <= MEMORY_MB_MAX, `the server has used more than ${MEMORY_MB_MAX} MB`);
    assert.ok(reads <= queryCount / 10, "the queries do not share their reads");
  } finally {
    console.log(server?.program.output);
    await Promise.all([admin.close(), server?.program.stop()]);
    await cluster.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

describeUnless(process.platform !== "linux" && "memory is read from /proc")("many persistent queries", () => {
  test("share their reads, stay within the memory limit, and have exact results", checkScale);
});
