import { readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { kafkaErrorName } from "@moldau/base";
import { eventually, quietPeriod, until } from "@moldau/e2e-support";
import { record } from "@moldau/metadata";
import { noContext, TestCluster } from "./testing/test-cluster";
import { batch, requestsTo } from "./testing/text-records";

let cluster: TestCluster;
beforeEach(() => {
  cluster = new TestCluster();
});
afterEach(() => cluster.stop());
const { append, read } = requestsTo(() => cluster);

it("asks the controller to move its leaders before it stops, unless controlled.shutdown.enable is false", async () => {
  const brokers = [new TestCluster(), new TestCluster({ "controlled.shutdown.enable": "false" })];
  for (const each of brokers) {
    await each.startBroker(1);
    await each.stopBroker(1);
    await each.stop();
  }
  expect(brokers.map(({ shutDownsAsked }) => [...shutDownsAsked])).toEqual([[1], []]);
});

it("deletes a topic's log and begins an empty one for a new topic with the same name", async () => {
  await cluster.startBroker(1);
  const topic = cluster.createTopic("orders", 1, [1]);
  await append(1, topic, batch(["old"]));
  const waiting = read(1, topic, { fetchOffset: 1, maxWaitMs: 10_000 });
  cluster.apply([record("RemoveTopicRecord", { topicId: topic })]);
  expect(await waiting).toBe("UNKNOWN_TOPIC_ID");
  const again = cluster.createTopic("orders", 1, [1]);
  expect(await append(1, again, batch(["new"]))).toBe(0);
  expect(await read(1, again)).toEqual(["new"]);
  expect(await append(1, topic, batch(["old"]))).toMatch(/^UNKNOWN_TOPIC_ID/);
});

it("opens a new topic while the log of a deleted topic with its name is still being created", async () => {
  await cluster.startBroker(1);
  const topic = cluster.createTopic("orders", 1, [1]);
  // No file operation completes between microtasks.
  for (let count = 0; count < 20; count++) await Promise.resolve();
  cluster.apply([record("RemoveTopicRecord", { topicId: topic })]);
  expect(await append(1, cluster.createTopic("orders", 1, [1]), batch(["new"]))).toBe(0);
});

it("applies configuration changes at runtime: the topic's, else the broker's, else the cluster's", async () => {
  await cluster.startBroker(1);
  const topic = cluster.createTopic("orders", 1, [1]);
  const set = (resourceType: number, resourceName: string, name: string, value: string | null) =>
    cluster.apply([record("ConfigRecord", { resourceType, resourceName, name, value })]);
  const large = () => append(1, topic, batch(["x".repeat(500)]));
  expect(await large()).toBe(0);
  set(4, "", "message.max.bytes", "300");
  expect(await large()).toMatch(/^MESSAGE_TOO_LARGE/);
  set(4, "1", "message.max.bytes", "3000");
  expect(await large()).toBe(1);
  set(2, "orders", "max.message.bytes", "300");
  expect(await large()).toMatch(/^MESSAGE_TOO_LARGE/);
  set(2, "orders", "max.message.bytes", null);
  expect(await large()).toBe(2);
});

it("renames a log that the cluster does not know to -stray, and deletes the log of a topic that was created again", async () => {
  const directory = cluster.directory("one");
  await cluster.startBroker(1, [directory]);
  const gone = cluster.createTopic("gone", 1, [1]);
  const again = cluster.createTopic("again", 1, [1]);
  for (const topic of [gone, again]) await append(1, topic, batch(["old"]));
  await cluster.stopBroker(1);
  for (const topicId of [gone, again]) cluster.apply([record("RemoveTopicRecord", { topicId })]);
  const recreated = cluster.createTopic("again", 1, [1]);
  await cluster.startBroker(1, [directory]);
  expect(await append(1, recreated, batch(["new"]))).toBe(0);
  await eventually(() => {
    const names = readdirSync(directory).filter((name) => name.startsWith("gone") || name.startsWith("again"));
    expect(names.map((name) => name.replace(/[0-9a-f]{32}/, "*")).sort()).toEqual([
      "again-0",
      "again-0.*-delete",
      "gone-0.*-stray",
    ]);
  });
});

it("deletes a removed replica's log only after its own registration is in the metadata", async () => {
  const directory = cluster.directory("one");
  await cluster.startBroker(1, [directory]);
  const topics = ["back", "gone"].map((name) => cluster.createTopic(name, 1, [1]));
  for (const topic of topics) await append(1, topic, batch(["a", "b"]));
  await cluster.stopBroker(1);
  const place = (topicId: string, replica: number) =>
    cluster.apply([
      record("PartitionChangeRecord", {
        topicId,
        partitionId: 0,
        replicas: [replica],
        isr: [replica],
        leader: replica,
      }),
    ]);
  let register: () => void = () => undefined;
  cluster.registrationsHeld = new Promise((resolve) => (register = resolve));
  const starting = cluster.startBroker(1, [directory]);
  await until("the broker has opened its directory", () => cluster.nodes.has(1));
  await quietPeriod(300);
  // The metadata continue from an earlier state, in which the replicas are removed and one is assigned again.
  for (const topic of topics) place(topic, 2);
  await quietPeriod(100);
  place(topics[0]!, 1);
  register();
  await starting;
  await eventually(async () => expect(await read(1, topics[0]!)).toEqual(["a", "b"]));
  // The log stays until the new replica has verified its own.
  await cluster.startBroker(2);
  await eventually(() => expect(readdirSync(directory)).not.toContain("gone-0"));
});

it("serves the other directories when one fails", async () => {
  await cluster.stop();
  cluster = new TestCluster({ "replica.high.watermark.checkpoint.interval.ms": "100" });
  const directories = [cluster.directory("a"), cluster.directory("b")];
  await cluster.startBroker(1, directories);
  const topic = cluster.createTopic("orders", 2, [1]);
  const where = async () =>
    (await cluster.broker(1).describeLogDirs({ topicIds: [] }, noContext)).dirs.map(({ errorCode, replicas }) => [
      kafkaErrorName(errorCode),
      replicas.map(({ partition }) => partition),
    ]);
  for (const partition of [0, 1]) expect(await append(1, topic, batch(["a"]), { partition })).toBe(0);
  const before = await where();
  expect(before.map(([, partitions]) => partitions!.length)).toEqual([1, 1]);
  const [[, [kept]], [, [lost]]] = before as [[string, [number]], [string, [number]]];
  const waiting = read(1, topic, { partition: lost, fetchOffset: 1, maxWaitMs: 20_000 });
  renameSync(directories[1]!, cluster.directory("gone"));
  writeFileSync(directories[1]!, "no directory");
  expect(await waiting).toBe("KAFKA_STORAGE_ERROR");
  expect(await append(1, topic, batch(["b"]), { partition: lost })).toMatch(/^KAFKA_STORAGE_ERROR/);
  expect(await read(1, topic, { partition: lost })).toBe("KAFKA_STORAGE_ERROR");
  expect(await append(1, topic, batch(["b"]), { partition: kept })).toBe(1);
  expect(await where()).toEqual([
    ["NONE", [kept]],
    ["KAFKA_STORAGE_ERROR", []],
  ]);
  await eventually(() => expect(cluster.offlineLogDirs.get(1)).toHaveLength(1));
});

it("acknowledges only records that are on the disk, with durability=fsync", async () => {
  await cluster.stop();
  cluster = new TestCluster({ "moldau.durability": "fsync" });
  const directory = cluster.directory("one");
  await cluster.startBroker(1, [directory]);
  const topic = cluster.createTopic("orders", 1, [1]);
  const answers = await Promise.all(["a", "b", "c", "d"].map((value) => append(1, topic, batch([value]), { acks: 1 })));
  expect(answers).toEqual([0, 1, 2, 3]);
  // The recovery point shows what fdatasync has confirmed.
  await cluster.stopBroker(1);
  expect(readFileSync(join(directory, "recovery-point-offset-checkpoint"), "utf8")).toContain("orders 0 4");
});

it("writes no producer snapshot for a partition that never had a batch, not even at a clean stop", async () => {
  const directory = cluster.directory("one");
  await cluster.startBroker(1, [directory]);
  const topic = cluster.createTopic("orders", 2, [1]);
  await append(1, topic, batch(["x"]));
  await cluster.stopBroker(1);
  const snapshots = (partition: number) =>
    readdirSync(join(directory, `orders-${partition}`)).filter((name) => name.endsWith(".snapshot"));
  expect([snapshots(0).length, snapshots(1).length]).toEqual([1, 0]);
});

it("writes a producer snapshot when a segment is full", async () => {
  const directory = cluster.directory("one");
  await cluster.startBroker(1, [directory]);
  const topic = cluster.createTopic("orders", 1, [1], { "segment.bytes": "400" });
  for (let i = 0; i < 8; i++) {
    await append(1, topic, batch(["x".repeat(100)], { producerId: 7, producerEpoch: 0, baseSequence: i }));
  }
  await eventually(() => {
    const names = readdirSync(join(directory, "orders-0"));
    expect(names.filter((name) => name.endsWith(".log")).length).toBeGreaterThan(2);
    expect(names.filter((name) => name.endsWith(".snapshot")).length).toBeGreaterThan(1);
  });
  const directories = cluster.crashImage(1);
  await cluster.stopBroker(1);
  await cluster.startBroker(1, directories);
  expect(await append(1, topic, batch(["x".repeat(100)], { producerId: 7, producerEpoch: 0, baseSequence: 7 }))).toBe(
    7,
  );
});

// Otherwise a leader that lost records would lead again in the same epoch.
it("leads no partition before its own registration is in the metadata", async () => {
  await cluster.startBroker(1);
  const topic = cluster.createTopic("orders", 1, [1]);
  expect(await append(1, topic, batch(["a"]))).toBe(0);
  const directories = cluster.crashImage(1);
  await cluster.stopBroker(1);
  let release = (): void => undefined;
  cluster.registrationsHeld = new Promise((resolve) => (release = resolve));
  const started = cluster.startBroker(1, directories);
  await eventually(() => expect(cluster.nodes.has(1)).toBe(true));
  await quietPeriod(300);
  expect(cluster.nodes.get(1)!.service).toBeDefined();
  expect(await append(1, topic, batch(["b"]))).toMatch(/^NOT_LEADER_OR_FOLLOWER/);
  release();
  await started;
  expect(await append(1, topic, batch(["c"]))).toBe(1);
});

it("has metrics with Kafka's names", async () => {
  await cluster.startBroker(1);
  const topic = cluster.createTopic("orders", 1, [1]);
  await append(1, topic, batch(["a", "b"]));
  await read(1, topic);
  const metrics = await cluster.nodes.get(1)!.telemetry.metrics.render();
  expect(metrics).toMatch(/kafka_server_brokertopicmetrics_messagesin_total\{topic="orders"\} 2/);
  expect(metrics).toMatch(/kafka_server_brokertopicmetrics_bytesout_total\{topic="orders"\} [1-9]/);
  expect(metrics).toMatch(/kafka_server_replicamanager_leadercount 1/);
  expect(metrics).toMatch(/kafka_log_log_size\{topic="orders",partition="0"\} [1-9]/);
});
