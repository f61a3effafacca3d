// The only replica of a topic loses its disk in a cluster of separate processes, and its partition starts again at offset 0.
import { rmSync } from "node:fs";
import { join } from "node:path";
import { type Admin, createAdmin, createConsumer, createProducer, createWorker, text } from "@moldau/client";
import { eventually, until } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";
import { Kafka, logLevel } from "kafkajs";
import { runMoldau } from "./testing/run-moldau";

jest.setTimeout(420_000);

let cluster: TestCluster;
let admin: Admin;
let kafka: Kafka;
const moldau = async (line: string) => (await runMoldau(cluster, line)).output;
const numbered = (name: string, count: number) => Array.from({ length: count }, (_, i) => `${name}-${i}`);

beforeAll(async () => {
  const config = {
    "offsets.topic.num.partitions": "1",
    "share.coordinator.state.topic.num.partitions": "1",
    "group.initial.rebalance.delay.ms": "0",
  };
  cluster = await startCluster({ mode: "split", brokers: 3, readyMs: 90_000, config });
  admin = createAdmin(cluster.client);
  kafka = new Kafka({ brokers: [...cluster.bootstrap], logLevel: logLevel.NOTHING });
});
afterAll(async () => {
  await admin.close();
  await cluster.stop();
});

async function write(values: readonly string[]): Promise<void> {
  await using producer = createProducer(cluster.client);
  await producer.sendAll(values.map((value) => ({ topic: "pay", value })));
}

/** kafkajs does not know leader epochs, so it cannot notice a loss. */
async function consume(groupId: string) {
  const values: string[] = [];
  const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 100, heartbeatInterval: 300 });
  await consumer.connect();
  await consumer.subscribe({ topic: "pay", fromBeginning: true });
  await consumer.run({ eachMessage: ({ message }) => Promise.resolve(void values.push(String(message.value))) });
  return { values, consumer };
}

async function work(count: number): Promise<(string | null)[]> {
  const values: (string | null)[] = [];
  const worker = createWorker({
    ...cluster.client,
    groupId: "queue",
    topics: ["pay"],
    value: text,
    offsetReset: "earliest",
  });
  const running = worker.run(({ value }) => void values.push(value));
  await until(() => values.length >= count).finally(() => worker.close());
  await running;
  return values;
}

const committed = async (groupId: string) => (await admin.committedOffsets(groupId))[0]?.offset;

it("cuts the offsets of idle, running and share groups, but not after a kill, and names the groups", async () => {
  await admin.createTopic({ name: "pay", assignments: [[2]] });
  await write(numbered("old", 20));
  const [idle, running] = await Promise.all([consume("idle"), consume("running"), work(20)]);
  await until(async () => (await committed("idle")) === 20 && (await committed("running")) === 20);
  await idle.consumer.disconnect();
  // A paused consumer does not see the shorter log, and would continue at its old position.
  running.consumer.pause([{ topic: "pay" }]);

  await admin.commitOffsets("ahead", [{ topic: "pay", partition: 0, offset: 1_000 }]);
  await cluster.killNode(2);
  await cluster.startNode(2);
  await write(["old-20"]);
  expect(await committed("ahead")).toBe(1_000);
  expect((await admin.compareReplicas())!.losses).toEqual([]);
  await admin.deleteGroup("ahead");

  // Like librdkafka when it starts, kafkajs will continue these groups without validating their leader epochs.
  for (const groupId of ["epochs", "validating"]) {
    await using reader = createConsumer({ ...cluster.client, groupId, offsetReset: "earliest" });
    await reader.assign([{ topic: "pay", partition: 0, offset: "committed" }]);
    for (let count = 0; count < 21;) count += (await reader.poll(100)).length;
    await reader.commit();
  }

  await cluster.stopNode(2);
  rmSync(join(cluster.dataDir, "broker-2"), { recursive: true });
  await cluster.startNode(2);
  await eventually(async () => expect(await moldau("cluster replicas pay --stop-waiting")).toMatch(/pay-0: the most/));
  const news = numbered("new", 30);
  await write(news);
  await until(async () => (await committed("idle")) === 0);

  running.consumer.resume([{ topic: "pay" }]);
  const [resumed, jobs] = await Promise.all([consume("idle"), work(30)]);
  await until(() => resumed.values.includes("new-29"));
  await eventually(() => expect(running.values).toEqual(expect.arrayContaining(news)));
  await Promise.all([resumed.consumer.disconnect(), running.consumer.disconnect()]);
  expect(resumed.values).toEqual(news);
  expect(jobs.toSorted()).toEqual(news.toSorted());
  const unvalidated = await consume("epochs");
  await until(() => unvalidated.values.includes("new-29")).finally(() => unvalidated.consumer.disconnect());
  expect(unvalidated.values).toEqual(news);
  const onTruncated = jest.fn();
  await using validating = createConsumer({ ...cluster.client, groupId: "validating", onTruncated });
  await validating.assign([{ topic: "pay", partition: 0, offset: "committed" }]);
  await eventually(async () => expect(String((await validating.poll(100))[0]?.value)).toBe("new-0"));
  expect(onTruncated.mock.calls).toEqual([[{ topic: "pay", partition: 0, offset: 21, divergingOffset: 0 }]]);
  await eventually(async () => {
    const [loss, ...others] = (await admin.compareReplicas())!.losses!;
    expect([loss!.from, loss!.groups!.toSorted(), others]).toEqual([
      0,
      ["epochs", "idle", "queue", "running", "validating"],
      [],
    ]);
  });
  expect(await moldau("cluster health")).toMatch(/committed records are lost: offsets 0-\d+ of pay-0/);
  expect(await moldau("cluster replicas pay")).toMatch(/groups that had read the records: .*queue/);
});
