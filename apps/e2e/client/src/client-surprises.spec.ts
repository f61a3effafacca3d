import { KafkaError } from "@moldau/base";
import {
  type Consumer,
  type ConsumerOptions,
  createAdmin,
  createConsumer,
  createProducer,
  createTransactionalProducer,
} from "@moldau/client";
import { until, useStallFreeTime } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";

useStallFreeTime();

// What a program, or the world around it, does to the client unexpectedly.

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({ brokers: 1, config: { "transaction.state.log.num.partitions": "1" } });
});
afterAll(() => cluster.stop());

async function withAdmin<T>(work: (admin: ReturnType<typeof createAdmin>) => Promise<T>): Promise<T> {
  const admin = createAdmin({ bootstrap: cluster.bootstrap });
  return work(admin).finally(() => admin.close());
}

async function write(topic: string, values: readonly string[], partition = 0): Promise<void> {
  const producer = createProducer({ bootstrap: cluster.bootstrap, lingerMs: 0 });
  await Promise.all(values.map((value) => producer.send({ topic, partition, value })));
  await producer.close();
}

async function read(consumer: Consumer, count: number): Promise<string[]> {
  const values: string[] = [];
  await until(`${count} records`, async () => {
    for (const { value } of await consumer.poll(250)) values.push(String(value));
    return values.length >= count;
  });
  return values;
}

it("rejects options after the records or the topics, and text that UTF-8 cannot encode", async () => {
  await using producer = createProducer(cluster.client);
  await using consumer = createConsumer({ ...cluster.client, groupId: "trailing" });
  const record = { topic: "trailing", value: "v" };
  const call = (target: object, name: string, ...args: unknown[]) => Reflect.get(target, name).apply(target, args);
  await expect(call(producer, "send", record, { delay: 5000 })).rejects.toThrow(/delay is not an option.*delayMs/);
  await expect(call(producer, "sendAll", [record], { delay: 5000 })).rejects.toThrow(/delay is not an option/);
  await expect(call(consumer, "subscribe", ["trailing"], { fromBeginning: false })).rejects.toThrow(/not an option/);
  await expect(producer.send({ ...record, key: "😀".slice(0, 1) })).rejects.toThrow(/key: has a lone surrogate/);
});

it("aborts a transaction with an invalid record that the program did not await", async () => {
  const topic = "half-valid";
  await using producer = createTransactionalProducer({ ...cluster.client, transactionalId: topic });
  const transaction = producer.transaction(async ({ send, sendAll }) => {
    await send({ topic, value: "debit" });
    void sendAll([{ topic, value: 5 as never }]);
  });
  await expect(transaction).rejects.toThrow(/neither text nor bytes/);
  await producer.transaction(({ send }) => send({ topic, value: "next" }));
  await using consumer = createConsumer({ ...cluster.client, groupId: topic });
  await consumer.subscribe([topic]);
  expect(await read(consumer, 1)).toEqual(["next"]);
});

describe.each(["classic", "consumer"] as const)("a member of a %s group", (groupProtocol) => {
  const join = async (topic: string, more: Partial<ConsumerOptions> = {}): Promise<Consumer> => {
    const options = { bootstrap: cluster.bootstrap, groupId: `${groupProtocol}-${topic}`, groupProtocol };
    const consumer = createConsumer({ ...options, ...more });
    await consumer.subscribe([topic]);
    return consumer;
  };

  it.each([
    ["throws", () => { throw new Error("a mistake"); }], // oxfmt-ignore
    ["rejects", () => Promise.reject(new Error("a mistake"))],
  ])("keeps its place when onAssigned %s, and poll tells it once", async (how, mistake) => {
    const topic = `${groupProtocol}-${how}`;
    await withAdmin((admin) => admin.createTopic({ name: topic, partitions: 1 }));
    await write(topic, ["a"]);
    const onAssigned = jest.fn(mistake as () => void);
    const consumer = await join(topic, { onAssigned, offsetReset: "earliest" });
    const told: string[] = [];
    const values: string[] = [];
    await until("the error and the record", async () => {
      const records = await consumer.poll(250).catch((error: Error) => void told.push(error.message));
      for (const { value } of records ?? []) values.push(String(value));
      return values.length + told.length >= 2;
    });
    expect([values, told, onAssigned.mock.calls.length]).toEqual([["a"], ["a mistake"], 1]);
    await consumer.close();
  });

  it("reads a topic that was deleted and made anew from its start", async () => {
    const topic = `${groupProtocol}-anew`;
    await withAdmin((admin) => admin.createTopic({ name: topic, partitions: 1 }));
    await write(topic, ["old"]);
    const consumer = await join(topic, { offsetReset: "earliest" });
    expect(await read(consumer, 1)).toEqual(["old"]);
    await withAdmin(async (admin) => {
      await admin.deleteTopic(topic);
      await admin.createTopic({ name: topic, partitions: 1 });
    });
    await write(topic, ["new 1", "new 2"]);
    expect(await read(consumer, 2)).toEqual(["new 1", "new 2"]);
    await consumer.close();
  });

  it("misses nothing of a topic that comes to match its pattern, although it starts at the latest offset", async () => {
    const name = `${groupProtocol}-pattern`;
    await withAdmin((admin) => admin.createTopic({ name: `${name}-1`, partitions: 1 }));
    await write(`${name}-1`, ["before"]);
    const consumer = createConsumer({
      bootstrap: cluster.bootstrap,
      groupId: name,
      groupProtocol,
      offsetReset: "latest",
    });
    await consumer.subscribe({ pattern: `${name}-.*` });
    while (!consumer.assignment().some(({ position }) => position >= 0)) await consumer.poll(100);
    await withAdmin((admin) => admin.createTopic({ name: `${name}-2`, partitions: 1 }));
    await write(`${name}-2`, ["first"]);
    expect(await read(consumer, 1)).toEqual(["first"]);
    await consumer.close();
  });

  it("misses nothing of partitions that are added, although it starts at the latest offset", async () => {
    const topic = `${groupProtocol}-grows`;
    await withAdmin((admin) => admin.createTopic({ name: topic, partitions: 1 }));
    await write(topic, ["before"]);
    const consumer = await join(topic, { offsetReset: "latest" });
    while (consumer.assignment().every(({ position }) => position < 0)) await consumer.poll(100);
    await withAdmin((admin) => admin.createPartitions(topic, 2));
    await write(topic, ["behind"], 1);
    expect(await read(consumer, 1)).toEqual(["behind"]);
    await consumer.close();
  });
});

it("each send ends in time while the cluster is away, also those that wait for room in the buffer", async () => {
  const away = await startCluster({ brokers: 1 });
  const timeoutMs = 1_000;
  const producer = createProducer({
    bootstrap: away.bootstrap,
    timeoutMs,
    bufferBytesMax: 50_000,
    batchBytesMax: 20_000,
  });
  // A new cluster may need longer than this producer's limit for its first record.
  await using patient = createProducer({ bootstrap: away.bootstrap });
  await patient.send({ topic: "t", value: "first" });
  await producer.send({ topic: "t", value: "second" });
  await away.stop();
  const startMs = performance.now();
  const value = Buffer.alloc(10_000);
  const ends = await Promise.all(
    Array.from({ length: 40 }, () => producer.send({ topic: "t", value }).then(() => -1, () => performance.now() - startMs)), // oxfmt-ignore
  );
  // Without a limit for the whole, the last of these eight buffers would end after eight times as long.
  expect(Math.min(...ends)).toBeGreaterThan(0);
  expect(Math.max(...ends)).toBeLessThan(4 * timeoutMs);
  await producer.close();
});

it.each([
  { version: 2, type: "upgrade" as const },
  { version: 1, type: "safe_downgrade" as const },
])("a transaction of version $version that takes too long is aborted by its coordinator", async ({ version, type }) => {
  const topic = `slow-${version}`;
  await using admin = createAdmin({ bootstrap: cluster.bootstrap });
  const hasVersion = async (): Promise<boolean> => {
    const { finalized } = await admin.describeFeatures();
    return finalized.find(({ name }) => name === "transaction.version")?.max === version;
  };
  if (!(await hasVersion())) await admin.updateFeatures([{ name: "transaction.version", level: version, type }]);
  await until("the nodes have the version", hasVersion);
  await admin.createTopic({ name: topic, partitions: 1 });
  const complete = () =>
    until("the markers are written", async () => {
      const [transaction] = await admin.describeTransactions([topic]);
      return transaction!.state.startsWith("Complete");
    });

  await using producer = createTransactionalProducer({
    bootstrap: cluster.bootstrap,
    transactionalId: topic,
    transactionTimeoutMs: 500,
  });
  await producer.beginTransaction();
  await producer.send({ topic, value: "never" });
  await complete();
  await expect(producer.send({ topic, value: "late" })).rejects.toMatchObject({ remedy: "abort" });
  // The coordinator has raised the epoch. In v2 the producer's abort returns the new one; in v1 the producer cannot distinguish
  // this from being fenced by another producer.
  if (version === 2) {
    await producer.abortTransaction();
    await producer.beginTransaction();
    await producer.send({ topic, value: "again" });
    await producer.commitTransaction();
    await complete();
  } else {
    await expect(producer.abortTransaction()).rejects.toMatchObject({
      code: KafkaError.PRODUCER_FENCED,
      remedy: "close",
    });
  }
  const options = { bytesMax: 1 << 20, isolation: "read_committed" } as const;
  const { records } = await admin.readRecords({ topic, partition: 0, offset: 0 }, options);
  expect([...records].map(({ value }) => String(value))).toEqual(version === 2 ? ["again"] : []);
});

it("a member hears of new partitions without waiting for its next heartbeat", async () => {
  const topic = "between-heartbeats";
  await withAdmin((admin) => admin.createTopic({ name: topic, partitions: 1 }));
  const rarely = { heartbeatIntervalMs: 200_000, sessionTimeoutMs: 600_000 };
  await using consumer = createConsumer({
    bootstrap: cluster.bootstrap,
    groupId: topic,
    offsetReset: "latest",
    ...rarely,
  });
  await consumer.subscribe([topic]);
  while (consumer.assignment().length === 0) await consumer.poll(100);
  await withAdmin((admin) => admin.createPartitions(topic, 2));
  await write(topic, ["behind"], 1);
  expect(await read(consumer, 1)).toEqual(["behind"]);
});

it("a producer that keeps sending uses partitions that are added", async () => {
  const topic = "grows-under-producer";
  await withAdmin((admin) => admin.createTopic({ name: topic, partitions: 1 }));
  await using producer = createProducer({ bootstrap: cluster.bootstrap });
  await producer.send({ topic, key: "first", value: "" });
  await withAdmin((admin) => admin.createPartitions(topic, 2));
  let key = 0;
  const partition = await until("a record goes to another partition", async () => {
    const sent = await producer.send({ topic, key: String(key++), value: "" });
    return sent.partition > 0 && sent.partition;
  });
  expect(partition).toBe(1);
});

describe("what is written as for other clients", () => {
  const topic = "habits";
  beforeAll(async () => {
    await withAdmin((admin) => admin.createTopic({ name: topic, partitions: 1 }));
    await using producer = createProducer({ bootstrap: cluster.bootstrap });
    await producer.send([{ topic, value: "a", headers: { trace: "1" } }]);
    await producer.send({ messages: [{ topic, value: "b" }] } as never);
  });

  it("fromBeginning reads from the start", async () => {
    const { bootstrap } = cluster;
    await using consumer = createConsumer({ bootstrap, groupId: "from-beginning", offsetReset: "latest" });
    await consumer.subscribe({ topics: [topic], fromBeginning: true } as never);
    expect(await read(consumer, 2)).toEqual(["a", "b"]);
  });

  it("partitions and offsets may be digits, and a topic stands for its partitions", async () => {
    await using consumer = createConsumer({ bootstrap: cluster.bootstrap, groupId: "digits" });
    const at = { topic, partition: "0", offset: "1" } as never;
    await consumer.assign([at]);
    expect(await read(consumer, 1)).toEqual(["b"]);
    await consumer.commit([at]);
    expect(await withAdmin((admin) => admin.committedOffsets("digits"))).toMatchObject([{ partition: 0, offset: 1 }]);
    consumer.pause([{ topic }] as never);
    consumer.seek(at);
    expect(await consumer.poll(200)).toEqual([]);
    consumer.resume([{ topic, partitions: [0] }] as never);
    expect(await read(consumer, 1)).toEqual(["b"]);
  });

  it("a number that is none is refused", async () => {
    await using consumer = createConsumer({ bootstrap: cluster.bootstrap, groupId: "no-numbers" });
    await consumer.assign([{ topic, partition: 0, offset: 0 }]);
    for (const offset of [NaN, undefined, null, 1.5, "next"]) {
      await expect(consumer.commit([{ topic, partition: 0, offset } as never])).rejects.toThrow("an offset is");
    }
    await expect(consumer.commit([{ topic, offset: 1 } as never])).rejects.toThrow("expected { topic, partition }");
    await expect(consumer.poll(0, NaN)).rejects.toThrow("a number of records");
    expect(await withAdmin((admin) => admin.committedOffsets("no-numbers"))).toEqual([]);
  });
});

it("large records stay whole although their batches share memory one after the other", async () => {
  const topic = "large";
  await withAdmin((admin) => admin.createTopic({ name: topic, partitions: 3 }));
  const values = Array.from({ length: 300 }, (_, i) => `${i} `.repeat(2_000 + 17 * i));
  await using producer = createProducer({ bootstrap: cluster.bootstrap });
  await producer.send(values.map((value, i) => ({ topic, partition: i % 3, value })));
  await using consumer = createConsumer({ bootstrap: cluster.bootstrap });
  await consumer.assign([0, 1, 2].map((partition) => ({ topic, partition, offset: 0 })));
  const found = new Set(await read(consumer, values.length));
  expect(values.filter((value) => !found.has(value)).length).toBe(0);
});
