// Faults under load with MinIO as the bucket, then the loss of all disks and a restore.
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { type Admin, createAdmin, createProducer, createTransactionalProducer } from "@moldau/client";
import type { RestoreReport } from "@moldau/cluster-bucket";
import { examineHealth } from "@moldau/inspect";
import { topicKeyOf } from "@moldau/tiering";
import { eventually, type LocalCluster, until } from "../../../support/cluster";
import { Bucket, TIERED, withMinio } from "../../../support/minio/bucket";
import { isBrief } from "../../../support/suites";
import { EVENTS, GROUP, type ReadRecord, readTopic, STATE, Workload } from "./workload";

const SECONDS = Number(/--seconds=(\d+)/.exec(process.argv.join(" "))?.[1] ?? (isBrief ? 1 : 60));
const config = {
  "moldau.log.remote.upload.interval.ms": 1000,
  "moldau.remote.storage.sweep.interval.ms": 2000,
  "log.retention.check.interval.ms": 500,
  "log.cleaner.backoff.ms": 500,
  "offsets.topic.num.partitions": 2,
  "transaction.state.log.num.partitions": 2,
  "group.initial.rebalance.delay.ms": 0,
};
const split = ["--split", "--brokers", "3", "--advertise", "self"];

/** What clients could read from a cluster. */
interface Contents {
  readonly all: ReadRecord[][];
  readonly committed: ReadRecord[][];
  readonly state: ReadRecord[];
}

const say = (line: string): void => console.log(`${(performance.now() / 1000).toFixed(0).padStart(4)} s  ${line}`);
const count = (partitions: readonly unknown[][]): number => partitions.flat().length;

/** `moldau up` writes the ids of its processes there, and restarts each that dies. */
function kill({ data }: LocalCluster, name: string): void {
  process.kill(Number(readFileSync(join(data, "run", `${name}.pid`), "utf8")), "SIGKILL");
}

async function crash(cluster: LocalCluster): Promise<void> {
  // The supervisor is paused first, so that it restarts nothing.
  cluster.program.child.kill("SIGSTOP");
  for (const file of readdirSync(join(cluster.data, "run")))
    if (/^\w+-\d+\.pid$/.test(file)) kill(cluster, file.slice(0, -4));
  await cluster.stop("SIGKILL");
}

function untilHealthy(admin: Admin): Promise<void> {
  return eventually(async () => assert.deepEqual((await examineHealth(admin)).problems, []));
}

/** A paused store holds each upload in the middle, so the kill hits running uploads. */
async function killDuringUploads(cluster: LocalCluster, bucket: Bucket, name: string): Promise<void> {
  bucket.minio.pause();
  await delay(1200);
  kill(cluster, name);
  bucket.minio.resume();
}

async function stopStore(bucket: Bucket, admin: Admin, workload: Workload): Promise<void> {
  await bucket.minio.kill();
  const problem = await until(
    "health reports the store",
    async () => (await examineHealth(admin)).problems.find((line) => /bucket.*room for/.test(line)),
    { intervalMs: 250 },
  );
  const before = workload.acknowledged.length;
  await until("producers continue without the store", () => workload.acknowledged.length > before + 100);
  say(`store stopped, producers continue; health: ${problem}`);
  await bucket.minio.restart();
}

async function injectFaults(cluster: LocalCluster, bucket: Bucket, admin: Admin, workload: Workload): Promise<void> {
  const victims = ["broker-1", "broker-2", "controller-201", "broker-3"];
  const endMs = performance.now() + SECONDS * 1000;
  for (let round = 0; round === 0 || performance.now() < endMs; round++) {
    const victim = victims[round % victims.length]!;
    await delay(500 + Math.random() * 1000);
    if (round % 3 === 1) kill(cluster, victim);
    else await killDuringUploads(cluster, bucket, victim);
    say(`kill -9 ${victim}`);
    await delay(1000);
    await untilHealthy(admin);
    if (round % 4 === 0 && !isBrief) await stopStore(bucket, admin, workload);
  }
  await untilHealthy(admin);
}

async function contentsOf({ bootstrap }: LocalCluster): Promise<Contents> {
  return {
    all: await readTopic(bootstrap, EVENTS, "read_uncommitted"),
    committed: await readTopic(bootstrap, EVENTS, "read_committed"),
    state: (await readTopic(bootstrap, STATE, "read_committed"))[0]!,
  };
}

function checkAcknowledged({ acknowledged }: Workload, { all, committed }: Contents): void {
  const [offsets, visible] = [
    new Map(all.flat().map(({ key, offset }) => [key, offset])),
    new Set(committed.flat().map(({ key }) => key)),
  ];
  assert.equal(offsets.size, count(all), "a record is duplicated");
  for (const { key, offset, isCommitted } of acknowledged) {
    assert.equal(offsets.get(key), offset, `${key} is lost or has moved`);
    if (isCommitted !== undefined) assert.equal(visible.has(key), isCommitted, `${key} with read_committed`);
  }
}

async function checkDeletion(cluster: LocalCluster, bucket: Bucket, admin: Admin): Promise<void> {
  await admin.createTopic({
    name: "doomed",
    partitions: 3,
    replicationFactor: 3,
    configs: { ...TIERED, "segment.bytes": "65536" },
  });
  const topicKey = topicKeyOf((await eventually(() => admin.describeTopics(["doomed"])))[0]!.topicId);
  const objects = async () => [
    ...(await bucket.keys(`segments/${topicKey}`)),
    ...(await bucket.keys(`manifests/${topicKey}`)),
  ];
  await using producer = createProducer({ bootstrap: cluster.bootstrap });
  for (let index = 0; index < 30; index++)
    await producer.send({ topic: "doomed", partition: index % 3, value: "x".repeat(40_000) });
  await until("segments are uploaded", async () => (await objects()).length > 20);
  await admin.deleteTopic("doomed");
  await eventually(async () => assert.deepEqual(await objects(), []), { timeoutMs: 60_000 });
  say("a deleted topic has left no object");
}

async function reportOf(bucket: Bucket, which: "preview" | "report"): Promise<RestoreReport> {
  const program = bucket.moldau(["bucket", which, "--output", "json", ...bucket.options]);
  assert.equal(await program.ended, 0, program.output);
  return JSON.parse(program.output) as RestoreReport;
}

const endsIn = ({ partitions }: RestoreReport, name: string): number[] =>
  partitions.filter(({ topic }) => topic === name).map(({ endOffset }) => endOffset);

/** Leaves records, a transaction and group offsets that are not in the bucket. Returns the ends that the upload interval promises. */
async function writeBeyondBucket(cluster: LocalCluster, bucket: Bucket, admin: Admin): Promise<number[]> {
  const partitions = [0, 1, 2].map((partition) => ({ topic: EVENTS.topic, partition }));
  const ends = (await admin.offsetsFor(partitions.map((each) => ({ ...each, timestamp: "latest" as const })))).map(
    ({ offset }) => offset,
  );
  const producer = createTransactionalProducer({
    bootstrap: cluster.bootstrap,
    transactionalId: "shop",
    timeoutMs: 5000,
    // On a slow machine, the default would abort the transaction before the crash, and its records would be uploaded.
    transactionTimeoutMs: 600_000,
  });
  await producer.initTransactions();
  await producer.beginTransaction();
  await producer.send(partitions.map((each) => ({ ...each, key: `open-${each.partition}`, value: "never committed" })));
  await admin.commitOffsets(
    GROUP,
    partitions.map((each) => ({ ...each, offset: ends[each.partition]! + 1 })),
  );
  await eventually(async () => {
    const preview = await reportOf(bucket, "preview");
    assert.deepEqual([endsIn(preview, EVENTS.topic), preview.cutOffsets.length], [ends, 3]);
  });
  return ends;
}

/** Kills a restore as soon as it has fenced the former cluster. */
async function interruptRestore(bucket: Bucket, data: string): Promise<void> {
  const store = await bucket.open();
  const attempt = bucket.moldau([
    "up",
    "--restore",
    "--brokers",
    "3",
    "--data",
    data,
    "--port",
    "0",
    "--admin-port",
    "0",
    ...bucket.options,
  ]);
  const generation = async () =>
    (JSON.parse(String(await store.get("cluster/owner"))) as { generation: number }).generation;
  await until("the restore has begun", async () => attempt.exit !== undefined || (await generation()) > 0, {
    intervalMs: 5,
  });
  assert.equal(attempt.exit, undefined, attempt.output);
  await attempt.stop("SIGKILL");
  store.close();
}

async function checkRestored(
  cluster: LocalCluster,
  bucket: Bucket,
  former: Contents,
  ends: readonly number[],
): Promise<void> {
  const { bootstrap } = cluster;
  await using admin = createAdmin({ bootstrap, timeoutMs: 120_000 });
  assert.deepEqual(endsIn(await reportOf(bucket, "report"), EVENTS.topic), ends);
  const restored = await contentsOf(cluster);
  assert.deepEqual(restored.all, former.all);
  assert.deepEqual(restored.committed, former.committed);
  const latest = ({ state }: Contents) => new Map(state.map((record) => [record.key, record]));
  assert.deepEqual(latest(restored), latest(former));
  const committed = (await admin.committedOffsets(GROUP)).sort((a, b) => a.partition - b.partition);
  assert.deepEqual(
    committed.map(({ offset }) => offset),
    ends,
  );
  assert.deepEqual(
    (await admin.describeUserScramCredentials()).map(({ user }) => user),
    ["alice"],
  );
  await untilHealthy(admin);
  await using producer = createTransactionalProducer({ bootstrap, transactionalId: "shop" });
  const next = await producer.transaction(() =>
    producer.send(ends.map((_, partition) => ({ topic: EVENTS.topic, partition, value: "new" }))),
  );
  assert.deepEqual(
    next.map(({ offset }) => offset),
    ends,
  );
  say(
    `restored: ${count(restored.all)} records equal (${count(restored.committed)} with read_committed), ${latest(restored).size} compacted keys, group offsets cut to ${ends.join(", ")}`,
  );
}

withMinio(async (minio) => {
  const bucket = new Bucket(minio, "prod");
  const data = mkdtempSync(join(tmpdir(), "moldau-tiering-chaos-"));
  let cluster = await bucket.startCluster({ args: split, config, data });
  try {
    const admin = createAdmin({ bootstrap: cluster.bootstrap, timeoutMs: 60_000 });
    await admin.alterUserScramCredentials([{ user: "alice", mechanism: "SCRAM-SHA-512", password: "secret" }]);
    const workload = new Workload(cluster.bootstrap);
    await workload.start();
    await injectFaults(cluster, bucket, admin, workload);
    const localStarts = () =>
      admin.offsetsFor(
        [0, 1, 2].map((partition) => ({ topic: EVENTS.topic, partition, timestamp: "earliest-local" as const })),
      );
    // On a slow machine, the faults end before every partition has uploaded and deleted a segment.
    const hasRemoteRecords = async () => (await localStarts()).every(({ offset }) => offset > 0);
    await eventually(async () => assert(await hasRemoteRecords(), "no record is only in the bucket"), {
      timeoutMs: 60_000,
    });
    await workload.stop();
    const local = await localStarts();
    const former = await contentsOf(cluster);
    checkAcknowledged(workload, former);
    say(
      `all ${workload.acknowledged.length} acknowledged records are there; ${local.reduce((sum, { offset }) => sum + offset, 0)} offsets are only in the bucket`,
    );
    if (!isBrief) await checkDeletion(cluster, bucket, admin);
    const ends = await writeBeyondBucket(cluster, bucket, admin);
    await admin.close();
    await crash(cluster);
    rmSync(data, { recursive: true });
    say("all processes killed, all disks erased");
    await interruptRestore(bucket, data);
    say("the first restore was killed");
    cluster = await bucket.startCluster({
      args: ["--restore", ...(isBrief ? ["--brokers", "3"] : split)],
      config,
      data,
    });
    await checkRestored(cluster, bucket, former, ends);
  } catch (error) {
    console.error(`The logs are in ${data}.\n${cluster.program.output.slice(-3000)}`);
    throw error;
  } finally {
    minio.resume();
    await cluster.stop();
  }
  rmSync(data, { recursive: true });
});
