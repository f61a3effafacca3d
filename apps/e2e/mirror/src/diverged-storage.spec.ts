// A return to standby, and a failback, of topics that have records in a bucket.
import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, symlinkSync, unlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { createProducer, createTransactionalProducer } from "@moldau/client";
import { eventually, until } from "@moldau/e2e-support";
import { type Site, startTwoClusters } from "./two-clusters";

jest.setTimeout(120_000);

const TIERED = { "remote.storage.enable": "true", "local.retention.ms": "1" };
const bucket = mkdtempSync(join(tmpdir(), "moldau-diverged-"));
let source: Site, target: Site;

beforeAll(async () => {
  const config = {
    "default.replication.factor": "2",
    "remote.log.storage.system.enable": "true",
    "moldau.remote.storage.url": pathToFileURL(bucket).href,
    "remote.log.manager.task.interval.ms": "20",
    "log.cleaner.backoff.ms": "50",
  };
  [source, target] = await startTwoClusters({ brokers: 2, config });
});
afterAll(async () => {
  await Promise.all([source?.stop(), target?.stop()]);
  rmSync(bucket, { recursive: true, force: true });
});

async function send(site: Site, topic: string, value: string, key = value): Promise<void> {
  await using producer = createProducer(site.cluster.client);
  await producer.send({ topic, key, value });
}

const idOf = async (topic: string) => (await target.admin.describeTopics([topic]))[0]!.topicId;
const configure = (name: string, configs: Record<string, string>) =>
  target.admin.alterConfigs({ type: "topic", name }, configs);

function objectsWith(text: string): string[] {
  return readdirSync(bucket, { recursive: true, encoding: "utf8" }).filter(
    (path) => path.endsWith(".log") && readFileSync(join(bucket, path)).includes(text),
  );
}

async function moveToBucket(topic: string): Promise<void> {
  await configure(topic, TIERED);
  const offsetAt = async (timestamp: "latest" | "earliest-local") =>
    (await target.admin.offsetsFor([{ topic, partition: 0, timestamp }]))[0]!.offset;
  await eventually(async () => expect(await offsetAt("earliest-local")).toBe(await offsetAt("latest")));
}

async function mirrored(name: string, configs: Record<string, string> = {}): Promise<string> {
  await source.admin.createTopic({ name, partitions: 1, configs });
  await send(source, name, `${name} history`, "key");
  await target.mirror(name, source);
  await target.untilCopied(name, source);
  return idOf(name);
}

async function expectEqualReplicas(name: string): Promise<void> {
  await target.untilStatus(name, ({ topics }) => topics[0]?.state === "copying");
  for (const value of ["real", "after an election"]) {
    await send(source, name, value);
    await eventually(async () => expect(await target.read(name)).toEqual(await source.read(name)));
    await target.cluster.moveLeader(name);
  }
  expect((await target.status(name)).topics[0]!.partitions[0]!.stop).toBeUndefined();
}

async function endRehearsal(name: string): Promise<void> {
  await target.admin.mirror({ action: "standby", name });
  await expectEqualReplicas(name);
}

test("keeps the remote history, although the divergence is within a segment that only the bucket has", async () => {
  const id = await mirrored("tiered");
  await moveToBucket("tiered");
  const history = objectsWith("tiered history");
  await configure("tiered", { "local.retention.ms": "3600000" });
  await send(source, "tiered", "common");
  await target.untilCopied("tiered", source);
  await target.failOver("tiered");
  await send(target, "tiered", "practice");
  await moveToBucket("tiered");

  await endRehearsal("tiered");
  expect(await idOf("tiered")).toBe(id);
  expect(await target.read("tiered.unmirrored-1")).toEqual(["3:practice"]);
  await moveToBucket("tiered");
  expect([objectsWith("tiered history"), objectsWith("practice")]).toEqual([history, []]);
});

test("reports an aborted transaction, and has it committed after the rehearsal", async () => {
  const id = await mirrored("open");
  await using producer = createTransactionalProducer({ ...source.cluster.client, transactionalId: "open" });
  await producer.beginTransaction();
  await producer.send({ topic: "open", value: "committed later" });
  await target.untilCopied("open", source);
  const reported = async () => (await target.status("open")).notes.filter(({ affectsData }) => affectsData);
  await target.failOver("open");
  expect(await reported()).toMatchObject([{ message: expect.stringContaining("aborted transactions in open-0") }]);
  await producer.commitTransaction();
  await moveToBucket("open");

  await endRehearsal("open");
  expect(await idOf("open")).toBe(id);
  expect(await reported()).toEqual([]);
});

test("truncates a compacted topic and its copy in the bucket", async () => {
  const id = await mirrored("table", { "cleanup.policy": "compact" });
  await configure("table", { "moldau.remote.upload.interval.ms": "100" });
  await target.failOver("table");
  await send(target, "table", "overwritten", "key");
  await eventually(() => expect(objectsWith("overwritten")).toHaveLength(1));

  await endRehearsal("table");
  expect(await idOf("table")).toBe(id);
  await eventually(() => expect([objectsWith("table history").length, objectsWith("overwritten")]).toEqual([1, []]));
});

test("copies a topic in full if the cleaner has dropped a value of the source", async () => {
  const id = await mirrored("cleaned", { "cleanup.policy": "compact" });
  await target.failOver("cleaned");
  await configure("cleaned", { "segment.ms": "1", "min.cleanable.dirty.ratio": "0" });
  await until(async () => {
    await send(target, "cleaned", "newer", "key");
    return !(await target.read("cleaned")).includes("0:cleaned history");
  });
  await endRehearsal("cleaned");
  expect(await idOf("cleaned")).not.toBe(id);
});

test("a failback saves the records that only the bucket has, and keeps the topic", async () => {
  await target.cluster.createTopics({ back: { records: ["first"] } });
  const id = await idOf("back");
  await moveToBucket("back");
  await source.mirror("back", target);
  await source.untilCopied("back", target);
  await source.failOver("back");
  await send(target, "back", "stranded");
  await moveToBucket("back");

  await target.mirror("back", source, { isFailback: true });
  await expectEqualReplicas("back");
  expect(await idOf("back")).toBe(id);
  expect(await target.read("back.unmirrored-1")).toEqual(["1:stranded"]);
});

test("waits for an open transaction and for the bucket, and reports only damage as a problem", async () => {
  await mirrored("slow");
  // After the takeover, the mirror compares the history with the source. That read must not cache the object that fails below.
  await moveToBucket("slow");
  await target.failOver("slow");
  await send(target, "slow", "delayed");
  await moveToBucket("slow");
  await using producer = createTransactionalProducer({ ...target.cluster.client, transactionalId: "slow" });
  await producer.beginTransaction();
  await producer.send({ topic: "slow", value: "aborted" });
  expect(objectsWith("slow history")).not.toContain(objectsWith("delayed")[0]);
  const object = join(bucket, objectsWith("delayed")[0]!);
  renameSync(object, `${object}.away`);
  // A link to itself makes reads fail as in an outage.
  symlinkSync(object, object, "junction");
  async function expectNote(text: string, level: string): Promise<void> {
    const { notes } = await target.untilStatus("slow", (status) => JSON.stringify(status.notes).includes(text));
    expect(notes.filter(({ kind }) => kind === "topic")).toMatchObject([{ level }]);
  }

  await target.admin.mirror({ action: "standby", name: "slow" });
  await expectNote("open transactions", "info");
  await producer.abortTransaction();
  await expectNote("cannot be read now", "info");
  unlinkSync(object);
  await expectNote("damaged", "problem");
  renameSync(`${object}.away`, object);
  await expectEqualReplicas("slow");
  expect(await target.read("slow.unmirrored-1")).toEqual(["2:delayed"]);
});
