import { createAdmin, createProducer } from "@moldau/client";
import { eventually } from "@moldau/e2e-support";
import { startCluster, type TestCluster } from "@moldau/testkit";
import { doubled, events, running, taskConfigs } from "./testing/recording-runtime";
import { startTestWorker, type Status, type TestWorker, untilStates } from "./testing/start-test-worker";

jest.mock("@moldau/connect-tasks", () => ({
  ...jest.requireActual<object>("@moldau/connect-tasks"),
  createTaskRuntime: jest.requireActual<{ createRecordingRuntime: unknown }>("./testing/recording-runtime")
    .createRecordingRuntime,
}));

let cluster: TestCluster;
const workers: TestWorker[] = [];

async function start(keys: Record<string, string>): Promise<TestWorker> {
  workers.push(await startTestWorker(cluster.bootstrap, keys));
  return workers.at(-1)!;
}
const configOf = (tasks: number) => ({ "connector.class": "Recorded", "tasks.max": tasks });
const takeEvents = (): string[] => events.splice(0).sort();

beforeAll(async () => {
  cluster = await startCluster({ direct: true, config: { "transaction.state.log.num.partitions": "1" } });
});
afterEach(async () => {
  await Promise.all(workers.splice(0).map((worker) => worker.close()));
  takeEvents();
  expect([doubled, [...running]]).toEqual([[], []]);
});
afterAll(() => cluster.stop());

it("shares tasks, forwards requests, and moves only what must move", async () => {
  const first = await start({});
  await first.call("PUT /connectors/c/config", configOf(4));
  await untilStates(first.call, "c", "RUNNING RUNNING RUNNING RUNNING RUNNING");
  takeEvents();

  const second = await start({});
  await eventually(async () => {
    const { tasks } = (await second.call<Status>("GET /connectors/c/status")).body;
    expect(tasks.filter(({ state, worker_id }) => state === "RUNNING" && second.url.endsWith(worker_id))).toHaveLength(
      2,
    );
  });
  expect(takeEvents()).toEqual(["start c-2", "start c-3", "stop c-2", "stop c-3"]);
  expect((await second.call("GET /connectors/c/statistics")).body).toMatchObject({ records: 40, lag_seconds: 3 });
  expect((await first.call("POST /connectors/c/tasks/3/restart")).status).toBe(204);
  expect(takeEvents()).toEqual(["restart c-3"]);

  expect((await second.call("PUT /connectors/c/pause?forward=false")).status).toBe(409);
  expect((await second.call("PUT /connectors/c/pause")).status).toBe(202);
  await untilStates(first.call, "c", "PAUSED PAUSED PAUSED PAUSED PAUSED");
  await first.close();
  await untilStates(second.call, "c", "PAUSED PAUSED PAUSED PAUSED PAUSED");
  expect(takeEvents()).toEqual(["start c-0", "start c-1", "stop c-0", "stop c-1"]);

  expect((await second.call("DELETE /connectors/c")).status).toBe(204);
  await eventually(async () => expect((await second.call("GET /metrics")).text).toContain("moldau_connect_tasks 0"));
});

it("never shows the states of the previous configuration after a change", async () => {
  const { call } = await start({ "group.id": "changed" });
  await call("PUT /connectors/u/config", configOf(1));
  await untilStates(call, "u", "RUNNING RUNNING");
  takeEvents();
  await call("PATCH /connectors/u/config", { other: "value" });
  await untilStates(call, "u", "RUNNING RUNNING");
  expect(takeEvents()).toEqual(["start u-0", "stop u-0"]);
});

it("converts a stored sink of release 0.4, and keeps its keys when a user sends the former file", async () => {
  const file = { name: "old", "connector.class": "io.confluent.connect.jdbc.JdbcSinkConnector", "tasks.max": "1" };
  const converted = { ...file, "coercion.enabled": "true", "raw.encodings.enabled": "true" };
  await using admin = createAdmin({ bootstrap: cluster.bootstrap });
  await using producer = createProducer({ bootstrap: cluster.bootstrap });
  for (const name of ["stored-configs", "stored-status"])
    await admin.createTopic({ name, partitions: 1, configs: { "cleanup.policy": "compact" } });
  for (const [topic, key, value] of [
    ["stored-configs", "connector-old", { properties: file }],
    ["stored-configs", "task-old-0", { properties: file }],
    ["stored-configs", "commit-old", { tasks: 1 }],
    ["stored-status", "status-connector-old", { state: "UNASSIGNED", version: "0.4.0" }],
  ] as const)
    await producer.send({ topic, key, value: JSON.stringify(value) });

  const first = await start({ "group.id": "stored" });
  await eventually(async () =>
    expect((await first.call("GET /connectors/old/tasks")).body).toMatchObject([{ config: converted }]),
  );
  await untilStates(first.call, "old", "RUNNING RUNNING");
  expect((await taskConfigs.get("old-0")!()).properties).toMatchObject(converted);
  await first.close();

  // The status now has another version, so only the connector's record can keep the keys.
  const { call, logLines } = await start({ "group.id": "stored" });
  await untilStates(call, "old", "RUNNING RUNNING");
  expect((await call("PUT /connectors/old/config", file)).body).toMatchObject({ config: converted });
  expect(logLines.join()).toContain("raw.encodings.enabled stays true");
  expect(logLines.join()).not.toContain("converted the connector");
});

it("a new group fences the producers of earlier tasks before new ones start", async () => {
  const { call } = await start({ "group.id": "exact" });
  await call("PUT /connectors/e/config", configOf(2));
  await untilStates(call, "e", "RUNNING RUNNING RUNNING");
  expect(takeEvents()).toEqual(["start e-0", "start e-1"]);
  await call("PATCH /connectors/e/config", { "tasks.max": 1 });
  await eventually(() =>
    expect(events.filter((event) => !event.startsWith("stop"))).toEqual(["fence e 2", "start e-0"]),
  );
});
