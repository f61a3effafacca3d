// Tiered storage as clients see it, with a directory as the store.
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Admin, createAdmin, createConsumer, createProducer, createShareConsumer } from "@moldau/client";
import { story, until } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";

const RECORDS = 60;
const tiered = { "remote.storage.enable": "true", "internal.segment.bytes": "2000", "local.retention.bytes": "1" };
const at = { topic: "history", partition: 0 };
const offsets = Array.from({ length: RECORDS }, (_, offset) => offset);

const bucket = mkdtempSync(join(tmpdir(), "moldau-bucket-"));
const topicKeys: string[] = [];
let cluster: TestCluster;
let admin: Admin;

async function offsetFor(timestamp: Parameters<Admin["offsetsFor"]>[0][number]["timestamp"]): Promise<number> {
  return (await admin.offsetsFor([{ ...at, timestamp }]))[0]!.offset;
}

/** The segments and indexes in the bucket, except the copies of internal topics, which a restart uploads. */
function segmentFiles(): string[] {
  const all = readdirSync(join(bucket, "segments"), { recursive: true }).map(String);
  return all.filter((name) => /\.(log|index)$/.test(name) && topicKeys.some((key) => name.startsWith(key)));
}

async function createHistory(): Promise<void> {
  await admin.createTopic({ name: at.topic, assignments: [[1]], configs: tiered });
  const [topic] = await admin.describeTopics([at.topic]);
  topicKeys.push(Buffer.from(topic!.topicId, "base64url").toString("hex"));
}

beforeAll(async () => {
  cluster = await startCluster({
    brokers: 2,
    config: {
      "remote.log.storage.system.enable": "true",
      "moldau.remote.storage.url": pathToFileURL(bucket).href,
      "remote.log.manager.task.interval.ms": "20",
      "share.coordinator.state.topic.num.partitions": "1",
    },
  });
  admin = createAdmin({ bootstrap: cluster.bootstrap });
  await createHistory();
  const producer = createProducer({ bootstrap: cluster.bootstrap, lingerMs: 0 });
  for (const offset of offsets) await producer.send({ topic: at.topic, value: String(offset).padEnd(200) });
  await producer.close();
  await until(async () => (await offsetFor("earliest-local")) > RECORDS - 10);
});
afterAll(async () => {
  await admin.close();
  await cluster.stop();
  rmSync(bucket, { recursive: true });
});

const step = story("the life of a tiered topic");

step("serves the history from a broker that has never had it", async () => {
  await admin.reassignPartitions([{ ...at, replicas: [2] }]);
  await until(async () => (await admin.listReassignments()).length === 0);
  const consumer = createConsumer({ bootstrap: cluster.bootstrap });
  await consumer.assign([{ ...at, offset: "earliest" }]);
  const read: number[] = [];
  while (read.length < RECORDS)
    read.push(...(await consumer.poll(250)).map(({ value }) => Number(Buffer.from(value!))));
  await consumer.close();
  expect(read).toEqual(offsets);
  expect(await offsetFor("earliest-local")).toBeGreaterThan(RECORDS - 10);
  expect(await offsetFor("earliest-pending-upload")).toBe((await offsetFor("latest-tiered")) + 1);
  const { records } = await admin.readRecords({ ...at, offset: 3 }, { bytesMax: 1 });
  expect([...records][0]!.offset).toBe(3);
  expect(await cluster.metrics()).toMatch(/remotelogsizebytes\{topic="history"\} [1-9]/);
});

step("gives the history to a share group", async () => {
  await admin.alterConfigs({ type: "group", name: "jobs" }, { "share.auto.offset.reset": "earliest" });
  const consumer = createShareConsumer({ bootstrap: cluster.bootstrap, groupId: "jobs" });
  await consumer.subscribe([at.topic]);
  const read: number[] = [];
  while (read.length < RECORDS) read.push(...(await consumer.poll(250)).map(({ offset }) => offset));
  await consumer.close();
  expect(read).toEqual(offsets);
});

step.each<[Record<string, string>, string]>([
  [{ "cleanup.policy": "compact" }, "only supports topics with cleanup.policy=delete"],
  [{ "retention.ms": "5", "local.retention.ms": "6" }, "must not be more than retention.ms"],
  [{ "retention.bytes": "5", "local.retention.bytes": "-1" }, "must not be -1"],
  [{ "remote.copy.lag.bytes": "2" }, "must not exceed local.retention.bytes"],
  [{ "remote.log.copy.disable": "true" }, "must be -2 or equal to retention.bytes"],
  [{ "remote.storage.enable": "false" }, "invalid to disable remote storage without deleting"],
])("rejects a change", async (changes, message) => {
  await expect(admin.alterConfigs({ type: "topic", name: at.topic }, changes)).rejects.toThrow(message);
});

step("gives a consumer the records before a missing object, and then an error", async () => {
  const files = readdirSync(bucket, { recursive: true }).map(String);
  const lost = files.filter((name) => name.endsWith(".log")).sort()[1]!;
  rmSync(join(bucket, lost));
  // The restart empties the leader's cache.
  await cluster.restart();
  await using consumer = createConsumer({ bootstrap: cluster.bootstrap });
  await consumer.assign([{ ...at, offset: "earliest" }]);
  const lostOffset = parseInt(basename(lost));
  const read: number[] = [];
  const readAll = async () => {
    for (;;) read.push(...(await consumer.poll(250)).map(({ offset }) => offset));
  };
  await expect(readAll()).rejects.toThrow(
    `fetch history-0 at ${lostOffset}: the stored records are missing or corrupt`,
  );
  expect(read).toEqual(offsets.slice(0, lostOffset));
});

step("leaves no file of a deleted topic", async () => {
  const count = () => segmentFiles().length;
  expect(count()).toBeGreaterThan(10);
  await admin.deleteTopic(at.topic);
  await until(() => count() === 0);
});

step("keeps a deleted topic for its grace period, with the records that were not uploaded yet", async () => {
  const setGrace = (ms: string) =>
    admin.alterConfigs({ type: "broker", name: "" }, { "moldau.remote.storage.deleted.topic.retention.ms": ms });
  const undelete = (id = "true") => admin.createTopic({ name: at.topic, configs: { "moldau.undelete": id } });
  await expect(undelete()).rejects.toThrow("no such deleted topic");
  await setGrace("3600000");
  for (const value of ["first", "second"]) {
    await createHistory();
    await using producer = createProducer({ bootstrap: cluster.bootstrap });
    await producer.send({ topic: at.topic, value });
    await admin.deleteTopic(at.topic);
  }
  const ambiguity = String(await undelete().catch((error: unknown) => error));
  await undelete(/oldest first: (\S+),/.exec(ambiguity)![1]);
  await using consumer = createConsumer({ bootstrap: cluster.bootstrap });
  await consumer.assign([{ ...at, offset: "earliest" }]);
  const read: string[] = [];
  while (read.length === 0) read.push(...(await consumer.poll(250)).map(({ value }) => String(Buffer.from(value!))));
  expect(read).toEqual(["first"]);

  const logs = () => segmentFiles().filter((name) => name.endsWith(".log")).length;
  await until(() => logs() === 2);
  await setGrace("0");
  await until(() => logs() === 1);
});
