import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { KafkaError, SeededRandom } from "@moldau/base";
import {
  type Acl,
  type Admin,
  createAdmin,
  createProducer,
  createTransactionalProducer,
  type Producer,
} from "@moldau/client";
import { eventually, simulateDelay } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";
import { type FetchedPartition, RawConsumer, type RawConsumerOptions } from "./testing/raw-consumer";

jest.setTimeout(120_000);

const bucket = mkdtempSync(join(tmpdir(), "moldau-bucket-"));
let cluster: TestCluster;
let admin: Admin;
let producer: Producer;
const consumers: RawConsumer[] = [];

beforeAll(async () => {
  const config = {
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "allow.everyone.if.no.acl.found": "true",
    "remote.log.storage.system.enable": "true",
    "moldau.remote.storage.url": pathToFileURL(bucket).href,
    "remote.log.manager.task.interval.ms": "20",
  };
  cluster = await startCluster({ mode: "split", advertise: "ports", config });
  admin = createAdmin(cluster.client);
  producer = createProducer(cluster.client);
});
afterEach(() => consumers.splice(0).forEach((consumer) => consumer[Symbol.dispose]()));
afterAll(async () => {
  await Promise.all([admin.close(), producer.close()]);
  await cluster.stop();
  rmSync(bucket, { recursive: true });
});

async function metric(name: string, label = ""): Promise<number> {
  const lines = (await cluster.metrics()).split("\n").filter((line) => line.startsWith(name) && line.includes(label));
  return lines.reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
}
const subscribedFetches = () => metric("moldau_gateway_subscribed_fetches_total");
const withRecords = (fetched: FetchedPartition[]) => fetched.filter(({ records }) => records?.length);

function consumerOf(options: RawConsumerOptions): RawConsumer {
  consumers.push(new RawConsumer(cluster.bootstrap[0]!, options));
  return consumers.at(-1)!;
}

/** A consumer of a new topic whose last fetch was served from a subscription. */
async function subscribedTo(topic: string): Promise<RawConsumer> {
  await cluster.createTopics({ [topic]: { partitions: 2 } });
  const consumer = consumerOf({ topic, partitions: 2 });
  const before = await subscribedFetches();
  while ((await subscribedFetches()) === before)
    await Promise.all([consumer.fetch(), producer.send({ topic, partition: 0, value: "v" })]);
  return consumer;
}

it("reads a record once for ten consumers of 30 partitions, and counts it for each", async () => {
  const topic = "counted";
  // Only the consumers' reads are to count, so the bucket gets no copy.
  await cluster.createTopics({ [topic]: { partitions: 30, configs: { "remote.storage.enable": "false" } } });
  const ten = Array.from({ length: 10 }, (_, i) => consumerOf({ topic, partitions: 30, usesSession: i % 2 === 0 }));
  const totals = async () => [await metric("moldau_broker_partition_reads_total"), await subscribedFetches()] as const;
  const costs: string[] = [];
  let sizeBytes = 0;
  for (let partition = 0; partition < 20; partition++) {
    const [reads, fetches] = await totals();
    const fetching = Promise.all(ten.map((consumer) => consumer.fetch()));
    await producer.send({ topic, partition, value: "v" });
    const fetched = withRecords((await fetching).flat());
    expect(fetched.map(({ partitionIndex }) => partitionIndex)).toEqual(ten.map(() => partition));
    for (const { records } of fetched) sizeBytes += records!.length;
    const after = await totals();
    costs.push(`${after[0] - reads} read, ${10 - (after[1] - fetches)} calls`);
  }
  // The first fetches go to the broker, as does the one after each change of the metadata.
  expect(costs.filter((cost) => cost === "1 read, 0 calls").length).toBeGreaterThanOrEqual(10);
  await eventually(async () => {
    expect(await metric("kafka_server_brokertopicmetrics_bytesout_total", topic)).toBe(sizeBytes);
    expect(await metric("kafka_server_brokertopicmetrics_totalfetchrequests_total", topic)).toBe(20 * 10 * 30);
  });
});

describe("a replay", () => {
  const RECORDS = 24;
  const brokerBytes = () => metric("moldau_gateway_rack_bytes_total", "fetch");
  const cacheBytes = () => metric("moldau_gateway_cache_served_bytes_total");

  async function filled(topic: string, configs = {}): Promise<void> {
    await admin.createTopic({ name: topic, partitions: 1, configs });
    for (let i = 0; i < RECORDS; i++) await producer.send({ topic, value: String(i).padEnd(300_000) });
  }

  async function replay(consumer: RawConsumer, minBytes = 1): Promise<Buffer> {
    const chunks: Uint8Array[] = [];
    while (consumer.positions.get(0)! < RECORDS)
      for (const { records } of withRecords(await consumer.fetch({ minBytes }))) chunks.push(records!);
    return Buffer.concat(chunks);
  }

  it("bypasses the cache if it is alone", async () => {
    await filled("alone");
    const before = await cacheBytes();
    await replay(consumerOf({ topic: "alone", partitions: 1 }));
    expect(await cacheBytes()).toBe(before);
  });

  it("is read once from tiered storage", async () => {
    const topic = "remote";
    const segments = { "internal.segment.bytes": "2000000", "local.retention.bytes": "1" };
    await filled(topic, { "remote.storage.enable": "true", ...segments });
    await eventually(async () => {
      const [local] = await admin.offsetsFor([{ topic, partition: 0, timestamp: "earliest-local" }]);
      expect(local!.offset).toBeGreaterThanOrEqual(18);
    });
    const before = await brokerBytes();
    const replays = await Promise.all(Array.from({ length: 8 }, () => replay(consumerOf({ topic, partitions: 1 }))));
    expect(replays.map((bytes) => bytes.equals(replays[0]!))).toEqual(replays.map(() => true));
    expect((await brokerBytes()) - before).toBeLessThan(3 * replays[0]!.length);
  });

  it("is read once for both isolation levels, counted for each consumer, and denied without permission", async () => {
    const topic = "replayed";
    await filled(topic);
    const expected = await replay(consumerOf({ topic, partitions: 1 }), 0);
    const before = await brokerBytes();
    const eight = Array.from({ length: 8 }, (_, i) => consumerOf({ topic, partitions: 1, isolationLevel: i % 2 }));
    const replays = await Promise.all(eight.map((consumer, i) => replay(consumer, 1 + i * 10_000)));
    expect(replays.map((bytes) => bytes.equals(expected))).toEqual(eight.map(() => true));
    // The first consumer may read everything before the gateway sees a second one.
    expect((await brokerBytes()) - before).toBeLessThan(3 * expected.length);
    await eventually(async () =>
      expect(await metric("kafka_server_brokertopicmetrics_bytesout_total", topic)).toBe(9 * expected.length),
    );
    // A consumer that repeats a fetch, as a throttled one does, returns to the cache after a read at the broker.
    const repeating = consumerOf({ topic, partitions: 1, usesSession: false });
    const read = await brokerBytes();
    for (const minBytes of [1, 0, 1]) {
      repeating.positions.set(0, RECORDS - 1);
      await repeating.fetch({ minBytes });
    }
    expect((await brokerBytes()) - read).toBe(expected.length / RECORDS);
    await allowOnlyWrites(topic);
    expect(await consumerOf({ topic, partitions: 1 }).fetch()).toMatchObject([denied]);
  });
});

it("counts the fetches of a consumer that has paused a partition", async () => {
  const topic = "paused";
  await cluster.createTopics({ [topic]: { partitions: 2 } });
  const consumer = consumerOf({ topic, partitions: 2, usesSession: false });
  let fetches = 0;
  const round = async () => {
    fetches += consumer.positions.size;
    await Promise.all([consumer.fetch(), producer.send({ topic, partition: 0, value: "v" }), simulateDelay(50)]);
  };
  const before = await subscribedFetches();
  while ((await subscribedFetches()) === before) await round();
  consumer.positions.delete(1);
  // The gateway unsubscribes from the paused partition within two seconds.
  for (let i = 0; i < 50; i++) await round();
  await eventually(async () =>
    expect(await metric("kafka_server_brokertopicmetrics_totalfetchrequests_total", topic)).toBe(fetches),
  );
});

it.each([
  { seed: 1, usesSession: true, isolationLevel: 0 },
  { seed: 2, usesSession: true, isolationLevel: 1 },
  { seed: 3, usesSession: false, isolationLevel: 1 },
])("returns what the leader returns: %j", async ({ seed, usesSession, isolationLevel }) => {
  const random = new SeededRandom(seed);
  const below = (limit: number) => Math.floor(random.next() * limit);
  const topic = `compared-${seed}`;
  await cluster.createTopics({ [topic]: { partitions: 4 } });
  await using transactional = createTransactionalProducer({ ...cluster.client, transactionalId: topic });
  const consumer = consumerOf({ topic, partitions: 4, usesSession, isolationLevel });
  const reference = consumerOf({ topic, partitions: 4, usesSession: false, isolationLevel });
  const offsets = consumer.positions;
  const record = (sizeBytes = 10) => ({ topic, partition: below(4), value: "v".repeat(sizeBytes) });
  const before = await subscribedFetches();
  for (let step = 0; step < 80; step++) {
    if (below(5) === 0) {
      await transactional.beginTransaction();
      await transactional.sendAll([record(), record()]);
      await (below(2) ? transactional.commitTransaction() : transactional.abortTransaction());
      await eventually(async () => {
        for (const each of await reference.fetch({ minBytes: 0 }))
          expect(each.lastStableOffset).toBe(each.highWatermark);
      });
    }
    await producer.send(record(below(40) === 0 ? 70_000 : 10));
    await producer.send({ topic, partition: 0, value: "always" });
    const paused = below(6) === 0 ? 1 + below(3) : -1;
    const rewound = below(20);
    if (offsets.get(rewound)) offsets.set(rewound, offsets.get(rewound)! - 1);
    const maxBytes = below(40) === 0 ? 1 : 1 << 24;
    consumer.positions = new Map([...offsets].filter(([partition]) => partition !== paused));
    reference.positions = new Map(offsets);
    // Without a minimum, a fetch always goes to the broker.
    const expected = (await reference.fetch({ minBytes: 0 })).filter(({ partitionIndex }) => partitionIndex !== paused);
    const fetched = await consumer.fetch({ maxBytes });
    if (maxBytes === 1) expect(withRecords(fetched)).toHaveLength(1);
    else if (usesSession) expect(withRecords(fetched)).toEqual(withRecords(expected));
    else expect(fetched).toEqual(expected);
    for (const [partition, offset] of consumer.positions) offsets.set(partition, offset);
  }
  expect((await subscribedFetches()) - before).toBeGreaterThan(15);
});

it("does not serve deleted records", async () => {
  const consumer = await subscribedTo("trimmed");
  await producer.send({ topic: "trimmed", partition: 1, value: "deleted" });
  await admin.deleteRecords([{ topic: "trimmed", partition: 1, beforeOffset: 1 }]);
  expect(await consumer.fetch()).toMatchObject([{ partitionIndex: 1, errorCode: KafkaError.OFFSET_OUT_OF_RANGE }]);
});

const denied = { errorCode: KafkaError.TOPIC_AUTHORIZATION_FAILED };

/** Resolves when the gateway rejects reads of the topic. */
async function allowOnlyWrites(topic: string): Promise<void> {
  const resource = { resourceType: "topic", resourceName: topic, patternType: "literal" } as const;
  const acl: Acl = { ...resource, principal: "User:*", host: "*", operation: "write", permission: "allow" };
  await admin.createAcls([acl]);
  const other = consumerOf({ topic, partitions: 1, usesSession: false });
  await eventually(async () => expect(await other.fetch({ minBytes: 0 })).toMatchObject([denied]));
}

it("does not serve records after the permission is revoked", async () => {
  const consumer = await subscribedTo("revoked");
  await producer.send({ topic: "revoked", partition: 1, value: "secret" });
  await allowOnlyWrites("revoked");
  expect(await consumer.fetch()).toMatchObject([denied, denied]);
});

it("does not serve records if the permission is revoked during a wait", async () => {
  const topic = "revoked-while-waiting";
  const consumer = await subscribedTo(topic);
  const fetching = consumer.fetch();
  await allowOnlyWrites(topic);
  await producer.send({ topic, partition: 1, value: "secret" });
  expect(await fetching).toMatchObject([denied, denied]);
});

it("names the closest replica of a partition that another rack is subscribed to", async () => {
  const config = { "replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector" };
  await using racks = await startCluster({ brokers: 3, racks: ["a", "b", "c"], advertise: "ports", config });
  await using creator = createAdmin(racks.client);
  await using sender = createProducer(racks.client);
  const topic = "near";
  await creator.createTopic({ name: topic, assignments: [3, 2].map((follower) => [1, follower]) });
  await sender.send({ topic, partition: 1, value: "v" });
  using inA = new RawConsumer(racks.bootstrap[0]!, { topic, partitions: 2 });
  using inB = new RawConsumer(racks.bootstrap[0]!, { topic, partitions: 1 });
  const round = async () => {
    await sender.send({ topic, partition: 0, value: "v" });
    await inA.fetch({ rackId: "a" });
    return inB.fetch({ rackId: "b" });
  };
  while (!/^moldau_gateway_subscribed_fetches_total.* \d\d$/m.test(await racks.metrics())) await round();
  inB.positions.set(1, 1);
  expect((await round()).at(-1)).toMatchObject({ partitionIndex: 1, preferredReadReplica: 2 });
});

it("ends a wait at its own deadline, and not before", async () => {
  const consumer = await subscribedTo("quiet");
  const startMs = performance.now();
  expect(await consumer.fetch({ maxWaitMs: 100 })).toEqual([]);
  expect(performance.now() - startMs).toBeGreaterThanOrEqual(100);
});

it.each([
  ["deleted", () => admin.deleteTopic("deleted")],
  ["restarted", () => cluster.restartNode("broker")],
])("ends a wait with an error: %s", async (topic, event) => {
  const consumer = await subscribedTo(topic);
  const [fetched] = await Promise.all([consumer.fetch(), event()]);
  expect(fetched.filter(({ errorCode }) => errorCode !== KafkaError.NONE)).not.toEqual([]);
});
