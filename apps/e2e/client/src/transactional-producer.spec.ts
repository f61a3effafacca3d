import {
  type Admin,
  createAdmin,
  createConsumer,
  createProducer,
  createTransactionalProducer,
  type TransactionalProducer,
} from "@moldau/client";
import { KafkaError } from "@moldau/base";
import { until } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";

// Transactions with the project's own client against all roles in this process: as in Kafka 4 (v2, KIP-890), and as before (v1).

let cluster: TestCluster;
let admin: Admin;
const open: { close(): Promise<void> }[] = [];

beforeAll(async () => {
  cluster = await startCluster({
    brokers: 2,
    coordinators: 2,
    config: {
      "transaction.state.log.num.partitions": "2",
      "group.consumer.min.heartbeat.interval.ms": "200",
      "group.consumer.heartbeat.interval.ms": "200",
    },
  });
  admin = createAdmin({ bootstrap: cluster.bootstrap });
});
afterAll(async () => {
  await admin?.close();
  await cluster?.stop();
});
afterEach(async () => {
  await Promise.all(open.splice(0).map((client) => client.close().catch(() => undefined)));
});

function transactional(transactionalId: string): TransactionalProducer {
  const { bootstrap } = cluster;
  const producer = createTransactionalProducer({ bootstrap, transactionalId });
  open.push(producer);
  return producer;
}

async function createTopic(name: string, partitions: number): Promise<string> {
  await admin.createTopic({ name, partitions, replicationFactor: 2 });
  return name;
}

/** All values of a topic, up to the end for this isolation level. */
async function read(topic: string, isolation: "read_committed" | "read_uncommitted"): Promise<string[]> {
  const consumer = createConsumer({ bootstrap: cluster.bootstrap, isolation });
  open.push(consumer);
  const [described] = await admin.describeTopics([topic]);
  await consumer.assign(described!.partitions.map(({ partition }) => ({ topic, partition, offset: "earliest" })));
  const values: string[] = [];
  const isThrough = (): boolean =>
    consumer.assignment().every(({ position, highWatermark }) => highWatermark >= 0 && position >= highWatermark);
  while (!isThrough()) {
    values.push(...(await consumer.poll(100)).map(({ value }) => Buffer.from(value!).toString()));
  }
  return values.sort();
}

const stateOf = async (id: string): Promise<string> => (await admin.describeTransactions([id]))[0]!.state;
const complete = (id: string): Promise<unknown> =>
  until(`the markers of ${id} are written`, async () => (await stateOf(id)).startsWith("Complete"));

describe.each([
  { version: 2, type: "upgrade" as const },
  { version: 1, type: "safe_downgrade" as const },
])("with transaction.version $version", ({ version, type }) => {
  const name = (text: string): string => `${text}-${version}`;

  beforeAll(async () => {
    const isSo = async (): Promise<boolean> => {
      const { finalized } = await admin.describeFeatures();
      return finalized.find((feature) => feature.name === "transaction.version")?.max === version;
    };
    if (!(await isSo())) await admin.updateFeatures([{ name: "transaction.version", level: version, type }]);
    await until("the nodes know", isSo);
  });

  it("commits across partitions, and hides aborted records from read_committed consumers", async () => {
    const topic = await createTopic(name("atomic"), 2);
    const producer = transactional(name("atomic"));
    for (const [values, end] of [
      [["a", "b"], "commit"],
      [["never", "seen"], "abort"],
      [["c", "d"], "commit"],
    ] as const) {
      await producer.beginTransaction();
      await Promise.all(values.map((value, partition) => producer.send({ topic, partition, value })));
      await (end === "commit" ? producer.commitTransaction() : producer.abortTransaction());
    }
    await complete(name("atomic"));
    expect(await read(topic, "read_committed")).toEqual(["a", "b", "c", "d"]);
    expect(await read(topic, "read_uncommitted")).toEqual(["a", "b", "c", "d", "never", "seen"]);
    const [{ producerEpoch } = { producerEpoch: -1 }] = await admin.describeTransactions([name("atomic")]);
    expect(producerEpoch).toBe(version === 2 ? 3 : 0);
  });

  it("an abort discards buffered records, and the next transaction is complete", async () => {
    const topic = await createTopic(name("hasty"), 1);
    const producer = transactional(name("hasty"));
    await producer.beginTransaction();
    const waiting = Array.from({ length: 50 }, (_, i) => producer.send({ topic, value: `never ${i}` }));
    const outcomes = Promise.allSettled(waiting);
    await producer.abortTransaction();
    expect(new Set((await outcomes).map(({ status }) => status))).toEqual(new Set(["rejected"]));
    await expect(producer.send({ topic, value: "x" })).rejects.toThrow("call beginTransaction first");
    await producer.beginTransaction();
    void producer.send({ topic, value: "kept" });
    await producer.commitTransaction();
    await complete(name("hasty"));
    expect(await read(topic, "read_committed")).toEqual(["kept"]);
  });

  it("a failed record fails its transaction with a remedy, and the producer can continue", async () => {
    const topic = await createTopic(name("failing"), 1);
    await admin.alterConfigs({ type: "topic", name: topic }, { "max.message.bytes": "1000" });
    const producer = transactional(name("failing"));
    await producer.beginTransaction();
    await producer.send({ topic, value: "never" });
    const failure = producer.send({ topic, value: Buffer.alloc(5_000) });
    await expect(failure).rejects.toMatchObject({ code: KafkaError.MESSAGE_TOO_LARGE, remedy: "abort" });
    await expect(producer.commitTransaction()).rejects.toThrow("abortTransaction, then begin another one");
    await producer.abortTransaction();
    await producer.beginTransaction();
    await producer.send({ topic, value: "kept" });
    await producer.commitTransaction();
    await complete(name("failing"));
    expect(await read(topic, "read_committed")).toEqual(["kept"]);
  });

  it("a new producer fences the old one and aborts its open transaction", async () => {
    const topic = await createTopic(name("fenced"), 1);
    const zombie = transactional(name("fenced"));
    await zombie.beginTransaction();
    await zombie.send({ topic, value: "of the zombie" });
    const successor = transactional(name("fenced"));
    await successor.beginTransaction();
    await successor.send({ topic, value: "of its successor" });
    await successor.commitTransaction();
    await expect(zombie.send({ topic, value: "too late" })).rejects.toMatchObject({
      code: KafkaError.INVALID_PRODUCER_EPOCH,
      remedy: "abort",
    });
    await expect(zombie.commitTransaction()).rejects.toMatchObject({ remedy: "abort" });
    await expect(zombie.abortTransaction()).rejects.toMatchObject({
      code: KafkaError.PRODUCER_FENCED,
      remedy: "close",
    });
    await expect(zombie.beginTransaction()).rejects.toThrow(
      `another producer has taken transactional id fenced-${version}`,
    );
    await complete(name("fenced"));
    expect(await read(topic, "read_committed")).toEqual(["of its successor"]);
  });

  it("a fenced producer closes without an error while a record is in flight", async () => {
    const topic = await createTopic(name("closing"), 1);
    const zombie = transactional(name("closing"));
    await zombie.beginTransaction();
    await zombie.send({ topic, value: "first" });
    await transactional(name("closing")).initTransactions();
    const fault = await cluster.delayRequests({ api: "Produce", delayMs: Infinity });
    const sent = zombie.send({ topic, value: "in flight" }).catch(() => "failed");
    await until(() => fault.hits() > 0);
    const offsets = zombie.sendOffsetsToTransaction([{ topic, partition: 0, offset: 1 }], { groupId: name("closing") });
    await expect(offsets).rejects.toMatchObject({ remedy: "close" });
    await Promise.all([zombie.close(), fault.clear()]);
    expect(await sent).toBe("failed");
  });

  it("a transaction survives a restart of its coordinator and leaders", async () => {
    const topic = await createTopic(name("lost"), 2);
    const producer = transactional(name("lost"));
    await producer.beginTransaction();
    await producer.send({ topic, partition: 0, value: "before" });
    await cluster.restart();
    await producer.send({ topic, partition: 1, value: "after" });
    await producer.commitTransaction();
    await complete(name("lost"));
    expect(await read(topic, "read_committed")).toEqual(["after", "before"]);
  }, 120_000);

  it("offsets of a member that was replaced are refused (KIP-447)", async () => {
    await createTopic(name("replaced"), 1);
    const producer = transactional(name("replaced"));
    await producer.beginTransaction();
    const group = { groupId: name("nobody"), generationId: 3, memberId: "gone" };
    await expect(
      producer.sendOffsetsToTransaction([{ topic: name("replaced"), partition: 0, offset: 1 }], group),
    ).rejects.toMatchObject({ code: KafkaError.ILLEGAL_GENERATION, remedy: "abort" });
    await producer.abortTransaction();
  });

  it("consume, transform, produce: exactly once despite aborts, rebalances and fenced producers", async () => {
    const count = 400;
    const input = await createTopic(name("numbers"), 4);
    const output = await createTopic(name("squares"), 3);
    const source = createProducer({ bootstrap: cluster.bootstrap });
    open.push(source);
    for (let n = 1; n <= count; n++) void source.send({ topic: input, key: String(n), value: String(n) });
    await source.flush();

    let random = 12345 + version;
    const chance = (): number => (random = (random * 1103515245 + 12345) & 0x7fff_ffff) / 0x7fff_ffff;
    let aborts = 0;
    /** Runs until it is told to stop, or is fenced. */
    const work = async (id: string, stop: { now: boolean }): Promise<void> => {
      const { bootstrap } = cluster;
      const consumer = createConsumer({
        bootstrap,
        groupId: name("squarers"),
        isolation: "read_committed",
        offsetReset: "earliest",
        ...(version === 2 ? { groupProtocol: "consumer" as const } : { heartbeatIntervalMs: 200 }),
      });
      const producer = createTransactionalProducer({ bootstrap, transactionalId: id });
      try {
        await consumer.subscribe([input]);
        while (!stop.now) {
          const records = await consumer.poll(100, 17);
          if (records.length === 0) continue;
          await producer.beginTransaction();
          try {
            for (const { key, value } of records) {
              const n = Number(Buffer.from(value!));
              producer.send({ topic: output, key, value: String(n * n) }).catch(() => undefined);
            }
            const offsets = consumer
              .assignment()
              .filter(({ position }) => position >= 0)
              .map(({ topic, partition, position: offset }) => ({ topic, partition, offset }));
            await producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
            if (chance() < 0.2) throw Object.assign(new Error("on purpose"), { remedy: "abort" });
            await producer.commitTransaction();
          } catch (error) {
            const { remedy } = error as { remedy?: string };
            if (remedy === "close") return;
            aborts++;
            await producer.abortTransaction();
            consumer.seekToCommitted();
          }
        }
      } catch (error) {
        if ((error as { remedy?: string }).remedy !== "close") throw error;
      } finally {
        await consumer.close();
        await producer.close();
      }
    };
    const stop = { now: false };
    const workers = [work(name("w0"), stop), work(name("w1"), stop)];
    // A new producer takes the id of a worker in the middle of its work, which is fenced.
    await until("some are done", async () => (await read(output, "read_committed")).length > 50);
    workers.push(work(name("w0"), stop));
    await until("all are done", async () => (await read(output, "read_committed")).length >= count);
    stop.now = true;
    await Promise.all(workers);
    await complete(name("w0"));
    await complete(name("w1"));
    const squares = (await read(output, "read_committed")).map(Number).sort((a, b) => a - b);
    expect(squares).toEqual(Array.from({ length: count }, (_, i) => (i + 1) ** 2));
    expect(aborts).toBeGreaterThan(0);
  }, 240_000);
});
