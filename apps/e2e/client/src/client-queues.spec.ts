import {
  type Admin,
  createAdmin,
  createProducer,
  createShareConsumer,
  createWorker,
  json,
  KafkaError,
  type Producer,
  RejectedJobError,
  type ShareConsumer,
  type ShareRecord,
  text,
  type WorkerOptions,
} from "@moldau/client";
import { isApacheKafka, simulateDelay, until, useStallFreeTime } from "@moldau/e2e-support";
import { deadLetterOrigin, readQueue, redrive } from "@moldau/inspect";
import { startCluster, type TestCluster } from "@moldau/testkit";

useStallFreeTime();

// Share consumers, workers and dead letters. Each test has a topic and a share group of the same name.

const LOCK_MS = 2_000;

let cluster: TestCluster;
let admin: Admin;
let producer: Producer;
beforeAll(async () => {
  cluster = await startCluster({ brokers: 2, config: { "group.share.min.record.lock.duration.ms": "1000" } });
  admin = createAdmin({ bootstrap: cluster.bootstrap });
  producer = createProducer({ bootstrap: cluster.bootstrap });
});
afterAll(async () => {
  await Promise.all([admin.close(), producer.close()]);
  await cluster.stop();
});

async function queue(name: string, jobs: number, { partitions = 1, settings = {} } = {}): Promise<void> {
  await admin.createTopic({ name, partitions });
  if (Object.keys(settings).length > 0) await admin.alterConfigs({ type: "group", name }, settings);
  const record = (n: number) => ({ topic: name, partition: n % partitions, value: `${n}`, headers: { own: "yes" } });
  await producer.send(Array.from({ length: jobs }, (_, n) => record(n)));
}

function memberOf(name: string) {
  return { bootstrap: cluster.bootstrap, groupId: name, offsetReset: "earliest" as const, maxWaitMs: 100 };
}

function workerOf(name: string, more: Partial<WorkerOptions<string | null, number>> = {}) {
  return createWorker({ ...memberOf(name), topics: [name], key: text, value: json<number>(), onFailure() {}, ...more });
}

async function receive(consumer: ShareConsumer, count: number): Promise<ShareRecord[]> {
  const records: ShareRecord[] = [];
  while (records.length < count) records.push(...(await consumer.poll(1_000, count - records.length)));
  return records;
}

const lagOf = async (name: string) => (await readQueue(admin, name, Date.now()))?.lag;
const deliveries = (records: ShareRecord[]) => records.map(({ offset, deliveryCount }) => [offset, deliveryCount]);

it.concurrent("two workers share the jobs of several brokers, and run each job once", async () => {
  await queue("shared", 600, { partitions: 2 });
  const seen: number[] = [];
  const most = [0, 0];
  const workers = most.map(() => workerOf("shared", { concurrency: 8 }));
  const runs = workers.map((worker, index) => {
    let running = 0;
    return worker.run(async ({ value }) => {
      most[index] = Math.max(most[index]!, ++running);
      await simulateDelay(2);
      running--;
      seen.push(value);
    });
  });
  await until(() => seen.length >= 600);
  await Promise.all([...workers.map((worker) => worker.close()), ...runs]);
  expect(seen.sort((a, b) => a - b)).toEqual(Array.from({ length: 600 }, (_, n) => n));
  expect(Math.max(...most)).toBe(8);
  expect(await readQueue(admin, "shared", Date.now())).toMatchObject({ state: "Empty", lag: 0, oldestSeconds: 0 });
});

it.concurrent("a job that throws is retried, a rejected one becomes a dead letter, and can be sent back", async () => {
  const topic = "dlq.failing";
  await admin.createTopic({ name: topic, configs: { "errors.deadletterqueue.group.enable": "true" } });
  await queue("failing", 3, { settings: { "errors.deadletterqueue.topic.name": topic } });
  const attempts: string[] = [];
  const failures: number[] = [];
  await using worker = workerOf("failing", { onFailure: ({ offset }) => failures.push(offset) });
  const running = worker.run(({ value, deliveryCount, offset, headers }) => {
    attempts.push(`${value}#${deliveryCount} ${headers.map(({ name }) => name).join()}`);
    if (offset === 0 && deliveryCount < 3) throw new Error("not yet");
    if (offset === 1) throw new RejectedJobError("never");
  });
  const failed = async () => (await readQueue(admin, "failing", Date.now()))?.deadLetters?.records;
  await until(async () => (await failed()) === 1 && attempts.length === 5);
  expect(attempts.sort()).toEqual(["0#1 own", "0#2 own", "0#3 own", "1#1 own", "2#1 own"]);
  expect(failures.sort()).toEqual([0, 0, 1]);
  const [letter] = (await admin.readRecords({ topic, partition: 0, offset: 0 }, { bytesMax: 1 })).records;
  const [source] = await admin.describeTopics(["failing"]);
  const header = letter!.headers.find(({ name }) => name === "__dlq.errors.topic.id");
  if (!isApacheKafka) expect(Buffer.from(header!.value!).toString()).toBe(source!.topicId);

  expect(await redrive({ admin, producer }, { topic, groupId: "failing" })).toMatchObject({ sent: 1, skipped: 0 });
  await until(() => attempts.length === 6);
  expect(attempts[5]).toBe("1#1 own,moldau.redrive.count");
  expect(await failed()).toBe(0);
  expect(await redrive({ admin, producer }, { topic })).toMatchObject({ sent: 0, skipped: 0 });
  await worker.close();
  await running;
});

it.concurrent("a queue's summary reports a dead-letter topic that would not work, before a job fails", async () => {
  await queue("unready", 1, { settings: { "errors.deadletterqueue.topic.name": "dlq.unready" } });
  await admin.alterShareGroupOffsets("unready", [{ topic: "unready", partition: 0, offset: 0 }]);
  const reports = (problem: string) => async () =>
    (await readQueue(admin, "unready", Date.now()))?.deadLetterProblem?.includes(problem) === true;
  await until(reports("dlq.unready does not exist"));
  await admin.createTopic({ name: "dlq.unready" });
  await until(reports("dlq.unready accepts no dead letters"));

  const describeConfigs = () => Promise.reject(new Error("not authorized"));
  expect(
    await readQueue(Object.create(admin, { describeConfigs: { value: describeConfigs } }) as Admin, "unready", 0),
  ).toMatchObject({
    deadLetters: null,
    deadLetterProblem: "the failed jobs cannot be counted: not authorized",
  });
});

it.concurrent("a job keeps its lock for longer than the lock duration, also during a graceful stop", async () => {
  await queue("long-job", 1, { settings: { "share.record.lock.duration.ms": `${LOCK_MS}` } });
  const warnings: string[] = [];
  const worker = workerOf("long-job", { onWarning: (message) => warnings.push(message) });
  let isAborted: boolean | undefined;
  await worker.run(async (_job, { signal }) => {
    void worker.close();
    await simulateDelay(1.2 * LOCK_MS);
    isAborted = signal.aborted;
  });
  expect({ isAborted, warnings }).toEqual({ isAborted: false, warnings: [] });
  expect(await lagOf("long-job")).toBe(0);
});

it.concurrent("a stop aborts and releases a job that outlasts its timeout, and a slow worker hoards no jobs", async () => {
  await queue("stuck", 3);
  const stop = new AbortController();
  const worker = workerOf("stuck", { signal: stop.signal, stopTimeoutMs: 50, onWarning() {} });
  let jobSignal: AbortSignal | undefined;
  await worker.run((_job, { signal }) => {
    jobSignal = signal;
    stop.abort();
    return new Promise(() => undefined);
  });
  expect(jobSignal?.aborted).toBe(true);
  await using consumer = createShareConsumer(memberOf("stuck"));
  await consumer.subscribe(["stuck"]);
  expect(deliveries(await receive(consumer, 3)).sort()).toEqual([
    // Apache Kafka counts a released delivery as an attempt.
    [0, isApacheKafka ? 2 : 1],
    [1, 1],
    [2, 1],
  ]);
});

it.concurrent("a share consumer acknowledges single records, and reports a lock that has expired", async () => {
  await queue("manual", 4, { settings: { "share.record.lock.duration.ms": `${LOCK_MS}` } });
  const outcomes: string[] = [];
  await using consumer = createShareConsumer({
    ...memberOf("manual"),
    onWarning() {},
    onAcknowledged: ({ firstOffset, type, error }) => outcomes.push(`${type} ${firstOffset} ${error?.code ?? "ok"}`),
  });
  await consumer.subscribe(["manual"]);
  const [accepted, released, rejected, late] = await receive(consumer, 4);
  consumer.acknowledge(rejected!, "reject");
  consumer.acknowledge(released!, "release");
  consumer.acknowledge(accepted!);
  expect(() => consumer.acknowledge(accepted!)).toThrow("already acknowledged");
  await consumer.commit();
  expect(outcomes).toEqual(["accept 0 ok", "release 1 ok", "reject 2 ok"]);
  for (const expected of [1, 3]) {
    const records = await receive(consumer, 1);
    expect(deliveries(records)).toEqual([[expected, 2]]);
    consumer.acknowledge(records[0]!);
    await consumer.commit();
  }
  consumer.acknowledge(late!);
  await expect(consumer.commit()).rejects.toMatchObject({ code: KafkaError.INVALID_RECORD_STATE });
  expect(await lagOf("manual")).toBe(0);
  if (isApacheKafka) return;
  expect(await cluster.metrics()).toMatch(/^moldau_share_group_dropped_records_total\{.*group="manual".*\} 1$/m);
});

it.concurrent("a new group starts at the beginning, reports deleted records, and can be reset", async () => {
  await queue("late", 5);
  const warnings: string[] = [];
  const options = { ...memberOf("late"), offsetReset: undefined, onWarning: (line: string) => warnings.push(line) };
  const first = createShareConsumer(options);
  await first.subscribe(["late"]);
  const late = { topic: "late", partition: 0 };
  const [oldest] = await receive(first, 1);
  expect([oldest!.offset, warnings]).toEqual([0, []]);
  first.acknowledge(oldest!);
  await first.commit();
  await admin.deleteRecords([{ ...late, beforeOffset: 2 }]);
  expect(deliveries(await receive(first, 1))).toEqual([[2, 1]]);
  expect(warnings).toEqual(
    isApacheKafka ? [] : [expect.stringContaining("1 unfinished records of late-0 were deleted")],
  );
  const [group] = await admin.describeShareGroups(["late"]);
  expect(group!.members.map(({ assignment }) => assignment)).toEqual([[{ topic: "late", partitions: [0] }]]);
  const reset = () => admin.alterShareGroupOffsets("late", [{ ...late, offset: 2 }]);
  await expect(reset()).rejects.toMatchObject({ code: KafkaError.NON_EMPTY_GROUP });
  await first.close();

  expect(await reset()).toEqual([{ ...late, error: null }]);
  const second = createShareConsumer(options);
  await second.subscribe(["late"]);
  expect(deliveries(await receive(second, 1))).toEqual([[2, 1]]);
  await second.close();
  expect(await admin.deleteShareGroupOffsets("late", ["late"])).toEqual([{ topic: "late", error: null }]);
  await admin.deleteGroup("late");
  expect(await readQueue(admin, "late", Date.now())).toBeUndefined();
});

it.concurrent("a worker fails if its group is a consumer group", async () => {
  await queue("taken", 1);
  await admin.commitOffsets("taken", [{ topic: "taken", partition: 0, offset: 0 }]);
  await expect(workerOf("taken").run(() => undefined)).rejects.toThrow(/share group taken.*choose another groupId/);
  await expect(admin.describeTopics(["dlq.taken"])).rejects.toThrow("dlq.taken");
});

it.concurrent("a worker gives its group a queue's settings, and keeps those that the group has", async () => {
  const group = { type: "group", name: "plain:jobs" } as const;
  await queue("plain", 1);
  await admin.alterConfigs(group, { "share.isolation.level": "read_uncommitted" });
  await using worker = workerOf("plain", { groupId: group.name, offsetReset: undefined });
  void worker.run(() => Promise.reject(new RejectedJobError("never")));
  await until(async () => (await readQueue(admin, group.name, Date.now()))?.deadLetters?.records === 1);
  expect(
    Object.fromEntries((await admin.describeConfigs(group)).map(({ name, value }) => [name, value])),
  ).toMatchObject({
    "share.isolation.level": "read_uncommitted",
    "errors.deadletterqueue.topic.name": "dlq.plain_jobs",
    ...(!isApacheKafka && { "moldau.share.retry.backoff.ms": "1000" }),
  });
});

it.concurrent("a created queue counts its jobs before the first worker, and keeps its settings", async () => {
  await admin.createQueue({ name: "created", attempts: 3, backoffMs: 10 });
  await producer.send({ topic: "created", value: "1" });
  await admin.pauseQueue("created");
  expect(await admin.createQueue({ name: "created" })).toEqual({ groupId: "created", topics: ["created"] });
  const entries = await admin.describeConfigs({ type: "group", name: "created" });
  expect(Object.fromEntries(entries.map(({ name, value }) => [name, value]))).toMatchObject({
    "share.delivery.count.limit": "3",
    "moldau.share.retry.backoff.ms": "10",
    "share.isolation.level": "read_committed",
  });
  expect(await readQueue(admin, "created", Date.now())).toMatchObject({
    waiting: 1,
    isPaused: true,
    deadLetterProblem: null,
  });
  await using consumer = createShareConsumer(memberOf("created"));
  await consumer.subscribe(["created"]);
  expect(await consumer.poll(300)).toEqual([]);
  await admin.resumeQueue("created");
  expect(deliveries(await receive(consumer, 1))).toEqual([[0, 1]]);
  await expect(admin.pauseQueue("misspelled")).rejects.toThrow("there is no share group misspelled");
  await admin.createTopic({ name: "compacted", configs: { "cleanup.policy": "compact" } });
  await expect(admin.createQueue({ name: "compacted" })).rejects.toThrow("compacted, which deletes jobs");
});

it.concurrent("a delay header works in a compressed batch, and a timeout ends a handler that ignores it", async () => {
  const { topics } = await admin.createQueue({ name: "timed", partitions: 1, attempts: 2, backoffMs: 0 });
  await using compressing = createProducer({ bootstrap: cluster.bootstrap, compression: "gzip" });
  await compressing.send([
    { topic: "timed", value: "0", headers: { "moldau.delay.ms": "3600000" } },
    { topic: "timed", value: "1" },
  ]);
  await using worker = workerOf("timed", { topics, jobTimeoutMs: 20 });
  void worker.run(() => new Promise(() => undefined));
  const [letter] = await cluster.waitForRecords("dlq.timed", 1);
  expect(deadLetterOrigin(letter!)).toMatchObject({
    offset: 1,
    error: "JobTimeoutError: the handler has not finished within jobTimeoutMs (20)",
  });
  expect(await readQueue(admin, "timed", Date.now())).toMatchObject({ delayed: 1, waiting: 0 });
});

it.concurrent("a slow deserializer does not use up the time limit of the handler", async () => {
  await queue("slow-decoding", 1);
  const value = { serialize: () => null, deserialize: () => simulateDelay(100, 7) };
  const failures: unknown[] = [];
  const worker = workerOf("slow-decoding", { value, jobTimeoutMs: 10, onFailure: (_, error) => failures.push(error) });
  await worker.run(() => void worker.close());
  expect([failures, await lagOf("slow-decoding")]).toEqual([[], 0]);
});
