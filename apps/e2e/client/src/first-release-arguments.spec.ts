// Arguments that the types of release 211cb3f allowed, and that this release did not reject.
import {
  type Admin,
  type ConsumerOptions,
  createAdmin,
  createConsumer,
  createProducer,
  createTransactionalProducer,
  type IncomingRecord,
  type OutgoingRecord,
  type ProducerOptions,
} from "@moldau/client";
import { until } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";

let cluster: TestCluster;
let admin: Admin;
let topics = 0;

beforeAll(async () => {
  cluster = await startCluster({ config: { "transaction.state.log.num.partitions": "1" } });
  admin = createAdmin({ bootstrap: cluster.bootstrap });
});
afterAll(async () => {
  await admin.close();
  await cluster.stop();
});

interface RoundTrip {
  producer?: Partial<ProducerOptions> | object;
  consumer?: Partial<ConsumerOptions> | object;
  record?: Partial<OutgoingRecord> | object;
  /** Without an offset the consumer subscribes. */
  offset?: number;
  configs?: Record<string, string>;
}

/** Writes "a" and "b" to a new topic, and returns the values that a consumer reads. */
async function roundTrip({ producer, consumer, record, offset, configs }: RoundTrip): Promise<string[]> {
  const { bootstrap } = cluster;
  const topic = `t${topics++}`;
  await admin.createTopic({ name: topic, partitions: 1, configs });
  const writer = createProducer({ bootstrap, ...producer });
  await Promise.all(["a", "b"].map((value) => writer.send({ topic, value, ...record })));
  await writer.close();
  const reader = createConsumer({ bootstrap, groupId: topic, offsetReset: "earliest", maxWaitMs: 20, ...consumer });
  await (offset === undefined ? reader.subscribe([topic]) : reader.assign([{ topic, partition: 0, offset }]));
  const records: IncomingRecord[] = [];
  for (let polls = 0; records.length < 2 && polls < 100; polls++) records.push(...(await reader.poll(200)));
  await reader.close();
  return records.map(({ value }) => Buffer.from(value!).toString());
}

it("a new cluster has no topics", async () => {
  await using created = await startCluster();
  await using itsAdmin = createAdmin(created.client);
  expect(await itsAdmin.listTopics()).toEqual([]);
});

it.each<RoundTrip>([
  { configs: { "segment.bytes": "100" } },
  { producer: { batchBytesMax: 0, bufferBytesMax: 0, lingerMs: 0 } },
  { producer: { batchBytesMax: -1, bufferBytesMax: -1, lingerMs: -1 } },
  { producer: { batchBytesMax: Infinity, bufferBytesMax: Infinity, lingerMs: 0.5 } },
  { consumer: { fetchBytesMax: 0 } },
  { consumer: { fetchBytesMax: -1, maxWaitMs: -1 } },
  { consumer: { heartbeatIntervalMs: 0 } },
  { offset: -1 },
  { offset: -2 },
  { record: { offset: 7 } },
  { record: { key: undefined, partition: undefined, headers: [], timestampMs: 0 } },
])("records are written and read with %j", async (trip) => {
  expect(await roundTrip(trip)).toEqual(["a", "b"]);
});

it("a transaction takes offset -1 for a partition that was not read", async () => {
  await admin.createTopic({ name: "input", partitions: 2 });
  const producer = createTransactionalProducer({ bootstrap: cluster.bootstrap, transactionalId: "copy" });
  await producer.beginTransaction();
  const offsets = [5, -1].map((offset, partition) => ({ topic: "input", partition, offset }));
  await producer.sendOffsetsToTransaction(offsets, { groupId: "copy" });
  await producer.commitTransaction();
  await producer.close();
  const committed = await until("the offsets are committed", async () => {
    const offsets = await admin.committedOffsets("copy");
    return offsets.length > 0 && offsets;
  });
  expect(committed.filter(({ offset }) => offset >= 0)).toMatchObject([{ partition: 0, offset: 5 }]);
});
