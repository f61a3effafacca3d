// A table goes from PostgreSQL through a topic into MySQL, S3 and OpenSearch while processes are killed. See README.md.
import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import { type Admin, createAdmin } from "@moldau/client";
import { until } from "../../../support/cluster";
import { checkEach, describeUnless } from "../../../support/suites";
import { accountsTable, assertSameRows, LAST_ID, liveChanges, sourceRows, updateWhere } from "./accounts";
import { connectorsOf, PARTITIONS, SINKS, SOURCE, TOPIC } from "./connectors";
import { partitions, readBucket, readMysql, readSearch, readTopic } from "./copies";
import { missingProgram, Servers, type Victim } from "./servers";

interface Plan {
  readonly rows: number;
  readonly duringSnapshot: readonly Victim[];
  readonly duringStream: readonly Victim[];
}

const BRIEF: Plan = { rows: 10_000, duringSnapshot: [], duringStream: ["worker", "broker", "postgres"] };
const FULL: Plan = {
  rows: 1_000_000,
  duringSnapshot: ["worker", "broker", "postgres", "mysql", "minio", "worker"],
  duringStream: ["worker", "broker", "postgres", "mysql"],
};
const patience = { timeoutMs: 1_200_000, intervalMs: 200 };

const report = (line: string): void => console.log(`${process.uptime().toFixed(0).padStart(5)} s ${line}`);

/** Includes the records of aborted transactions. */
async function recordsWritten(admin: Admin): Promise<number> {
  return [...(await admin.listOffsets(partitions, "latest")).values()].reduce((sum, offset) => sum + offset, 0);
}

async function isInSnapshot({ worker }: Servers): Promise<boolean> {
  const [stored] = await worker.api.offsets(SOURCE);
  return stored === undefined || Boolean(stored.offset?.snapshot);
}

async function killInTurn(servers: Servers, admin: Admin, { rows, duringSnapshot, duringStream }: Plan): Promise<void> {
  const crashAfter = async (records: number, victim: Victim, start?: () => Promise<unknown>): Promise<number> => {
    const before = await recordsWritten(admin);
    await start?.();
    const hasAdvanced = (): Promise<number | false> =>
      recordsWritten(admin).then((written) => written >= before + records && written);
    const written = await until(`the source has written ${records} more records`, hasAdvanced, patience);
    await servers.crash(victim);
    return written;
  };
  for (const victim of duringSnapshot) {
    const written = await crashAfter(rows / 12, victim);
    assert.ok(written < rows, "The snapshot was too fast to be interrupted.");
    report(`killed ${victim} in the snapshot, after ${written} records`);
  }
  await until("the snapshot ends", async () => !(await isInSnapshot(servers)), { ...patience, intervalMs: 1_000 });
  for (const [i, victim] of duringStream.entries()) {
    const largeTransaction = () => servers.postgres.query(updateWhere(`id > 3 AND id % 40 = ${i}`));
    report(`killed ${victim} in the stream, after ${await crashAfter(rows / 400, victim, largeTransaction)} records`);
  }
}

/** Changes the table five times a second until `work` ends. */
async function withLiveChanges({ postgres }: Servers, rows: number, work: () => Promise<void>): Promise<void> {
  let isWriting = true;
  const writer = (async () => {
    for (let round = 0; isWriting; round++, await delay(200)) {
      // A transaction fails while the database is down. The counts of events show that the others succeeded.
      await postgres.query(`LOCK accounts IN EXCLUSIVE MODE; ${liveChanges(round, rows)}`).catch(() => undefined);
    }
  })();
  try {
    await work();
  } finally {
    isWriting = false;
    await writer;
  }
}

async function untilCommitted(admin: Admin, sink: string, ends: readonly number[]): Promise<void> {
  const hasCaughtUp = async (): Promise<boolean> => {
    const committed = await admin.committedOffsets(`connect-${sink}`);
    return ends.every((end, i) => committed.some(({ partition, offset }) => partition === i && offset >= end));
  };
  await until(`the sink ${sink} has committed every record`, hasCaughtUp, { ...patience, intervalMs: 1_000 });
  report(`${sink} has caught up`);
}

async function run(servers: Servers, admin: Admin, plan: Plan) {
  await servers.postgres.query(accountsTable(plan.rows));
  await admin.createTopic({ name: TOPIC, partitions: PARTITIONS });
  report(`the table has ${plan.rows} rows`);
  await withLiveChanges(servers, plan.rows, async () => {
    for (const [name, config] of Object.entries(connectorsOf(servers))) await servers.worker.api.put(name, config);
    await killInTurn(servers, admin, plan);
  });
  await servers.postgres.query(`INSERT INTO accounts (id) VALUES (${LAST_ID})`);
  const { log, ends } = await readTopic(servers, patience.timeoutMs);
  report(`the topic has the events ${JSON.stringify(log.counts)}`);
  const source = await sourceRows(servers.postgres);
  await Promise.all(SINKS.map((sink) => untilCommitted(admin, sink, ends)));
  return { source, log };
}

const options = { brief: { type: "boolean" }, only: { type: "string" }, rows: { type: "string" } } as const;
const { values } = parseArgs({ options });
const plan = values.brief ? BRIEF : FULL;
const rows = Number(values.rows ?? plan.rows);
assert.ok(Number.isInteger(rows) && rows >= BRIEF.rows, `--rows takes a whole number of at least ${BRIEF.rows}.`);
const missing = missingProgram();

describeUnless(missing && `${missing} is not on PATH`)("after the kills", () => {
  let servers: Servers;
  let outcome: Awaited<ReturnType<typeof run>>;
  beforeAll(async () => {
    servers = new Servers();
    await servers.start();
    await using admin = createAdmin({ bootstrap: servers.cluster.bootstrap });
    outcome = await run(servers, admin, { ...plan, rows });
  }, 6 * patience.timeoutMs);
  afterAll(() => servers.stop());

  checkEach<typeof outcome>(
    {
      "the topic has each event once, and they add up to the table": ({ source, log }) => {
        assert.ok(Math.min(...Object.values(log.counts)) > 0, "Each kind of event must occur.");
        return Promise.resolve(assertSameRows({ source, copy: log.rows }));
      },
      "MySQL equals the table": async ({ source }) => assertSameRows({ source, copy: await readMysql(servers) }),
      "OpenSearch equals the table": async ({ source }) => assertSameRows({ source, copy: await readSearch(servers) }),
      "S3 has each event once, and they add up to the table": async ({ source, log }) => {
        const { counts, rows } = await readBucket(servers);
        assert.deepEqual(counts, log.counts);
        return assertSameRows({ source, copy: rows });
      },
      "all tasks run, although none was restarted through the API": async () => {
        for (const name of [SOURCE, ...SINKS]) await servers.worker.api.untilRunning(name);
      },
    },
    () => outcome,
  );
});
