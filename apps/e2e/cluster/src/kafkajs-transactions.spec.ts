import { quietPeriod, until } from "@moldau/e2e-support";
import { Kafka, logLevel } from "kafkajs";
import { startCluster, type TestCluster } from "@moldau/testkit";

// Transactions of kafkajs (transactions v1) against all roles in this process.

let cluster: TestCluster;
let kafka: Kafka;

beforeAll(async () => {
  cluster = await startCluster({
    brokers: 2,
    coordinators: 2,
    config: { "transaction.state.log.num.partitions": "4" },
  });
  kafka = new Kafka({
    brokers: [...cluster.bootstrap],
    clientId: "spec",
    connectionTimeout: 30_000,
    logLevel: logLevel.NOTHING,
  });
});
afterAll(() => cluster.stop());

const transactional = (transactionalId: string) =>
  kafka.producer({ transactionalId, idempotent: true, maxInFlightRequests: 1 });

async function createTopic(topic: string, numPartitions = 2): Promise<void> {
  const admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic, numPartitions, replicationFactor: 2 }], waitForLeaders: true });
  await admin.disconnect();
}

/** Reads a topic with a new group until it has `count` values. */
async function read(topic: string, count: number, readUncommitted = false): Promise<string[]> {
  const consumer = kafka.consumer({
    groupId: `reader-${topic}-${Math.random()}`,
    readUncommitted,
    maxWaitTimeInMs: 100,
  });
  const values: string[] = [];
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  try {
    await consumer.run({ eachMessage: async ({ message }) => void values.push(message.value!.toString()) });
    await until(
      () => `${count} records arrive, not only ${values.join()}`,
      () => values.length >= count,
    );
  } finally {
    await consumer.disconnect();
  }
  return values.sort();
}

const values = (...texts: string[]) => texts.map((value, partition) => ({ value, partition: partition % 2 }));

it("commits across partitions, and hides aborted records from read_committed consumers", async () => {
  await createTopic("atomic");
  const producer = transactional("atomic-1");
  await producer.connect();
  const first = await producer.transaction();
  await first.send({ topic: "atomic", messages: values("a", "b") });
  await first.commit();
  const second = await producer.transaction();
  await second.send({ topic: "atomic", messages: values("never", "seen") });
  await second.abort();
  const third = await producer.transaction();
  await third.send({ topic: "atomic", messages: values("c", "d") });
  await third.commit();
  await producer.disconnect();
  expect(await read("atomic", 4)).toEqual(["a", "b", "c", "d"]);
  expect(await read("atomic", 6, true)).toEqual(["a", "b", "c", "d", "never", "seen"]);
});

it("hides the records of an open transaction, and all later ones, from read_committed consumers", async () => {
  await createTopic("open", 1);
  const producer = transactional("open-1");
  const plain = kafka.producer();
  await Promise.all([producer.connect(), plain.connect()]);
  const transaction = await producer.transaction();
  await transaction.send({ topic: "open", messages: [{ value: "inside" }] });
  await plain.send({ topic: "open", messages: [{ value: "behind" }] });
  const admin = kafka.admin();
  await admin.connect();
  const reading = read("open", 2);
  const early = await Promise.race([reading, quietPeriod(500).then(() => "nothing yet")]);
  expect(early).toBe("nothing yet");
  await transaction.commit();
  expect(await reading).toEqual(["behind", "inside"]);
  await Promise.all([producer.disconnect(), plain.disconnect(), admin.disconnect()]);
});

it("commits a group's offsets only together with the records", async () => {
  await createTopic("offsets", 1);
  const producer = transactional("offsets-1");
  const admin = kafka.admin();
  await Promise.all([producer.connect(), admin.connect()]);
  const committed = async (): Promise<string> => {
    const [topic] = await admin.fetchOffsets({ groupId: "processor", topics: ["offsets"] });
    return topic!.partitions[0]!.offset;
  };
  const end = async (offset: string, how: "commit" | "abort"): Promise<void> => {
    const transaction = await producer.transaction();
    await transaction.send({ topic: "offsets", messages: [{ value: offset }] });
    const topics = [{ topic: "offsets", partitions: [{ partition: 0, offset }] }];
    await transaction.sendOffsets({ consumerGroupId: "processor", topics });
    await transaction[how]();
  };
  await end("5", "commit");
  await until(async () => (await committed()) === "5");
  await end("9", "abort");
  await end("7", "commit");
  await until(async () => (await committed()) === "7");
  await Promise.all([producer.disconnect(), admin.disconnect()]);
});

it("fences a producer when another one takes its transactional id, and aborts its open transaction", async () => {
  await createTopic("fenced", 1);
  const old = transactional("fenced-1");
  await old.connect();
  const left = await old.transaction();
  await left.send({ topic: "fenced", messages: [{ value: "of the zombie" }] });
  const successor = transactional("fenced-1");
  await successor.connect();
  const transaction = await successor.transaction();
  await transaction.send({ topic: "fenced", messages: [{ value: "of its successor" }] });
  await transaction.commit();
  await expect(left.send({ topic: "fenced", messages: [{ value: "too late" }] })).rejects.toThrow();
  await expect(left.commit()).rejects.toThrow();
  expect(await read("fenced", 1)).toEqual(["of its successor"]);
  await Promise.all([old.disconnect().catch(() => undefined), successor.disconnect()]);
});
