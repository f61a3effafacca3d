import { KafkaError } from "@moldau/base";
import { type Acl, createProducer, createTransactionalProducer, createWorker, RejectedJobError } from "@moldau/client";
import { eventually, until } from "@moldau/e2e-support";
import { batchesOf } from "@moldau/record-batch";
import { type Site, startTwoClusters } from "./two-clusters";

jest.setTimeout(90_000);

let source: Site, target: Site;

beforeAll(async () => {
  const config = {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:ANONYMOUS",
  };
  [source, target] = await startTwoClusters(
    { brokers: 2, config: { ...config, "default.replication.factor": "2" } },
    { config },
  );
});
afterAll(() => Promise.all([source?.stop(), target?.stop()]));

async function send(site: Site, topic: string, ...values: string[]): Promise<void> {
  await using producer = createProducer(site.cluster.client);
  for (const value of values) await producer.send({ topic, value });
}

async function mirrored(
  name: string,
  others: string[] = [],
  options: Parameters<Site["mirror"]>[2] = {},
): Promise<void> {
  for (const topic of [name, ...others]) await source.cluster.createTopics({ [topic]: { records: ["first"] } });
  await target.mirror(name, source, options);
  await target.untilCopied(name, source, 1 + others.length);
}

const expectRecords = (site: Site, topic: string, records: string[]) =>
  eventually(async () => expect(await site.read(topic)).toEqual(records));

/** Returns the jobs that have run. */
async function workUntil(
  site: Site,
  queue: Awaited<ReturnType<Site["admin"]["createQueue"]>>,
  last: string,
): Promise<string[]> {
  const [ran, end] = [[] as string[], new AbortController()];
  const running = createWorker({ ...site.cluster.client, ...queue, signal: end.signal, onFailure() {} }).run(
    ({ value }) => {
      ran.push(Buffer.from(value!).toString());
      return ran.at(-1) === "bad" ? Promise.reject(new RejectedJobError("bad")) : Promise.resolve();
    },
  );
  await until(() => ran.includes(last));
  end.abort();
  await running;
  return ran;
}

test("a consumer that would deliver control records gets a gap for the takeover", async () => {
  await mirrored("gap");
  await target.promote("gap");
  const fetched = async (offset: number, version: number) => {
    const { records, highWatermark } = await target.fetch("gap", offset, 0, version);
    return {
      offsets: [...batchesOf(records ?? new Uint8Array())].map(({ header }) => header.baseOffset),
      highWatermark,
    };
  };
  expect(await fetched(1, 4)).toEqual({ offsets: [], highWatermark: 1 });
  await send(target, "gap", "next");
  expect(await fetched(0, 10)).toEqual({ offsets: [0, 2], highWatermark: 3 });
  expect(await fetched(0, 11)).toEqual({ offsets: [0, 1, 2], highWatermark: 3 });
});

test("each rehearsal ends with the same topics, in all replicas, and saves what was written", async () => {
  await mirrored("drill", ["drill-idle"]);
  const ids = async () => (await target.admin.describeTopics(["drill", "drill-idle"])).map(({ topicId }) => topicId);
  const before = await ids();
  for (const round of [1, 2]) {
    await target.failOver("drill");
    await send(target, "drill", "practice");
    await send(source, "drill", "real");
    await target.admin.mirror({ action: "standby", name: "drill" });
    await target.untilCopied("drill", source);
    await target.cluster.moveLeader("drill");
    await expectRecords(target, "drill", await source.read("drill"));
    expect(await target.read(`drill.unmirrored-${round}`)).toEqual([`${round + 1}:practice`]);
  }
  expect(await ids()).toEqual(before);
  expect((await target.status("drill")).topics).toHaveLength(4);
});

test("records that were deleted in a rehearsal are copied again", async () => {
  await mirrored("trimmed");
  await target.failOver("trimmed");
  await target.admin.deleteRecords([{ topic: "trimmed", partition: 0, beforeOffset: 1 }]);
  await target.admin.mirror({ action: "standby", name: "trimmed" });
  await expectRecords(target, "trimmed", ["0:first"]);
});

test("skips the purged records of a repartition topic, with the marker of an open transaction", async () => {
  const topic = "purge-repartition";
  await source.admin.createTopic({ name: topic, partitions: 1, configs: { "retention.ms": "-1" } });
  await using producer = createTransactionalProducer({ ...source.cluster.client, transactionalId: "purge" });
  await producer.beginTransaction();
  await producer.send({ topic, value: "processed" });
  await target.mirror("purge", source);
  await target.untilCopied("purge", source);
  await target.admin.mirror({ action: "pause", name: "purge" });
  await target.untilStatus("purge", ({ lagSeconds }) => lagSeconds);
  await producer.commitTransaction();
  await expectRecords(source, topic, ["0:processed"]);
  await send(source, topic, "processed", "processed", "waiting");
  await source.admin.deleteRecords([{ topic, partition: 0, beforeOffset: 4 }]);
  await target.admin.mirror({ action: "resume", name: "purge" });
  await expectRecords(target, topic, ["4:waiting"]);
  expect((await target.failOver("purge")).topics[0]!.partitions[0]!.handover!.abortedProducerIds).toEqual([]);
});

test("keeps the records of a deleted topic, drops deleted state, and follows a recreated topic", async () => {
  await mirrored("gone", ["gone-store-changelog"], { deletedTopics: "keep" });
  for (const topic of ["gone", "gone-store-changelog"]) await source.admin.deleteTopic(topic);
  await target.untilStatus("gone", ({ topics }) => topics.map(({ state }) => state).join() === "owned");
  await source.cluster.createTopics({ gone: { records: ["second"] } });
  await expectRecords(target, "gone", ["0:second"]);
  expect(await target.read("gone.unmirrored-1")).toEqual(["0:first"]);
});

test("a cut-over creates topics at the source, and promotes some while the others are in use there", async () => {
  await mirrored("team", ["team-b"]);
  await target.admin.mirror({ action: "cutover", name: "team" });
  await eventually(() => send(target, "team-b", "forwarded"));
  await target.admin.createTopic({ name: "team-new", partitions: 1 });
  await until(async () => (await target.joinStreamsGroup("team", "team", ["team-changelog"])) === KafkaError.NONE);
  expect(await source.read("team-changelog")).toEqual([]);
  for (const topic of ["team-new", "team-automatic"]) {
    await send(target, topic, "new");
    expect(await source.read(topic)).toEqual(["0:new"]);
  }
  await target.admin.mirror({ action: "promote", name: "team", quietMs: 300, topics: ["team-b*"] });
  await until(async () => {
    await send(source, "team", "direct");
    const { state, reasons } = (await target.status("team")).promotion ?? {};
    if (state === "declined") throw new Error(`the promotion was declined: ${reasons?.join(" ")}`);
    return state === "done";
  });
  await send(target, "team-b", "local");
  await send(target, "team-new", "forwarded");
  expect(await source.read("team-b")).toEqual(["0:first", "1:forwarded"]);
  expect(await source.read("team-new")).toEqual(["0:new", "1:forwarded"]);
});

test("a queue moves and goes back without repeating the jobs after a delayed one, and its dead letters reach the source", async () => {
  const queue = await source.admin.createQueue({ name: "jobs", partitions: 1 });
  await using producer = createProducer(source.cluster.client);
  await producer.send({ topic: "jobs", value: "tomorrow", delayMs: 86_400_000 });
  await send(source, "jobs", "a", "b");
  await workUntil(source, queue, "b");
  await target.mirror("jobs", source, { topics: ["*jobs"], groups: ["jobs*"] });
  await target.untilCopied("jobs", source, 2);
  await target.admin.mirror({ action: "cutover", name: "jobs" });
  await send(source, "jobs", "bad", "c");
  expect(await workUntil(target, queue, "c")).toEqual(["bad", "c"]);
  for (const site of [source, target]) await expectRecords(site, "dlq.jobs", ["0:bad"]);

  await eventually(async () =>
    expect(await source.admin.describeShareGroupOffsets(queue.groupId)).toMatchObject([{ lag: 1 }]),
  );
  await target.admin.mirror({ action: "cancel-cutover", name: "jobs" });
  // The paused mirror does not see the worker at the source.
  await target.admin.mirror({ action: "pause", name: "jobs" });
  await send(source, "jobs", "d");
  expect(await workUntil(source, queue, "d")).toEqual(["d"]);
  await target.admin.mirror({ action: "resume", name: "jobs" });
  await target.untilStatus("jobs", ({ groups }) => groups[0]?.state === "following");
  await target.promote("jobs");
  await send(target, "jobs", "e");
  expect(await workUntil(target, queue, "e")).toEqual(["e"]);
  await eventually(async () =>
    expect(await target.admin.describeShareGroupOffsets(queue.groupId)).toMatchObject([{ lag: 1 }]),
  );
});

test("a revoked permission and a removed setting return neither with the mirror nor with a failback", async () => {
  const aclOf = (principal: string): Acl => ({
    resourceType: "topic",
    resourceName: "pay",
    patternType: "literal",
    principal,
    host: "*",
    operation: "read",
    permission: "allow",
  });
  const readers = async ({ admin }: Site) =>
    (await admin.describeAcls({ resourceName: "pay" })).map(({ principal }) => principal);
  const topic = { type: "topic", name: "pay" } as const;
  await source.admin.createAcls(["User:early", "User:late", "User:kept"].map(aclOf));
  await mirrored("pay", [], { copiesAcls: true });
  await source.admin.alterConfigs(topic, { "segment.jitter.ms": "7" });
  await until(async () => (await readers(target)).length === 3);
  await target.admin.deleteAcls([{ principal: "User:early" }]);
  await target.untilStatus("pay", ({ notes }) => notes.some(({ message }) => /revoked here.*User:early/.test(message)));
  await target.promote("pay");
  await target.admin.deleteAcls([{ principal: "User:late" }]);
  await target.admin.alterConfigs(topic, { "segment.jitter.ms": null });

  await source.mirror("pay", target, { isFailback: true, copiesAcls: true });
  await source.untilCopied("pay", target);
  await expect(target.admin.mirror({ action: "standby", name: "pay" })).rejects.toMatchObject({
    code: KafkaError.POLICY_VIOLATION,
  });
  expect((await source.promote("pay")).phase).toBe("promoted");
  expect(await readers(source)).toEqual(["User:kept"]);
  expect(await source.admin.describeConfigs(topic)).toContainEqual(
    expect.objectContaining({ name: "segment.jitter.ms", value: "0" }),
  );
});

test("a topic that was created after a takeover follows the source once that has taken it over", async () => {
  await mirrored("back");
  await target.failOver("back");
  await target.cluster.createTopics({ "back-new": { records: ["first"] } });
  await source.mirror("back", target, { isFailback: true });
  await source.untilCopied("back", target, 2);
  await source.failOver("back");
  await send(target, "back-new", "stranded");
  await send(source, "back-new", "second");
  for (const site of [source, target]) await site.cluster.createTopics({ "back-own": { records: ["own"] } });

  await target.admin.mirror({ action: "standby", name: "back" });
  await eventually(async () => expect(await target.read("back-new")).toEqual(await source.read("back-new")));
  expect(await target.read("back-new.unmirrored-1")).toEqual(["1:stranded"]);
  await target.untilStatus("back", ({ notes }) => notes.some(({ message }) => message.includes("its own: back-own.")));
});
