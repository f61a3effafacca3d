import { randomBytes } from "node:crypto";
import { KafkaError, splitAddress } from "@moldau/base";
import { type Admin, createAdmin, createProducer, createTransactionalProducer } from "@moldau/client";
import { quietPeriod, simulateDelay, until, useStallFreeTime } from "@moldau/e2e-support";
import { batchesOf, crc32c, Layout, readRecords } from "@moldau/record-batch";
import { startCluster, type TestCluster, type TopicToCreate } from "@moldau/testkit";
import { ACCEPT, RawShareMember, REJECT, RELEASE, RENEW } from "./testing/raw-share-member";

useStallFreeTime();

jest.setTimeout(60_000);

let cluster: TestCluster;
let admin: Admin;

beforeAll(async () => {
  const config = {
    "group.share.min.record.lock.duration.ms": "1000",
    "offsets.topic.num.partitions": "2",
    // A gateway that stops keeps its addresses for a fifth of this time.
    "moldau.shutdown.timeout.ms": "50000",
  };
  cluster = await startCluster({ mode: "split", brokers: 2, gateways: 2, advertise: "ports", config });
  admin = createAdmin(cluster.client);
});
afterAll(async () => {
  await admin.close();
  await cluster.stop();
});

const jobs = (count: number) => Array.from({ length: count }, (_, i) => `job ${i}`.padEnd(100));

/** Creates a topic, and a group of the same name. Returns a function that connects a member. */
async function queue(name: string, records: TopicToCreate["records"], settings: Record<string, string> = {}) {
  await cluster.createTopics({ [name]: { partitions: 1, replicationFactor: 2, records } });
  await admin.alterConfigs({ type: "group", name }, { "share.auto.offset.reset": "earliest", ...settings });
  return () => RawShareMember.connect(cluster.bootstrap[0]!, name);
}

async function describeQueue(name: string) {
  return (await admin.describeShareGroupOffsets(name))[0]!;
}

it.concurrent("gives each record to one member, and releases the records of a closed connection", async () => {
  const member = await queue("basic", jobs(200));
  using a = await member();
  using b = await member();
  expect(await a.take(3)).toBe("0-2#1");
  const { ranges, partition } = await b.fetch(2);
  expect(ranges).toBe("3-4#1");
  // The batch is cut to the acquired records.
  const bytes = partition!.records as Uint8Array;
  expect([...batchesOf(bytes)].map(({ header }) => header.crc)).toEqual([crc32c(bytes, Layout.attributes)]);
  expect(readRecords(bytes).map(({ offset, value }) => [offset, Buffer.from(value!).toString().trim()])).toEqual([
    [3, "job 3"],
    [4, "job 4"],
  ]);

  expect(await b.acknowledge([2, 4, ACCEPT])).toBe(KafkaError.INVALID_RECORD_STATE);
  expect((await a.fetch(1, {}, [0, 0, ACCEPT], [1, 1, RELEASE])).ranges).toBe("1-1#2");
  b[Symbol.dispose]();
  await until(async () => (await describeQueue("basic")).running === 2);
  expect(await a.take(3)).toBe("3-4#2 5-5#1");
});

it.concurrent("responds to the largest and smallest offsets, and keeps the session", async () => {
  using member = await (await queue("extremes", jobs(2)))();
  const [least, most] = [Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER];
  expect(await member.take(2)).toBe("0-1#1");
  for (const [first, last] of [
    [0, most],
    [most, most],
    [least, 0],
  ] as const) {
    expect(await member.acknowledge([first, last, ACCEPT])).toBe(KafkaError.INVALID_REQUEST);
  }
  expect(await member.acknowledge([0, 1, ACCEPT])).toBe(KafkaError.NONE);
  member.epoch = -1;
  await member.acknowledge();
  const [outcome] = await admin.alterShareGroupOffsets("extremes", [{ topic: "extremes", partition: 0, offset: most }]);
  expect(outcome!.error).toBeNull();
  member.epoch = 0;
  expect(await member.fetch(1)).toMatchObject({ ranges: "", errorCode: KafkaError.NONE });
  expect(await describeQueue("extremes")).toMatchObject({ startOffset: most, lag: 0 });
});

it.concurrent("checks sessions and requests", async () => {
  using member = await (await queue("sessions", jobs(2)))();
  expect(await member.acknowledge()).toBe(KafkaError.INVALID_SHARE_SESSION_EPOCH);
  expect((await member.fetch(1)).errorCode).toBe(KafkaError.SHARE_SESSION_NOT_FOUND);
  member.epoch = 0;
  expect((await member.fetch(1, {}, [0, 0, ACCEPT])).errorCode).toBe(KafkaError.INVALID_REQUEST);
  member.epoch = 0;
  expect(await member.take(1)).toBe("0-0#1");
  expect((await member.fetch(0, {}, [0, 0, RENEW])).partition!.acknowledgeErrorCode).toBe(KafkaError.INVALID_REQUEST);
  member.epoch = 7;
  expect(await member.acknowledge([0, 0, ACCEPT])).toBe(KafkaError.INVALID_SHARE_SESSION_EPOCH);
  member.epoch = -1;
  expect(await member.acknowledge()).toBe(KafkaError.NONE);
  expect(await member.take(2)).toBe("0-0#2 1-1#1");
});

it.concurrent("a slow record does not stop the partition, and its lock expires", async () => {
  const member = await queue("slow", jobs(1_000), { "share.partition.max.record.locks": "100" });
  using slow = await member();
  using fast = await member();
  expect(await slow.take(1)).toBe("0-0#1");
  for (let first = 1; first < 1_000; first += 99) {
    const last = Math.min(999, first + 98);
    expect(await fast.take(500)).toBe(`${first}-${last}#1`);
    expect(await fast.acknowledge([first, last, ACCEPT])).toBe(KafkaError.NONE);
  }
  expect(await describeQueue("slow")).toMatchObject({ startOffset: 0, lag: 1, running: 1, waiting: 0 });
  await admin.alterConfigs({ type: "group", name: "slow" }, { "share.record.lock.duration.ms": "1000" });
  const expired = fast.take(1);
  await cluster.settled();
  expect(await slow.acknowledge([0, 0, RENEW])).toBe(KafkaError.NONE);
  expect(await expired).toBe("0-0#2");
});

it.concurrent("a retry backoff and an accept survive a change of leader", async () => {
  const member = await queue("backoff", jobs(3), {
    "moldau.share.retry.backoff.ms": "60000",
    "moldau.share.retry.backoff.max.ms": "60000",
  });
  using before = await member();
  expect(await before.take(3)).toBe("0-2#1");
  expect(await before.acknowledge([0, 0, RELEASE], [1, 1, ACCEPT])).toBe(KafkaError.NONE);
  const leaderId = await cluster.moveLeader("backoff");
  const { errorCode, partition } = await before.fetch(3);
  expect([errorCode, partition!.currentLeader.leaderId]).toEqual([KafkaError.NOT_LEADER_OR_FOLLOWER, leaderId]);
  using after = await member();
  expect(await after.take(3)).toBe("2-2#1");
  expect(await describeQueue("backoff")).toMatchObject({ delayed: 1, running: 1, lag: 2 });
});

it.concurrent("a dead letter waits for its topic, and keeps its headers", async () => {
  const record = { key: "k", value: "v", headers: { trace: "t" } };
  const settings = {
    "errors.deadletterqueue.topic.name": "dlq.failing",
    "errors.deadletterqueue.copy.record.enable": "true",
  };
  using member = await (await queue("failing", [record], settings))();
  expect(await member.take(1)).toBe("0-0#1");
  expect(await member.acknowledge([0, 0, REJECT])).toBe(KafkaError.NONE);
  expect(await describeQueue("failing")).toMatchObject({ deadLettersPending: 1, lag: 1 });
  await cluster.createTopics({ "dlq.failing": { configs: { "errors.deadletterqueue.group.enable": "true" } } });
  const [letter] = await cluster.waitForRecords("dlq.failing", 1);
  const text = (bytes: Uint8Array | null) => Buffer.from(bytes!).toString();
  expect([text(letter!.key), text(letter!.value)]).toEqual(["k", "v"]);
  expect(letter!.headers.map(({ name, value }) => `${name}=${text(value)}`)).toEqual([
    "trace=t",
    "__dlq.errors.topic=failing",
    "__dlq.errors.partition=0",
    "__dlq.errors.offset=0",
    "__dlq.errors.group=failing",
    "__dlq.errors.delivery.count=1",
    "__dlq.errors.message=Offset rejected by client.",
    expect.stringMatching(/^__dlq\.errors\.topic\.id=[\w-]{22}$/),
    expect.stringMatching(/^__dlq\.errors\.failure\.id=\d+-\d+$/),
  ]);
  await until(async () => (await describeQueue("failing")).lag === 0);
});

it.concurrent("a dead letter that is too large for its topic is compressed, or else omits its copy", async () => {
  const name = "dlq.large";
  const configs = { "errors.deadletterqueue.group.enable": "true", "max.message.bytes": "2000" };
  await cluster.createTopics({ [name]: { partitions: 1, configs } });
  const settings = { "errors.deadletterqueue.topic.name": name, "errors.deadletterqueue.copy.record.enable": "true" };
  const values = ["x".repeat(3_000), randomBytes(3_000).toString("base64"), "a"];
  using member = await (await queue("large", values, settings))();
  expect(await member.take(3)).toBe("0-2#1");
  expect(await member.acknowledge([0, 2, REJECT])).toBe(KafkaError.NONE);
  await until(async () => (await describeQueue("large")).lag === 0);
  const letters = await cluster.waitForRecords(name, 3);
  expect(letters.map(({ value }) => value?.length)).toEqual([3_000, undefined, 1]);
  expect(letters[1]!.headers.at(-1)!.name).toBe("__dlq.errors.copy.omitted");
});

it.concurrent("orders compressed records by key, and delays new records", async () => {
  using member = await (
    await queue("ordered", [], { "moldau.share.order.by.key": "true", "moldau.share.delivery.delay.ms": "600000" })
  )();
  await using producer = createProducer({ ...cluster.client, compression: "gzip" });
  await Promise.all(
    [..."aaba"].map((key) => producer.send({ topic: "ordered", key, value: key, timestampMs: Date.now() - 600_000 })),
  );
  await producer.send({ topic: "ordered", key: "c", value: "too young" });
  expect(await member.take(9)).toBe("0-0#1 2-2#1");
  expect((await member.fetch(9, { maxWaitMs: 20_000 }, [0, 0, ACCEPT])).ranges).toBe("1-1#1");
  expect(await describeQueue("ordered")).toMatchObject({ running: 2, waiting: 1, delayed: 1 });
});

it.concurrent("skips aborted and deleted records, and follows a reset", async () => {
  const member = await queue("committed", jobs(3), { "share.isolation.level": "read_committed" });
  await using producer = createTransactionalProducer({ ...cluster.client, transactionalId: "committed" });
  const send = () => producer.send({ topic: "committed", value: "in a transaction" });
  await expect(producer.transaction(() => send().then(() => Promise.reject(new Error("abort"))))).rejects.toThrow(
    "abort",
  );
  await producer.transaction(send);
  using first = await member();
  expect(await first.take(1)).toBe("0-0#1");
  await admin.deleteRecords([{ topic: "committed", partition: 0, beforeOffset: 2 }]);
  expect(await first.take(1)).toBe("2-2#1");
  expect(await first.take(9)).toBe("5-5#1");
  expect(await first.acknowledge([0, 0, RELEASE], [2, 2, ACCEPT], [5, 5, ACCEPT])).toBe(KafkaError.NONE);
  expect((await first.fetch(9)).ranges).toBe("");

  const outcomes = await admin.alterShareGroupOffsets("committed", [{ topic: "committed", partition: 0, offset: 3 }]);
  expect(outcomes[0]!.error).toBeNull();
  using second = await member();
  expect(await second.take(9)).toBe("5-5#1");
});

it("a gateway that stops keeps its addresses and waits for the jobs of its clients; a killed one loses them", async () => {
  await queue("stopping", jobs(500), { "share.record.lock.duration.ms": "60000" });
  const leaderId = await cluster.leaderOf("stopping");
  const gateways = cluster.nodes
    .filter(({ roles }) => roles.includes("gateway"))
    .map(({ nodeId }, i) => ({ nodeId, address: cluster.bootstrap[i]! }));
  using working = await RawShareMember.connect(gateways[0]!.address, "stopping");
  const stopping = gateways.find(({ address }) => splitAddress(address).port + leaderId === working.port)!;
  const other = gateways.find((each) => each !== stopping)!;
  const member = () => RawShareMember.connect(other.address, "stopping");

  expect(await working.take(1)).toBe("0-0#1");
  const stopped = cluster.stopNode(stopping.nodeId);
  let last = 0;
  while ((await working.fetch(1, { maxWaitMs: 100 })).ranges !== "") await simulateDelay(20, last++);
  await quietPeriod(200);
  using late = await member();
  expect(late.port).toBe(working.port);
  expect(await working.acknowledge([0, last, ACCEPT])).toBe(KafkaError.NONE);
  await stopped;

  using killed = await member();
  expect(await killed.take(1)).toBe(`${last + 1}-${last + 1}#1`);
  await cluster.killNode(other.nodeId);
  await cluster.startNode(other.nodeId);
  using next = await member();
  await until(async () => (await describeQueue("stopping")).running === 0);
  expect(await next.take(1)).toBe(`${last + 1}-${last + 1}#2`);
  await cluster.startNode(stopping.nodeId);
  await cluster.settled();
});

it("a connection that is rotated stays open until its records are acknowledged", async () => {
  const config = { "moldau.connection.max.age.ms": "2000", "offsets.topic.num.partitions": "1" };
  await using own = await startCluster({ advertise: "ports", config });
  await using ownAdmin = createAdmin(own.client);
  await own.createTopics({ rotated: { records: jobs(1_000) } });
  await ownAdmin.alterConfigs({ type: "group", name: "rotated" }, { "share.auto.offset.reset": "earliest" });
  using member = await RawShareMember.connect(own.bootstrap[0]!, "rotated");
  expect(await member.take(1)).toBe("0-0#1");
  let last = 0;
  while ((await member.fetch(1, { maxWaitMs: 100 })).ranges !== "") await simulateDelay(20, last++);
  expect(last).toBeLessThan(999);
  expect(await member.acknowledge([0, last, ACCEPT])).toBe(KafkaError.NONE);
  await member.whenClosed();
  using next = await RawShareMember.connect(own.bootstrap[0]!, "rotated");
  expect(await next.take(1)).toBe(`${last + 1}-${last + 1}#1`);
});
