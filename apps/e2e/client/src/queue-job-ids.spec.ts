import {
  type Admin,
  createAdmin,
  createProducer,
  createTransactionalProducer,
  createWorker,
  type Producer,
} from "@moldau/client";
import { eventually } from "@moldau/e2e-support";
import { readQueue, redrive } from "@moldau/inspect";
import { startCluster, type TestCluster } from "@moldau/testkit";

// Counts, job ids, and changes of many jobs. Each test has a queue of its own.

const HOUR_MS = 3_600_000;

let cluster: TestCluster;
let admin: Admin;
let producer: Producer;
beforeAll(async () => {
  const config = { "transaction.state.log.num.partitions": "1", "moldau.deduplication.bytes.max": "1000000" };
  cluster = await startCluster({ brokers: 2, tls: true, sasl: { users: { ada: "secret" } }, config });
  admin = createAdmin(cluster.client);
  producer = createProducer(cluster.client);
});
afterAll(async () => {
  await Promise.all([admin.close(), producer.close()]);
  await cluster.stop();
});

const countsOf = async (name: string) => (await admin.describeShareGroupOffsets(name))[0]!;
const some = <T>(length: number, make: (index: number) => T) => Array.from({ length }, (_, index) => make(index));

it.concurrent("counts jobs that no worker has fetched, also after a later one was cancelled", async () => {
  const topic = "counted";
  await admin.createQueue({ name: topic, partitions: 1, replicationFactor: 2 });
  await using inTransactions = createTransactionalProducer({ ...cluster.client, transactionalId: topic });
  for (const delayMs of [HOUR_MS, 0, HOUR_MS])
    await inTransactions.transaction(({ send }) => send({ topic, value: "x", delayMs }));
  const sent = await producer.send({ topic, value: "last" });
  await eventually(async () => expect(await countsOf(topic)).toMatchObject({ waiting: 2, delayed: 2, lag: 4 }));
  expect(await admin.cancelJob(topic, sent)).toBe("done");
  await cluster.moveLeader(topic);
  await eventually(async () => expect(await countsOf(topic)).toMatchObject({ waiting: 1, delayed: 2, lag: 3 }));
});

it.concurrent("drops duplicates through a change of leader, and tells where the job is", async () => {
  const topic = "unique";
  await admin.createQueue({ name: topic, partitions: 1, replicationFactor: 2, deduplicationMs: HOUR_MS });
  const job = (jobId?: string | number, more = {}) => ({ topic, value: "x", jobId, ...more });
  const at = (offset: number) => ({ partition: 0, offset });
  const duplicate = (offset: number) => ({ ...at(offset), isDuplicate: true });
  expect(await producer.send([job("a"), job("a"), job(), job(7)])).toEqual([at(0), duplicate(0), at(1), at(2)]);
  await cluster.moveLeader(topic);
  expect(await producer.send([job("7"), job("a", { deduplicationMs: 0 })])).toEqual([duplicate(2), at(3)]);
  await expect(producer.send(job("b", { deduplicationMs: 2 * HOUR_MS }))).rejects.toThrow("longer than the period");
  const malformed = { headers: { "moldau.deduplication.ms": "1h" } };
  await expect(producer.send(job("b", malformed))).rejects.toThrow("period must be from 0");

  expect(await admin.getJob(topic, 7)).toMatchObject({ jobId: "7", offset: 2, state: "waiting" });
  expect(await admin.cancelJobs(topic, [{ jobId: "a" }, { jobId: "none" }])).toEqual({
    done: 2,
    running: 0,
    finished: 1,
  });
  expect(await admin.getJob(topic, "a")).toBeUndefined();
  const ids: unknown[] = [];
  await using worker = createWorker({ ...cluster.client, groupId: topic, topics: [topic] });
  void worker.run(({ jobId }) => ids.push(jobId));
  await cluster.waitForGroup(topic);
  expect(ids).toEqual([undefined, "7"]);
});

it.concurrent("a job id deduplicates in a new queue, and is rejected where it would not", async () => {
  const sendTwice = async (topic: string) => {
    const job = { topic, value: "x", jobId: "a" };
    return (await producer.send([job, job])).map(({ isDuplicate = false }) => isDuplicate);
  };
  for (const name of ["prepared", "used"]) await admin.createTopic({ name, partitions: 1 });
  await producer.send({ topic: "used", value: "x" });
  for (const name of ["new", "prepared", "used"]) await admin.createQueue({ name, partitions: 1 });
  expect([await sendTwice("new"), await sendTwice("prepared")]).toEqual(some(2, () => [false, true]));
  await expect(sendTwice("used")).rejects.toThrow("topic used does not deduplicate by jobId");
  await expect(producer.send({ topic: "new", value: "x", jobId: 1.5 })).rejects.toThrow("jobId must be text");
  await admin.createQueue({ name: "used", deduplicationMs: 0 });
  await eventually(async () => expect(await sendTwice("used")).toEqual([false, false]));

  await admin.createQueue({ name: "new", retentionMs: 60_000 });
  const period = { name: "moldau.deduplication.ms", value: "60000" };
  expect(await admin.describeConfigs({ type: "topic", name: "new" })).toContainEqual(expect.objectContaining(period));
  await expect(admin.createQueue({ name: "new", deduplicationMs: HOUR_MS })).rejects.toThrow("raise retentionMs");
});

it.concurrent("finds the job of a queue that was created again, with its own delay", async () => {
  const topic = "recreated";
  const fill = async (value: string) => {
    await using creator = createAdmin(cluster.client);
    await using sender = createProducer(cluster.client);
    await creator.createQueue({ name: topic, partitions: 1 });
    await sender.sendAll(some(3, (jobId) => ({ topic, jobId, value, delayMs: jobId === 1 ? HOUR_MS : 0 })));
  };
  await using finder = createAdmin(cluster.client);
  await expect(finder.getJob(topic, 1)).rejects.toThrow("there is no share group");
  await fill("first");
  expect(await finder.getJob(topic, 0)).toMatchObject({ offset: 0, state: "waiting" });
  expect(await finder.getJob(topic, 1)).toMatchObject({ offset: 1, state: "delayed" });
  await admin.deleteTopic(topic);
  await admin.deleteGroup(topic);
  await fill("second");
  expect(String((await finder.getJob(topic, 2))?.value)).toBe("second");
});

it.concurrent("enqueue keeps the delay and the id of a job", async () => {
  const topic = "enqueued";
  const queue = await admin.createQueue({ name: topic, partitions: 1, deduplicationMs: HOUR_MS });
  await using enqueuing = createProducer(cluster.client);
  // Records are packed only when their topic is known.
  await enqueuing.send({ topic, value: "x" });
  const listener = { onAcknowledged: jest.fn(), onFailed: jest.fn() };
  for (const more of [{ delayMs: HOUR_MS }, { jobId: "a" }, { jobId: "a" }])
    enqueuing.enqueue({ topic, value: "x", ...more }, listener);
  await enqueuing.flush();
  expect(listener.onAcknowledged).toHaveBeenCalledTimes(3);
  expect(await admin.listJobs(queue)).toMatchObject([{ state: "waiting" }, { state: "delayed" }, { jobId: "a" }]);
});

it.concurrent("changes thousands of jobs by state and by id, and only those", async () => {
  const topic = "many";
  await admin.createQueue({ name: topic, partitions: 1, deduplicationMs: 0 });
  const job = (jobId: number) => ({ topic, value: "x", jobId, deduplicationMs: 0, delayMs: (jobId % 2) * HOUR_MS });
  await producer.send(some(3_000, job));
  await expect(admin.cancelJobs(topic, { states: "delayed" } as never)).rejects.toThrow("expected a list of jobs");
  expect(
    await admin.runJobsNow(
      topic,
      some(200, (i) => ({ jobId: 14 * i + 1 })),
    ),
  ).toMatchObject({ done: 200 });
  expect(await admin.cancelJobs(topic, { state: "delayed" })).toEqual({ done: 1_300, running: 0, finished: 0 });
  expect(await countsOf(topic)).toMatchObject({ waiting: 1_700, delayed: 0 });
  await expect(producer.send({ ...job(1), deduplicationMs: 1 })).rejects.toThrow("set deduplicationMs in createQueue");
});

it.concurrent("retries failed jobs by their ids, within their deduplication period", async () => {
  const topic = "failed";
  await admin.createQueue({ name: topic, partitions: 1, attempts: 1, deduplicationMs: HOUR_MS });
  await producer.send(["a", "b", "c"].map((jobId) => ({ topic, value: "x", jobId })));
  {
    await using worker = createWorker({ ...cluster.client, groupId: topic, topics: [topic], onFailure() {} });
    void worker.run(() => Promise.reject(new Error("planned")));
    await cluster.waitForGroup(topic);
  }
  const retry = (jobIds: string[]) => redrive({ admin, producer }, { groupId: topic, jobIds });
  await expect(retry(["a", "d"])).rejects.toThrow("no failed job with the id d");
  expect(await retry(["c", "a"])).toMatchObject({ sent: 2 });
  expect((await admin.listJobs(topic)).map(({ jobId }) => jobId)).toEqual(["a", "c"]);
  expect((await readQueue(admin, topic, Date.now()))?.deadLetters?.records).toBe(1);
  await expect(retry(["c"])).rejects.toThrow("no failed job with the id c");
  expect(await redrive({ admin, producer }, { groupId: topic })).toMatchObject({ sent: 1 });
  expect((await admin.listJobs(topic)).map(({ jobId }) => jobId)).toEqual(["a", "c", "b"]);
});

it("rejects further ids when their memory is used up, and forgets none", async () => {
  const topic = "full";
  await admin.createQueue({ name: topic, partitions: 1, deduplicationMs: HOUR_MS });
  await expect(producer.send(some(12_000, (jobId) => ({ topic, value: "", jobId })))).rejects.toThrow(
    "moldau.deduplication.bytes.max",
  );
  expect(await producer.send({ topic, value: "", jobId: 0 })).toMatchObject({ offset: 0, isDuplicate: true });
  expect(await producer.send({ topic, value: "without an id" })).not.toHaveProperty("isDuplicate");
});
