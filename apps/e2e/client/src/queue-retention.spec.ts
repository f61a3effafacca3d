import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import {
  type Admin,
  createAdmin,
  createProducer,
  createWorker,
  type Producer,
  RetryLaterError,
  text,
} from "@moldau/client";
import { isApacheKafka, openIncidents, remedied, until } from "@moldau/e2e-support";
import { readQueue } from "@moldau/inspect";
import { startCluster, type TestCluster } from "@moldau/testkit";

// The jobs have old timestamps, so they have expired when they are written.

const HOUR_MS = 3_600_000;
const check = isApacheKafka ? it.skip : it.concurrent;

const bucket = mkdtempSync(join(tmpdir(), "moldau-queue-bucket-"));
let cluster: TestCluster;
let admin: Admin;
let producer: Producer;
beforeAll(async () => {
  const tiering = {
    "remote.log.storage.system.enable": "true",
    "remote.log.manager.task.interval.ms": "100",
    "moldau.remote.storage.url": pathToFileURL(bucket).href,
  };
  cluster = await startCluster({
    brokers: 2,
    config: { "log.retention.check.interval.ms": "100", ...(!isApacheKafka && tiering) },
  });
  admin = createAdmin({ bootstrap: cluster.bootstrap });
  producer = createProducer({ bootstrap: cluster.bootstrap });
});
afterAll(async () => {
  await Promise.all([admin.close(), producer.close()]);
  await cluster.stop();
  rmSync(bucket, { recursive: true, force: true });
});

/** Without deduplication, records keep the timestamps that make them expire. */
const createQueue = (name: string, orderByKey = false) =>
  admin.createQueue({
    name,
    partitions: 1,
    replicationFactor: 2,
    retentionMs: HOUR_MS,
    orderByKey,
    deduplicationMs: 0,
  });
const expired = (topic: string, value: string) => ({ topic, key: value, value, timestampMs: Date.now() - 2 * HOUR_MS });
const offsetOf = async (topic: string, which: "earliest" | "latest") =>
  (await admin.listOffsets([{ topic, partition: 0 }], which)).get(`${topic}-0`);
const sizesOf = async (name: string) =>
  (await admin.describeLogDirs())
    .flatMap(({ dirs }) => dirs)
    .flatMap(({ replicas }) => replicas.flatMap(({ topic, bytes }) => (topic === name ? bytes : [])));
const incidentsOf = async (name: string) =>
  (await admin.describeWorkloads())!.workloads.find((each) => each.name === name)?.incidents.map(({ key }) => key);

/** Runs a worker until it has finished this many jobs, and returns their values. */
async function work(topic: string, count: number, handle = (): void => {}): Promise<(string | null)[]> {
  const values: (string | null)[] = [];
  const worker = createWorker({
    bootstrap: cluster.bootstrap,
    groupId: topic,
    topics: [topic],
    value: text,
    offsetReset: "earliest",
  });
  const run = worker.run(({ value }) => {
    handle();
    values.push(value);
  });
  await until(() => values.length >= count);
  await Promise.all([worker.close(), run]);
  return values;
}

check.each([false, true])(
  "waiting jobs become dead letters, and a delayed one runs (order by key: %s)",
  async (isOrdered) => {
    const name = `reminders-${isOrdered}`;
    await createQueue(name, isOrdered);
    const values = Array.from({ length: 2500 }, (_, index) => `job ${index}`);
    await producer.send([
      { ...expired(name, "reminder"), delayMs: 2 * HOUR_MS + 2000 },
      ...values.map((value) => expired(name, value)),
    ]);
    expect((await work(`dlq.${name}`, values.length)).sort()).toEqual(values.sort());

    let runs = 0;
    const postponeOnce = (): void => {
      if (runs++ === 0) throw new RetryLaterError(1200);
    };
    expect(await work(name, 1, postponeOnce)).toEqual(["reminder"]);
    await until(async () => (await offsetOf(name, "earliest")) === 2501);
    expect([await offsetOf(`dlq.${name}`, "latest"), await incidentsOf(name)]).toEqual([2500, []]);
  },
);

check("the follower keeps a delayed job too", async () => {
  await createQueue("moved");
  await producer.send({ ...expired("moved", "reminder"), delayMs: 2 * HOUR_MS });
  await admin.createTopic({ name: "plain", partitions: 2, configs: { "retention.ms": `${HOUR_MS}` } });
  await producer.send([0, 1].map((partition) => ({ partition, ...expired("plain", "record") })));
  await until(async () => (await sizesOf("plain")).every((size) => size === 0));
  expect((await sizesOf("moved")).map((size) => size > 0)).toEqual([true, true]);
  expect(await work("moved", 1)).toContain("reminder");
  await until(async () => (await sizesOf("moved")).every((size) => size === 0));
});

check("jobs that are only in the bucket become dead letters, and a delayed one runs under a new leader", async () => {
  const topic = { type: "topic", name: "tiered" } as const;
  await createQueue("tiered");
  await admin.alterConfigs(topic, { "remote.storage.enable": "true", "retention.ms": "-1", "local.retention.ms": "1" });
  await producer.send([
    expired("tiered", "first"),
    { ...expired("tiered", "reminder"), delayMs: 2 * HOUR_MS },
    expired("tiered", "last"),
  ]);
  await until("the disks have no jobs", async () => (await sizesOf("tiered")).every((size) => size === 0));
  await admin.alterConfigs(topic, { "retention.ms": `${HOUR_MS}` });
  expect((await work("dlq.tiered", 2)).sort()).toEqual(["first", "last"]);
  await until("retention has reached the delayed job", async () => (await offsetOf("tiered", "earliest")) === 1);
  await cluster.moveLeader("tiered");
  expect(await work("tiered", 1)).toEqual(["reminder"]);
  await until("the finished jobs are deleted", async () => (await offsetOf("tiered", "earliest")) === 3);
  expect([await offsetOf("dlq.tiered", "latest"), await incidentsOf("tiered")]).toEqual([2, []]);
});

check("a deleted queue holds no records", async () => {
  await createQueue("ended");
  await admin.deleteGroup("ended");
  await producer.send(expired("ended", "record"));
  await until(async () => (await offsetOf("ended", "earliest")) === 1);
});

check("deleting a topic is an incident if it has unfinished jobs", async () => {
  for (const name of ["empty", "full"]) {
    await createQueue(name);
    if (name === "full") await producer.send({ topic: name, value: "job" });
    await readQueue(admin, name, Date.now());
    await admin.deleteTopic(name);
  }
  await until(async () => (await incidentsOf("full"))?.includes("lost-jobs:full"));
  expect(await incidentsOf("empty")).toBeUndefined();
  await remedied("lost-jobs", openIncidents(admin, "full"), () =>
    admin.changeWorkload({ action: "acknowledge", workload: { kind: "queue", name: "full" } }),
  );
});
