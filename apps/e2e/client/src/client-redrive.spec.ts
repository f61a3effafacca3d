import { type Admin, createAdmin, createProducer, type Producer, type RecordToSend } from "@moldau/client";
import { until } from "@moldau/e2e-support";
import { redrive, type RedriveOptions } from "@moldau/inspect";
import { startCluster, type TestCluster } from "@moldau/testkit";

// Dead letters are sent back. Each test has a topic with two partitions, and a dead-letter topic beside it.

let cluster: TestCluster;
let admin: Admin;
let producer: Producer;
beforeAll(async () => {
  cluster = await startCluster();
  admin = createAdmin({ bootstrap: cluster.bootstrap });
  producer = createProducer({ bootstrap: cluster.bootstrap });
});
afterAll(async () => {
  await Promise.all([admin.close(), producer.close()]);
  await cluster.stop();
});

async function topics(name: string, configs: Record<string, string> = {}) {
  const topic = `dlq.${name}`;
  await Promise.all([admin.createTopic({ name, partitions: 2, configs }), admin.createTopic({ name: topic })]);
  return {
    topic,
    /** Writes a dead letter that names partition 1. */
    bury: (prefix: string, value: RecordToSend["value"], more: Record<string, string> = {}) =>
      producer.send({ topic, value, headers: { [`${prefix}topic`]: name, [`${prefix}partition`]: "1", ...more } }),
    run: (options: Partial<RedriveOptions> = {}) => redrive({ admin, producer }, { topic, ...options }),
    async arrived(): Promise<string[]> {
      const { records } = await admin.readRecords({ topic: name, partition: 1, offset: 0 }, { bytesMax: 1 << 20 });
      return [...records].map(({ value, headers }) => [value, ...headers.map((h) => `${h.name}=${h.value}`)].join(" "));
    },
  };
}

it.concurrent("restores the records of each kind of writer, and sends each of them once", async () => {
  const { bury, run, arrived } = await topics("kinds");
  await bury("__connect.errors.", "a", { own: "1" });
  await bury("__streams.errors.", "b");
  await bury("dead-letter.", "c", { "retry.attempt": "2", "moldau.redrive.count": "1" });
  expect(await run({ dryRun: true })).toMatchObject({ sentByTopic: [{ topic: "kinds", records: 3 }] });
  expect(await run({ limit: 2 })).toMatchObject({ sent: 2, isComplete: false });
  expect(await run()).toMatchObject({ sent: 1, isComplete: true });
  expect(await run()).toMatchObject({ sent: 0 });
  expect(await arrived()).toEqual([
    "a own=1 moldau.redrive.count=1",
    "b moldau.redrive.count=1",
    "c moldau.redrive.count=2",
  ]);
});

it.concurrent("skips what cannot or should not be sent, and sends a single letter on request", async () => {
  const { topic, bury, run, arrived } = await topics("skips", { "max.message.bytes": "500" });
  await producer.send({ topic, value: "no headers" });
  await bury("dead-letter.", "loops", { "moldau.redrive.count": "3" });
  await bury("__connect.errors.", "{}", { "__connect.errors.encoding": "json" });
  await bury("__dlq.errors.", null, { "__dlq.errors.offset": "70" });
  await bury("dead-letter.", "x".repeat(600));
  await bury("dead-letter.", "fine");
  const { sent, skippedLetters } = await run();
  expect(sent).toBe(1);
  expect(skippedLetters.map(({ offset, reason }) => `${offset} ${reason}`)).toEqual(
    ["0 .*headers", "1 .*3 times", "2 .*connect replay", "3 .*no longer", "4 .*MESSAGE_TOO_LARGE"].map((pattern) =>
      expect.stringMatching(pattern),
    ),
  );
  await run({ only: [{ partition: 0, offset: 1 }] });
  expect(await arrived()).toEqual(["fine moldau.redrive.count=1", "loops moldau.redrive.count=4"]);
  await expect(run({ only: [{ partition: 0, offset: 6 }] })).rejects.toThrow("has no record at offset 6");
});

it.concurrent("does not send the record that has a letter's offset in a restored topic", async () => {
  const { bury, run, arrived } = await topics("restored");
  await producer.send({ topic: "restored", partition: 1, value: "old job" });
  const [described] = await admin.describeTopics(["restored"]);
  for (const topicId of ["kH8xr4K6S0aTSbZhoGa2fQ", described!.topicId]) {
    await bury("__dlq.errors.", null, { "__dlq.errors.offset": "0", "__dlq.errors.topic.id": topicId });
  }
  const skippedLetters = [{ offset: 0, reason: expect.stringContaining("recreated or restored") as string }];
  expect(await run()).toMatchObject({ sent: 1, skippedLetters });
  expect(await arrived()).toEqual(["old job", "old job moldau.redrive.count=1"]);
});

it.concurrent("keeps its position in a mirror's copy, but not in a recreated topic", async () => {
  const { topic, bury, run } = await topics("copied");
  for (const value of ["a", "b"]) await bury("dead-letter.", value);
  await run({ limit: 1 });
  const groupId = `moldau-redrive:${topic}`;
  const [stored] = await admin.committedOffsets(groupId);
  const [described] = await admin.describeTopics([topic]);
  const { clusterId } = await admin.describeCluster();
  async function pendingWith(metadata: string) {
    await admin.commitOffsets(groupId, [{ ...stored!, metadata }]);
    return (await run({ dryRun: true })).sent;
  }
  const otherId = "kH8xr4K6S0aTSbZhoGa2fQ";
  const ofOtherTopic = stored!.metadata.replace(described!.topicId, otherId);
  expect(await pendingWith(ofOtherTopic.replace(clusterId, "other"))).toBe(1);
  expect(await pendingWith(ofOtherTopic)).toBe(2);
  // Release 0.4 stored only the topic's id.
  expect([await pendingWith(described!.topicId), await pendingWith(otherId)]).toEqual([1, 2]);
});

it.concurrent("continues at the first record that was not acknowledged", async () => {
  const { topic, bury, run, arrived } = await topics("outage");
  for (const value of ["a", "b"]) await bury("dead-letter.", value);
  const failing = {
    send: (record: RecordToSend) =>
      String(record.value) === "b" ? Promise.reject(new Error("down")) : producer.send(record),
  };
  await expect(redrive({ admin, producer: failing }, { topic })).rejects.toThrow("offset 1 of dlq.outage-0: down");
  await expect(run({ to: "missing" })).rejects.toThrow("topic missing does not exist");
  await run();
  expect(await arrived()).toEqual(["a moldau.redrive.count=1", "b moldau.redrive.count=1"]);
});

/** A producer whose process ends after it has sent the records with these indexes. */
function killedAfter(indexes: number[]) {
  const sends: Promise<unknown>[] = [];
  let index = 0;
  const send = (record: RecordToSend): Promise<never> => {
    if (indexes.includes(index++)) sends.push(producer.send(record));
    return new Promise(() => undefined);
  };
  return { send, killed: until(() => sends.length === indexes.length).then(() => Promise.all(sends)) };
}

it.concurrent("sends only the rest after a run was killed, also of equal letters and in steps", async () => {
  const { topic, bury, run, arrived } = await topics("killed");
  for (const value of ["a", "a", "b", "c", "d"]) await bury("__dlq.errors.", value, { "__dlq.errors.group": "g" });
  const dying = killedAfter([0, 3]);
  void redrive({ admin, producer: dying }, { topic, groupId: "g" });
  await dying.killed;
  await producer.send({ topic: "killed", partition: 1, value: "b" });
  expect(await run({ dryRun: true })).toMatchObject({ sent: 3 });
  expect(await run({ groupId: "g", limit: 1 })).toMatchObject({ sent: 1, isComplete: false });
  expect(await run()).toMatchObject({ sent: 2, isComplete: true });
  expect(await run({ groupId: "g" })).toMatchObject({ sent: 0 });
  expect((await arrived()).map((text) => text.replace(" moldau.redrive.count=1", "!")).join(" ")).toBe(
    "a! c! b a! b! d!",
  );
});

it.concurrent("omits the letters that were sent alone, also if such a run or the next one was killed", async () => {
  const { topic, bury, run, arrived } = await topics("alone");
  for (const value of ["a", "a", "b", "c", "d"]) await bury("__dlq.errors.", value, { "__dlq.errors.group": "g" });
  const only = (offset: number) => [{ partition: 0, offset }];
  await run({ only: only(0) });
  await run({ only: only(2), groupId: "g" });
  expect(await run({ dryRun: true })).toMatchObject({ sent: 3 });
  for (const options of [{ only: only(4) }, {}]) {
    const dying = killedAfter([0]);
    void redrive({ admin, producer: dying }, { topic, ...options });
    await dying.killed;
  }
  expect(await run()).toMatchObject({ sent: 1 });
  expect((await arrived()).map((text) => text[0]).join("")).toBe("abdac");
});

it.concurrent("stops one of two runs that start together", async () => {
  const { bury, run, arrived } = await topics("concurrent");
  await bury("dead-letter.", "a");
  const outcomes = await Promise.all([run(), run()].map((each) => each.then(({ sent }) => sent, String)));
  expect(outcomes).toContain(1);
  expect(await arrived()).toHaveLength(1);
});

it.concurrent("does not repeat the letters of one group when the whole topic is sent back", async () => {
  const { bury, run, arrived } = await topics("groups");
  for (const group of ["a", "b"]) await bury("__dlq.errors.", group, { "__dlq.errors.group": group });
  expect(await run({ groupId: "b" })).toMatchObject({ sent: 1 });
  expect(await run()).toMatchObject({ sent: 1 });
  expect(await run({ groupId: "a" })).toMatchObject({ sent: 0 });
  expect(await arrived()).toEqual(["b moldau.redrive.count=1", "a moldau.redrive.count=1"]);
});
