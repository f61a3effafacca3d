import { KafkaError } from "@moldau/base";
import { createProducer, createTransactionalProducer } from "@moldau/client";
import { eventually, until } from "@moldau/e2e-support";
import { batchesOf, buildBatch } from "@moldau/record-batch";
import { type Site, startTwoClusters } from "./two-clusters";

jest.setTimeout(90_000);

let source: Site, target: Site;

beforeAll(async () => {
  [source, target] = await startTwoClusters({ brokers: 2, config: { "default.replication.factor": "2" } });
});
afterAll(() => Promise.all([source?.stop(), target?.stop()]));

const batchOf = (value: string) =>
  buildBatch({ records: [{ key: null, value: Buffer.from(value), timestamp: Date.now() }] });
const bytesAt = async (site: Site, topic: string, offset = 0) =>
  Buffer.from((await site.fetch(topic, offset)).records!);
const stopOf = async (name: string) =>
  (await target.untilStatus(name, ({ topics }) => topics[0]?.partitions[0]?.stop)).topics[0]!.partitions[0]!.stop!;

test("copies batches unchanged, with open and aborted transactions, also to a new leader", async () => {
  await source.cluster.createTopics({ bytes: { records: ["first"] } });
  await using zipped = createProducer({ ...source.cluster.client, compression: "gzip" });
  await zipped.send({ topic: "bytes", value: "zipped ".repeat(100) });
  await using producer = createTransactionalProducer({ ...source.cluster.client, transactionalId: "bytes" });
  await producer.initTransactions();
  for (const value of ["committed", "aborted", "open"]) {
    await producer.beginTransaction();
    await producer.send({ topic: "bytes", value });
    if (value !== "open") await (value === "aborted" ? producer.abortTransaction() : producer.commitTransaction());
  }
  await target.mirror("bytes", source);
  await target.untilCopied("bytes", source);
  expect(await bytesAt(target, "bytes")).toEqual(await bytesAt(source, "bytes"));
  expect((await target.read("bytes")).slice(2)).toEqual(["2:committed"]);

  await target.cluster.moveLeader("bytes");
  await producer.commitTransaction();
  await eventually(async () => expect((await target.read("bytes")).slice(2)).toEqual(["2:committed", "6:open"]));
  expect(await bytesAt(target, "bytes")).toEqual(await bytesAt(source, "bytes"));
});

test("rejects local changes, and lets a consumer wait beyond its end", async () => {
  await source.cluster.createTopics({ fixed: { records: ["a"] } });
  await target.mirror("fixed", source);
  await target.untilCopied("fixed", source);
  const rejected = { code: KafkaError.POLICY_VIOLATION };
  expect(await target.produce("fixed", batchOf("b"))).toMatchObject({
    errorCode: KafkaError.POLICY_VIOLATION,
    errorMessage: expect.stringContaining("moldau mirror cutover fixed"),
  });
  await expect(target.admin.deleteTopic("fixed")).rejects.toMatchObject(rejected);
  await expect(target.admin.createPartitions("fixed", 2)).rejects.toMatchObject(rejected);
  const deleted = await target.admin.deleteRecords([{ topic: "fixed", partition: 0, beforeOffset: 1 }]);
  expect(deleted).toMatchObject([{ error: rejected }]);
  expect((await target.fetch("fixed", 5)).errorCode).toBe(KafkaError.NONE);

  await expect(target.admin.mirror({ action: "delete", name: "fixed" })).rejects.toThrow(/still has topics/);
  await target.admin.mirror({ action: "delete", name: "fixed", deletesTopics: true });
  await until(async () => (await target.admin.listTopics()).every(({ name }) => name !== "fixed"));
});

test("follows new topics, partitions, settings and log start offsets", async () => {
  const configs = { "retention.ms": "86400000", "leader.replication.throttled.replicas": "*" };
  await source.cluster.createTopics({
    grows: { configs, records: ["a", "b", "c"] },
    "grows-empty": { records: ["x", "y"] },
  });
  const deleteBefore = (topic: string, beforeOffset: number) =>
    source.admin.deleteRecords([{ topic, partition: 0, beforeOffset }]);
  await deleteBefore("grows", 1);
  await deleteBefore("grows-empty", 2);
  await target.mirror("grows", source);
  await target.untilCopied("grows", source, 2);
  await eventually(async () => expect(await target.read("grows")).toEqual(["1:b", "2:c"]));
  const { notes } = await target.untilStatus("grows", (status) => status.notes.length > 0);
  expect(notes).toMatchObject([{ kind: "config", subject: "leader.replication.throttled.replicas" }]);

  await source.cluster.createTopics({ "grows-later": { records: ["new"] } });
  await source.admin.createPartitions("grows", 3);
  await source.admin.alterConfigs({ type: "topic", name: "grows" }, { "retention.ms": "1234567" });
  await source.produce("grows-empty", batchOf("z"));
  await deleteBefore("grows", 2);
  await target.untilStatus("grows", ({ topics }) => topics[0]!.partitionCount === 3);
  await target.untilCopied("grows", source, 3);
  await eventually(async () => {
    expect((await target.admin.topicConfigValues(["grows"], "retention.ms")).get("grows")).toBe("1234567");
    expect(await target.read("grows")).toEqual(["2:c"]);
    expect(await target.read("grows-empty")).toEqual(["2:z"]);
    expect(await target.read("grows-later")).toEqual(["0:new"]);
  });
});

test("stops a partition whose next records have expired, until a resync", async () => {
  await source.cluster.createTopics({ expires: { records: ["kept"] } });
  await target.mirror("expires", source);
  await target.untilCopied("expires", source);
  await target.admin.mirror({ action: "pause", name: "expires" });
  await target.untilStatus("expires", ({ lagSeconds }) => lagSeconds! > 0);
  for (const value of ["lost", "next"]) await source.produce("expires", batchOf(value));
  await source.admin.deleteRecords([{ topic: "expires", partition: 0, beforeOffset: 2 }]);
  await target.admin.mirror({ action: "resume", name: "expires" });
  expect(await stopOf("expires")).toMatchObject({ kind: "expired", message: expect.stringContaining("1 to 1") });
  expect(await target.read("expires")).toEqual(["0:kept"]);
  expect((await target.promote("expires")).promotion!.reasons).toEqual([
    expect.stringContaining("expires-0 has stopped"),
  ]);

  await target.admin.mirror({ action: "resync", name: "expires", topic: "expires" });
  await eventually(async () => expect(await target.read("expires")).toEqual(["2:next"]));
});

test("keeps the records of a topic that the source has created again", async () => {
  await source.cluster.createTopics({ again: { records: ["old"] } });
  await target.mirror("again", source);
  await target.untilCopied("again", source);
  await source.admin.deleteTopic("again");
  await source.cluster.createTopics({ again: { records: ["new", "newer"] } });
  expect((await stopOf("again")).kind).toBe("recreated");
  expect(await target.read("again")).toEqual(["0:old"]);
});

test("a limited mirror pays for each batch before it fetches the next", async () => {
  await source.cluster.createTopics({ slow: {} });
  for (let i = 0; i < 8; i++) await source.produce("slow", batchOf("x".repeat(20_000)));
  await target.mirror("slow", source, { bytesPerSecondMax: 100 });
  const { lagRecords } = await target.untilStatus("slow", (status) => status.lagSeconds! > 1 && status.lagRecords! < 8);
  expect(lagRecords).toBe(7);
  await target.admin.mirror({ action: "update", name: "slow", options: { bytesPerSecondMax: null } });
  await target.untilCopied("slow", source);
  expect([...batchesOf(await bytesAt(target, "slow"))]).toHaveLength(8);
});

test("explains a request that it cannot read", async () => {
  const options = { topics: "orders" } as never;
  await expect(target.admin.mirror({ action: "update", name: "slow", options })).rejects.toThrow(
    /topics that must be a list/,
  );
  await expect(target.status("missing")).rejects.toMatchObject({ code: KafkaError.RESOURCE_NOT_FOUND });
});

test("stops an empty partition whose first records expire during a pause", async () => {
  await source.cluster.createTopics({ unused: {} });
  await target.mirror("unused", source);
  await target.untilCopied("unused", source);
  await target.admin.mirror({ action: "pause", name: "unused" });
  await target.untilStatus("unused", ({ lagSeconds }) => lagSeconds! > 0);
  await source.produce("unused", batchOf("lost"));
  await source.admin.deleteRecords([{ topic: "unused", partition: 0, beforeOffset: 1 }]);
  await target.admin.mirror({ action: "resume", name: "unused" });
  expect(await stopOf("unused")).toMatchObject({ kind: "expired", message: expect.stringContaining("0 to 0") });
});

test("copies the settings of selected groups, also before they have offsets", async () => {
  const group = (name: string) => ({ type: "group", name }) as const;
  const settings = { "share.isolation.level": "read_committed", "errors.deadletterqueue.topic.name": "dlq.jobs" };
  await source.cluster.createTopics({ jobs: {}, "dlq.jobs": {} });
  for (const name of ["jobs", "other"]) await source.admin.alterConfigs(group(name), settings);
  await target.mirror("jobs", source, { topics: ["*jobs"], groups: ["jobs"] });
  const valuesOf = async (name: string) =>
    Object.fromEntries((await target.admin.describeConfigs(group(name))).map((each) => [each.name, each.value]));
  await eventually(async () => expect(await valuesOf("jobs")).toMatchObject(settings));
  expect((await valuesOf("other"))["share.isolation.level"]).toBe("read_uncommitted");

  // Changes and deletions follow when the source uses the group.
  await source.admin.alterShareGroupOffsets("jobs", [{ topic: "jobs", partition: 0, offset: 0 }]);
  await source.admin.alterConfigs(group("jobs"), {
    "share.isolation.level": null,
    "share.auto.offset.reset": "earliest",
  });
  const changed = { ...settings, "share.isolation.level": "read_uncommitted", "share.auto.offset.reset": "earliest" };
  await eventually(async () => expect(await valuesOf("jobs")).toMatchObject(changed));
});
