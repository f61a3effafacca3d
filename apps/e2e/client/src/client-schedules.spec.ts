import { type Admin, createAdmin, createProducer, KafkaError, startSchedule } from "@moldau/client";
import { eventually, until } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";

// Schedules without a share group, so that the tests also run against Apache Kafka. Each test has a topic of its own.

jest.setTimeout(180_000);
const WAIT = { timeoutMs: 120_000 };
const YEARLY = "0 0 1 1 *";

let cluster: TestCluster;
let bootstrap: readonly string[];
let admin: Admin;
beforeAll(async () => {
  cluster = await startCluster({ config: { "transaction.state.log.num.partitions": "1" } });
  bootstrap = cluster.bootstrap;
  admin = createAdmin({ bootstrap });
});
afterAll(async () => {
  await admin.close();
  await cluster.stop();
});

async function jobsOf(topic: string) {
  const at = { topic, partition: 0, offset: 0 };
  const { records } = await admin.readRecords(at, { bytesMax: 1 << 20, isolation: "read_committed" });
  return [...records].map(({ value, headers }) => ({ value: String(value), time: String(headers.at(-1)!.value) }));
}

it.concurrent("a schedule is listed, paused, triggered, resumed and removed", async () => {
  const topic = "managed";
  await admin.createTopic({ name: topic, partitions: 1 });
  const queue = { groupId: "workers", topics: [topic] };
  const onWarning = jest.fn();
  const options = { bootstrap, name: "report", cron: YEARLY, value: "v", onWarning };
  await using schedule = await startSchedule({ ...options, queue });
  const [listed] = await admin.listSchedules(queue);
  expect(listed).toMatchObject({ topic, name: "report", cron: YEARLY, state: "active", lastRunMs: null });
  expect(new Date(listed!.nextRunMs!).toISOString()).toMatch(/-01-01T00:00:00.000Z$/);

  await admin.pauseSchedule(listed!);
  await using _restarted = await startSchedule({ ...options, ...queue });
  const { timeMs } = await admin.triggerSchedule(schedule);
  await eventually(async () =>
    expect(await jobsOf(topic)).toEqual([{ value: "v", time: new Date(timeMs).toISOString() }]),
  );
  expect(await admin.listSchedules(topic)).toMatchObject([{ state: "paused", lastRunMs: timeMs, nextRunMs: null }]);
  await admin.resumeSchedule(schedule);
  expect(await admin.listSchedules()).toContainEqual({ ...listed, lastRunMs: timeMs });

  await admin.removeSchedule(schedule);
  await until("both instances to close", () => onWarning.mock.calls.length === 2, WAIT);
  expect(onWarning).toHaveBeenLastCalledWith(expect.stringContaining("was removed"));
  expect(await admin.listSchedules(topic)).toEqual([]);
  await expect(admin.pauseSchedule(schedule)).rejects.toMatchObject({ code: KafkaError.RESOURCE_NOT_FOUND });
  await expect(admin.listSchedules("misspelled")).rejects.toThrow("topic misspelled");
  await expect(startSchedule({ ...options, groupId: "g", topics: ["a", "b"] })).rejects.toThrow("has the topics a, b");
});

it.concurrent("a foreign record hides no schedule, also after the topic is deleted", async () => {
  const topic = "trains";
  for (const name of [topic, `schedules.${topic}`]) await admin.createTopic({ name, partitions: 1 });
  await using producer = createProducer({ bootstrap });
  await producer.send(["22:05", '{"version":3}'].map((value) => ({ topic: `schedules.${topic}`, key: value, value })));
  await (await startSchedule({ bootstrap, topic, name: "report", cron: YEARLY })).close();
  expect(await admin.listSchedules(topic)).toMatchObject([{ name: "report" }]);
  expect(await admin.listSchedules()).toContainEqual(expect.objectContaining({ topic, name: "report" }));
  await admin.deleteTopic(topic);
  await eventually(async () => expect(await admin.listSchedules(topic)).toMatchObject([{ state: "orphaned" }]));
});

it.concurrent("a schedule returns to its instance's declaration after a canary", async () => {
  const topic = "canary";
  await admin.createTopic({ name: topic, partitions: 1 });
  const options = { bootstrap, topic, name: "tick", cron: "* * * * * *", onWarning() {} };
  await using _stable = await startSchedule({ ...options, value: "stable" });
  const lastIs = (value: string) =>
    until(`a job with ${value}`, async () => (await jobsOf(topic)).at(-1)?.value === value, WAIT);
  {
    await using _canary = await startSchedule({ ...options, clientId: "canary", value: "canary" });
    await lastIs("canary");
  }
  await lastIs("stable");
  const times = (await jobsOf(topic)).map(({ time }) => Date.parse(time));
  expect(times).toEqual(times.map((_, index) => times[0]! + 1_000 * index));
});

it.concurrent("schedules share their connections, and the last one closes them", async () => {
  const topic = "many";
  await admin.createTopic({ name: topic, partitions: 1 });
  const connections = { connected: 0, disconnected: 0 };
  const onEvent = ({ type }: { type: string }) => {
    if (type === "connected" || type === "disconnected") connections[type]++;
  };
  const start = (name: string) => startSchedule({ bootstrap, topic, name, cron: YEARLY, onEvent });
  const [last, ...others] = await Promise.all(Array.from({ length: 100 }, (_, index) => start(`user-${index}`)));
  expect(connections.connected).toBeLessThanOrEqual(10);
  await Promise.all(others.map((schedule) => schedule.close()));
  expect(connections.disconnected).toBeLessThan(connections.connected);
  await last!.close();
  await until(() => connections.disconnected === connections.connected);
});
