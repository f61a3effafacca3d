import { existsSync, mkdtempSync, readdirSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import {
  type Acl,
  type Admin,
  createAdmin,
  createConsumer,
  createProducer,
  createTransactionalProducer,
} from "@moldau/client";
import { previewOf } from "@moldau/cluster-bucket";
import { loadConfig } from "@moldau/config";
import { until } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";

const root = mkdtempSync(join(tmpdir(), "moldau-bucket-"));
const bucket = join(root, "bucket");
const config = {
  "remote.log.storage.system.enable": "true",
  "moldau.remote.storage.url": pathToFileURL(bucket).href,
  "moldau.remote.storage.encryption.key": "a key for this test only",
  "moldau.log.remote.upload.interval.ms": "50",
  "remote.log.manager.task.interval.ms": "50",
  "moldau.remote.storage.deleted.topic.retention.ms": "3600000",
  "offsets.topic.num.partitions": "1",
  "transaction.state.log.num.partitions": "1",
};
const acl: Acl = {
  resourceType: "topic",
  resourceName: "orders",
  patternType: "literal",
  principal: "User:alice",
  host: "*",
  operation: "read",
  permission: "allow",
};
const clusters: TestCluster[] = [];

afterAll(async () => {
  for (const cluster of clusters) await cluster.stop();
  rmSync(root, { recursive: true });
});

async function start(brokers: number, more: Record<string, string> = {}, dataDir?: string): Promise<TestCluster> {
  const authorizer = {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:ANONYMOUS",
  };
  // A start waits for about 90 syncs, one after another, and a busy disk takes a good part of a second for each.
  const cluster = await startCluster({
    brokers,
    dataDir,
    readyMs: 120_000,
    config: { ...config, ...authorizer, ...more },
  });
  clusters.push(cluster);
  return cluster;
}

async function untilFailing(cluster: TestCluster): Promise<void> {
  await until(async () => /^moldau_broker_remote_storage_failing_partitions\S* [1-9]/m.test(await cluster.metrics()));
}

async function read({ bootstrap }: TestCluster, topic: string, count: number): Promise<string[]> {
  await using consumer = createConsumer({ bootstrap, isolation: "read_committed" });
  await consumer.assign([{ topic, partition: 0, offset: "earliest" }]);
  const lines: string[] = [];
  while (lines.length < count) {
    for (const { offset, value } of await consumer.poll(100)) lines.push(`${offset} ${Buffer.from(value!)}`);
  }
  return lines;
}

/** Returns the topic's folder in the bucket. */
async function createAndDelete({ bootstrap }: TestCluster, admin: Admin, name: string): Promise<string> {
  await admin.createTopic({ name, configs: { "remote.storage.enable": "true" } });
  await using producer = createProducer({ bootstrap });
  await producer.send({ topic: name, value: name });
  const [topic] = await admin.describeTopics([name]);
  const folder = join(bucket, "segments", Buffer.from(topic!.topicId, "base64url").toString("hex"));
  await admin.deleteTopic(name);
  await until(() => hasSegments(folder));
  return folder;
}

function hasSegments(folder: string): boolean {
  return existsSync(folder) && readdirSync(folder, { recursive: true }).some((name) => String(name).endsWith(".index"));
}

async function fill({ bootstrap }: TestCluster, admin: Admin): Promise<void> {
  const incident = { key: "k", message: "m", repair: "r", atMs: 1 };
  await admin.changeWorkload({ action: "open-incident", workload: { kind: "queue", name: "mails" }, incident });
  await admin.createTopic({ name: "orders", replicationFactor: 2, configs: { "remote.storage.enable": "true" } });
  await admin.createTopic({ name: "prices", replicationFactor: 2, configs: { "cleanup.policy": "compact" } });
  await admin.createTopic({
    name: "local",
    configs: { "retention.ms": "123456789", "remote.storage.enable": "false" },
  });
  await admin.createTopic({ name: "plain" });
  await admin.createTopic({ name: "_schemas", configs: { "cleanup.policy": "compact" } });
  await admin.createAcls([acl]);
  await admin.alterUserScramCredentials([{ user: "alice", mechanism: "SCRAM-SHA-256", password: "secret" }]);
  await using producer = createTransactionalProducer({ bootstrap, transactionalId: "shop" });
  const send = (value: string) =>
    producer.send(["orders", "prices", "plain", "local"].map((topic) => ({ topic, key: "k", value })));
  await producer.transaction(() => send("committed"));
  await producer.transaction(() => send("aborted").then(() => Promise.reject(new Error("no")))).catch(() => undefined);
  // Offset 1 is a transaction marker, which the leader skips as soon as it reads the queue's figures.
  await admin.alterShareGroupOffsets("jobs", [
    { topic: "orders", partition: 0, offset: 2 },
    { topic: "local", partition: 0, offset: 2 },
  ]);
  await admin.commitOffsets("billing", [
    { topic: "orders", partition: 0, offset: 1 },
    { topic: "local", partition: 0, offset: 2 },
  ]);
}

it("restores a cluster from its bucket onto fewer brokers, and fences the former cluster", async () => {
  const former = await start(2);
  await using formerAdmin = createAdmin({ bootstrap: former.bootstrap });
  await createAndDelete(former, formerAdmin, "wanted");
  const unwanted = await createAndDelete(former, formerAdmin, "unwanted");
  await fill(former, formerAdmin);
  await until(async () => {
    const preview = await previewOf(loadConfig({ overrides: new Map(Object.entries(config)) }));
    return (
      preview.partitions.filter(({ topic, endOffset }) => /orders|prices|plain/.test(topic) && endOffset === 4)
        .length === 3 && preview.cutOffsets.length === 2
    );
  });
  await expect(start(1)).rejects.toThrow(/contains cluster .* moldau up --restore/);

  const rehearsalDir = join(root, "rehearsal");
  const rehearsal = await start(
    2,
    { "moldau.remote.storage.restore": "true", "moldau.remote.storage.overlay.url": join(root, "overlay") },
    rehearsalDir,
  );
  for (const topic of ["orders", "prices", "plain"]) expect(await read(rehearsal, topic, 1)).toEqual(["0 committed"]);
  await rehearsal.stop();
  await expect(start(2, {}, rehearsalDir)).rejects.toThrow(/this cluster is a read-only restore/);

  const restoring = {
    "moldau.remote.storage.restore.force": "true",
    "moldau.remote.storage.restore": "true",
    "moldau.remote.storage.restore.brokers": "1",
  };
  const dataDir = join(root, "data");
  const restored = await start(1, restoring, dataDir);
  await using admin = createAdmin({ bootstrap: restored.bootstrap });
  expect(await read(restored, "_schemas", 1)).toEqual([expect.stringContaining('"*":100000')]);
  expect(await admin.describeAcls()).toEqual([acl]);
  expect((await admin.describeWorkloads())!.workloads).toMatchObject([
    { target: "stopped", incidents: [{ key: "k" }] },
  ]);
  expect(await admin.describeUserScramCredentials()).toMatchObject([{ user: "alice", error: null }]);
  expect(await admin.topicConfigValues(["local"], "retention.ms")).toEqual(new Map([["local", "123456789"]]));
  expect(await read(restored, "plain", 1)).toEqual(["0 committed"]);
  expect(await admin.topicConfigValues(["plain"], "cleanup.policy")).toEqual(new Map([["plain", "delete"]]));
  const committed = await admin.committedOffsets("billing");
  expect(Object.fromEntries(committed.map(({ topic, offset }) => [topic, offset]))).toEqual({ orders: 1, local: 0 });
  const shared = await admin.describeShareGroupOffsets("jobs");
  expect(Object.fromEntries(shared.map(({ topic, startOffset }) => [topic, startOffset]))).toEqual({
    orders: 2,
    local: 0,
  });

  // The grace periods continue.
  await admin.createTopic({ name: "wanted", configs: { "moldau.undelete": "true" } });
  expect(await read(restored, "wanted", 1)).toEqual(["0 wanted"]);
  expect(hasSegments(unwanted)).toBe(true);
  await admin.alterConfigs({ type: "broker", name: "" }, { "moldau.remote.storage.deleted.topic.retention.ms": "0" });
  await until(() => !hasSegments(unwanted));

  // Like a Java application, a consumer does not look for the marker.
  await admin.createTopic({ name: "counter-stopped-by-restore" });
  await using member = createConsumer({ bootstrap: restored.bootstrap, groupId: "counter", groupProtocol: "classic" });
  const consume = async () => {
    await member.subscribe(["orders"]);
    while ((await member.poll(100)).length === 0);
  };
  await expect(consume()).rejects.toThrow(/authoriz/i);

  await using formerProducer = createProducer({ bootstrap: former.bootstrap });
  await formerProducer.send({ topic: "orders", value: "to the former cluster" });
  await untilFailing(former);

  await using producer = createTransactionalProducer({ bootstrap: restored.bootstrap, transactionalId: "shop" });
  await producer.transaction(() =>
    producer.send(["orders", "prices"].map((topic) => ({ topic, key: "k", value: "new" }))),
  );
  await restored.restart();
  for (const topic of ["orders", "prices"]) expect(await read(restored, topic, 2)).toEqual(["0 committed", "4 new"]);

  // The folder is not mounted at the next start.
  await Promise.all([former.stop(), restored.stop()]);
  renameSync(bucket, join(root, "unmounted"));
  const withoutBucket = await start(1, {}, dataDir);
  await untilFailing(withoutBucket);
  expect(await read(withoutBucket, "prices", 2)).toEqual(["0 committed", "4 new"]);
  expect(["cluster", "manifests"].filter((folder) => existsSync(join(bucket, folder)))).toEqual([]);

  // A bucket without its owner still has topics, which a new cluster would delete.
  rmSync(join(root, "unmounted", "cluster"), { recursive: true });
  const withoutOwner = { "moldau.remote.storage.url": pathToFileURL(join(root, "unmounted")).href };
  await expect(start(1, withoutOwner)).rejects.toThrow(/contains a cluster.* moldau up --restore/);
}, 300_000);
