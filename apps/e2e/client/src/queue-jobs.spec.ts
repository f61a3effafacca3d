import {
  type Admin,
  createAdmin,
  createProducer,
  createWorker,
  type Producer,
  startSchedule,
  text,
} from "@moldau/client";
import { eventually, until, useStallFreeTime } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";

useStallFreeTime();

// Single jobs and schedules. Each test has a queue of its own.

const HOUR_MS = 3_600_000;

let cluster: TestCluster;
let admin: Admin;
let producer: Producer;
beforeAll(async () => {
  const config = { "transaction.state.log.num.partitions": "1" };
  cluster = await startCluster({ brokers: 2, tls: true, sasl: { users: { ada: "secret" } }, config });
  admin = createAdmin(cluster.client);
  producer = createProducer(cluster.client);
});
afterAll(async () => {
  await Promise.all([admin.close(), producer.close()]);
  await cluster.stop();
});

function workerOf(name: string, handler: (value: string | null) => unknown) {
  const worker = createWorker({ ...cluster.client, groupId: name, topics: [name], value: text, onFailure() {} });
  void worker.run(async ({ value }) => void (await handler(value)));
  return worker;
}

it.concurrent("lists jobs, and keeps a cancellation and an ended delay through a change of leader", async () => {
  const topic = "single";
  await admin.createQueue({ name: topic, partitions: 1, replicationFactor: 2 });
  const delays = { a: 0, b: 0, c: HOUR_MS, d: HOUR_MS };
  await producer.send(Object.entries(delays).map(([value, delayMs]) => ({ topic, value, delayMs })));
  const at = (offset: number) => ({ topic, partition: 0, offset });
  const listed = async (options = {}) =>
    (await admin.listJobs(topic, options)).map(({ value, state }) => `${String(value)} ${state}`);
  expect(await listed()).toEqual(["a waiting", "b waiting", "c delayed", "d delayed"]);
  expect(await listed({ after: at(0), limit: 2 })).toEqual(["b waiting", "c delayed"]);
  expect([await admin.runJobNow(topic, at(3)), await admin.cancelJob(topic, at(1))]).toEqual(["done", "done"]);
  await expect(admin.cancelJob(topic, at(4))).rejects.toThrow("no such offset");
  await expect(admin.cancelJob(topic, { ...at(0), topic: `dlq.${topic}` })).rejects.toThrow("does not read");
  await expect(admin.listJobs("misspelled")).rejects.toThrow("there is no share group misspelled");
  await cluster.moveLeader(topic);

  const seen: unknown[] = [];
  await using _worker = workerOf(topic, async (value) =>
    seen.push(value === "a" ? await admin.cancelJob(topic, at(0)) : value),
  );
  await until(async () => (await listed()).join() === "c delayed");
  await eventually(() =>
    expect(cluster.waitForGroup(topic, { timeoutMs: 500 })).rejects.toThrow("1 delayed (makeJobsDue"),
  );
  expect(await cluster.makeJobsDue(topic)).toBe(1);
  await cluster.waitForGroup(topic);
  expect([seen, await admin.cancelJob(topic, at(2))]).toEqual([["running", "d", "c"], "finished"]);
});

it.concurrent("gives a job one attempt, until the queue gets more", async () => {
  await admin.createQueue({ name: "once", attempts: 1 });
  await producer.send({ topic: "once", value: "a" });
  const handler = jest.fn(() => Promise.reject(new Error("planned")));
  await using _worker = workerOf("once", handler);
  await cluster.waitForRecords("dlq.once", 1);
  expect(handler).toHaveBeenCalledTimes(1);
  const setLimit = () => admin.alterConfigs({ type: "group", name: "once" }, { "share.delivery.count.limit": "4" });
  await expect(setLimit()).rejects.toThrow("no effect while moldau.share.single.attempt");
  await admin.createQueue({ name: "once", attempts: 3 });
  await setLimit();
});

it.concurrent("sends each occurrence of the latest declaration once, also when the testkit makes it due", async () => {
  const topic = "yearly";
  await admin.createQueue({ name: topic, partitions: 1 });
  const options = { ...cluster.client, topic, name: "report", cron: "0 0 1 1 *", timeZone: "Asia/Tokyo" };
  await using _first = await startSchedule({ ...options, value: "old" });
  await using _second = await startSchedule({ ...options, value: "new" });
  expect([await cluster.makeJobsDue(topic), await cluster.makeJobsDue(topic)]).toEqual([1, 1]);
  const jobs = (await admin.listJobs(topic)).map(({ value, headers }) =>
    [value, ...headers.map((each) => each.value)].join(" "),
  );
  const year = parseInt(jobs[0]!.split(" ")[2]!);
  expect(jobs).toEqual([year, year + 1].map((each) => `new report ${each}-12-31T15:00:00.000Z`));
  await expect(startSchedule({ ...options, timeZone: "Mars" })).rejects.toThrow("time zone Mars is invalid");
  await expect(startSchedule({ ...options, cron: "0 0 30 2 *" })).rejects.toThrow("no future occurrence");
  await expect(startSchedule({ ...options, cron: "2999-01-01T00:00:00" })).rejects.toThrow("with delayMs");
  await expect(startSchedule({ ...options, topic: "missing" })).rejects.toThrow("topic missing");
});

it.concurrent("lets a new declaration correct a value that the topic rejects", async () => {
  const topic = "corrected";
  await admin.createQueue({ name: topic, partitions: 1 });
  await admin.alterConfigs({ type: "topic", name: topic }, { "max.message.bytes": "1000" });
  const onWarning = jest.fn();
  const options = { ...cluster.client, topic, name: "report", cron: "* * * * * *", onWarning };
  {
    await using _rejected = await startSchedule({ ...options, value: "x".repeat(2_000) });
    await until(() => onWarning.mock.calls.length > 0);
    expect(onWarning).not.toHaveBeenCalledWith(expect.stringContaining("abortTransaction"));
  }
  await using _corrected = await startSchedule({ ...options, cron: "0 0 1 1 *", value: "short" });
  await eventually(async () => expect(String((await admin.listJobs(topic))[0]?.value)).toBe("short"));
});
