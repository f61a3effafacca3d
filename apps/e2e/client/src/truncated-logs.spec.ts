// One power failure takes the records "c" and "d" from several topics, each of which another kind of consumer has read.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type Consumer,
  type ConsumerOptions,
  createAdmin,
  createConsumer,
  createProducer,
  KafkaError,
  LogTruncationError,
} from "@moldau/client";
import { eventually, freePort, markLogEnds, until } from "@moldau/e2e-support";
import { Kafka, logLevel } from "@moldau/kafkajs";
import { startCluster, type TestCluster } from "@moldau/testkit";

jest.setTimeout(60_000);

const NEW = ["x", "y", "z"];
const dataDir = mkdtempSync(join(tmpdir(), "moldau-truncation-"));
let cluster: TestCluster;
const closers: (() => Promise<void>)[] = [];
const truncationOf = (topic: string) => ({ topic, partition: 0, offset: 4, divergingOffset: 2 });

async function write(topics: readonly string[], values: readonly string[]): Promise<void> {
  await using producer = createProducer({ ...cluster.client, lingerMs: 0 });
  await producer.sendAll(topics.flatMap((topic) => values.map((value) => ({ topic, partition: 0, value }))));
}

async function open(topic: string, more: Partial<ConsumerOptions> = {}): Promise<Consumer> {
  const consumer = createConsumer({
    ...cluster.client,
    groupId: topic,
    offsetReset: "earliest",
    maxWaitMs: 50,
    ...more,
  });
  closers.push(() => consumer.close());
  await consumer.assign([{ topic, partition: 0, offset: "committed" }]);
  return consumer;
}

async function readTo(consumer: Consumer, last: string): Promise<string[]> {
  const values: string[] = [];
  while (!values.includes(last)) for (const { value } of await consumer.poll(100)) values.push(String(value));
  return values;
}

async function readWithKafkajs(last: string): Promise<{ values: string[]; errors: string[] }> {
  const values: string[] = [];
  const errors: string[] = [];
  const logCreator = () => (entry: { log: { message: string } }) => void errors.push(entry.log.message);
  const kafka = new Kafka({ brokers: [...cluster.bootstrap], logLevel: logLevel.ERROR, logCreator });
  const consumer = kafka.consumer({ groupId: "kafkajs", maxWaitTimeInMs: 50 });
  await consumer.connect();
  await consumer.subscribe({ topic: "kafkajs", fromBeginning: true });
  await consumer.run({ eachMessage: ({ message }) => Promise.resolve(void values.push(String(message.value))) });
  await until(last, () => values.includes(last)).finally(() => consumer.disconnect());
  return { values, errors };
}

const loop = { values: [] as string[], onTruncated: jest.fn() };

beforeAll(async () => {
  const options = { direct: true, dataDir, config: { listeners: `PLAINTEXT://127.0.0.1:${await freePort()}` } };
  cluster = await startCluster(options);
  const committed = ["resumed", "rejected", "sought", "intact", "short"];
  const topics = [...committed, "loop", "kafkajs"];
  await cluster.createTopics(
    Object.fromEntries(topics.map((topic) => [topic, { partitions: 1, records: ["a", "b"] }])),
  );
  const damaged = topics.filter((topic) => topic !== "intact").map((topic) => `${topic}-0`);
  const loseEnds = markLogEnds(cluster.dataDir, damaged);
  await write(topics, ["c", "d"]);
  for (const topic of committed) {
    const consumer = await open(topic);
    await readTo(consumer, "d");
    await consumer.close({ commit: true });
  }
  await readWithKafkajs("d");
  const looping = await open("loop", { onTruncated: loop.onTruncated });
  void looping.each(({ value }) => void loop.values.push(String(value)));
  await until("the loop", () => loop.values.includes("d"));
  await cluster.stop();
  loseEnds();
  cluster = await startCluster(options);
  await write(
    topics.filter((topic) => topic !== "short"),
    NEW,
  );
});

afterAll(async () => {
  await Promise.all(closers.map((close) => close()));
  await cluster.stop();
  rmSync(dataDir, { recursive: true, force: true });
});

it("a group continues at the first lost offset, with an event and a warning", async () => {
  const warned = jest.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  const onEvent = jest.fn();
  const consumer = await open("resumed", { onEvent, offsetReset: "none" });
  expect(await readTo(consumer, "z")).toEqual(NEW);
  expect(onEvent).toHaveBeenCalledWith({ type: "truncated", ...truncationOf("resumed") });
  expect(warned.mock.calls).toEqual([[expect.stringMatching(/resumed-0 was truncated.* 2 to 3$/), "MoldauWarning"]]);
  warned.mockRestore();
});

it("a running loop handles the records that have replaced the lost ones", async () => {
  await eventually(() => expect(loop.values).toEqual(["a", "b", "c", "d", ...NEW]));
  expect(loop.onTruncated.mock.calls).toEqual([[truncationOf("loop")]]);
});

it("a callback can reject the truncation, or choose the position", async () => {
  const rejecting = await open("rejected", {
    onTruncated(truncation) {
      throw new LogTruncationError(truncation);
    },
  });
  await expect(readTo(rejecting, "z")).rejects.toMatchObject({ truncation: truncationOf("rejected") });
  expect(rejecting.assignment()).toMatchObject([{ position: 4 }]);
  const seeking: Consumer = await open("sought", { onTruncated: (at) => seeking.seek({ ...at, offset: 1 }) });
  expect(await readTo(seeking, "z")).toEqual(["b", ...NEW]);
});

it("an offset beyond the end stays an error without a reset policy", async () => {
  const warned = jest.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  const consumer = await open("short", { offsetReset: "none" });
  await expect(readTo(consumer, "z")).rejects.toMatchObject({ code: KafkaError.OFFSET_OUT_OF_RANGE });
  warned.mockRestore();
});

it("a new leader of an intact log causes no report, nor does a commit after a seek", async () => {
  const onTruncated = jest.fn();
  const consumer = await open("intact", { onTruncated });
  consumer.seek({ topic: "intact", partition: 0, offset: 6 });
  await using admin = createAdmin(cluster.client);
  expect(await admin.findTruncations(await admin.committedOffsets("intact"))).toEqual([]);
  expect(await admin.findTruncations(await admin.committedOffsets("short"))).toEqual([truncationOf("short")]);
  await consumer.close({ commit: true });
  expect(await readTo(await open("intact", { onTruncated }), "z")).toEqual(["z"]);
  expect(onTruncated).not.toHaveBeenCalled();
});

it("moldau/kafkajs logs the truncation, and delivers the new messages", async () => {
  const errors = [expect.stringContaining("Continuing at offset 2, because the log of kafkajs-0 was truncated")];
  expect(await readWithKafkajs("z")).toEqual({ values: NEW, errors });
});
