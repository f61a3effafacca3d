import { createAdmin, createProducer } from "@moldau/client";
import { freePorts } from "@moldau/e2e-support";
import { startCluster } from "@moldau/testkit";
import { type Description, post, RunningCommand } from "./testing/running-command";

let command: RunningCommand;
let cluster: Description;
beforeAll(async () => {
  command = RunningCommand.testCluster(["--mode", "split", "--brokers", "2", "--ready-ms", "60000"]);
  cluster = await command.ready();
}, 120_000);
afterAll(async () => {
  command.child.kill();
  await command.ended;
});

async function call(operation: string, fields?: object): Promise<unknown> {
  const { status, body } = await post(`${cluster.apiUrl}/${operation}`, fields);
  if (status >= 300) throw new Error(`${status} ${(body as { message: string }).message}`);
  return body;
}

async function shell(...args: string[]) {
  const run = RunningCommand.testCluster(args, { env: { ...process.env, MOLDAU_TEST_CLUSTER: cluster.apiUrl } });
  return { status: await run.ended, output: run.stdout + run.stderr };
}

it("describes an operation for each method of the testkit", async () => {
  await using local = await startCluster();
  const methods = Object.entries(local).flatMap(([name, value]) => (typeof value === "function" ? name : []));
  const { paths } = (await (await fetch(`${cluster.apiUrl}/openapi.json`)).json()) as { paths: object };
  expect(Object.keys(paths).sort()).toEqual(
    [...methods, "describe", "faultClear", "faultHits"].map((name) => `/${name}`).sort(),
  );
  expect(await call("describe")).toEqual(cluster);
});

it("keeps text and bytes exactly", async () => {
  const bytes = { base64: "/wA=" };
  const record = { key: "\uFEFFé", value: bytes, headers: { base64: ["Infinity", bytes] } };
  await call("createTopics", { topics: { exact: { records: [record, { value: null }] } } });
  const headers = record.headers.base64.map((value) => ({ name: "base64", value }));
  expect(await call("waitForRecords", { topic: "exact", count: 2 })).toMatchObject([
    { ...record, headers },
    { key: null, value: null },
  ]);
});

it("fails requests until the fault is cleared, and counts them", async () => {
  await call("createTopics", { topics: { faulty: {} } });
  const faultId = await call("failRequests", { api: "Produce", error: "INVALID_RECORD", count: "Infinity" });
  await using producer = createProducer({ bootstrap: cluster.bootstrap, idempotent: false });
  for (const value of ["1", "2"]) await expect(producer.send({ topic: "faulty", value })).rejects.toThrow();
  expect(await shell("fault-hits", String(faultId))).toEqual({ status: 0, output: "2\n" });
  await call("faultClear", { faultId });
  expect(await producer.send({ topic: "faulty", value: "3" })).toMatchObject({ offset: 0 });
});

it("moves a leader, kills its node, and starts it again in a reset", async () => {
  await call("createTopics", { topics: { moved: { records: ["tea"] } } });
  expect(await shell("move-leader", "moved", "--to", "2")).toEqual({ status: 0, output: "2\n" });
  expect(await shell("kill-node", "2")).toEqual({ status: 0, output: "" });
  expect(await call("leaderOf", { topic: "moved" })).toBe(1);
  await call("reset");
  await expect(call("startNode", { node: 2 })).rejects.toThrow("409 node 2 is already running");
  await using admin = createAdmin({ bootstrap: cluster.bootstrap });
  expect(await admin.listTopics()).toEqual([]);
});

it.each([
  [
    "waitForGroup",
    { groupId: "g", timeout: 60_000 },
    "400 the request has the unknown field timeout; it takes groupId",
  ],
  ["waitForRecords", { topic: "a", count: "1" }, "400 count must be integer"],
  ["createTopics", { topics: { a: { records: [{ value: { base64: "?" } }] } } }, "400 topics/a/records/0/value/base64"],
  ["waitForGroup", { groupId: "g", timeoutMs: 0 }, "409 after 0 ms"],
  ["failRequests", { api: "Produce", error: "NOT_LEADER_FOR_PARTITION" }, "did you mean NOT_LEADER_OR_FOLLOWER?"],
  ["failRequests", { api: "produce", error: "INVALID_RECORD" }, "400 api must be one of"],
  ["failRequests", { api: "Produce", error: "INVALID" }, "400 error must be the name"],
  ["delayRequests", { api: "Produce", delayMs: 1, count: 0 }, "400 count must be a positive"],
  ["waitForRecords", { topic: "a", count: -1 }, "400 waitForRecords needs the number"],
  ["reset", { all: true }, "400 the request has the unknown field all; it takes no fields"],
  ["faultHits", { faultId: 99 }, "409 there is no fault 99"],
  ["advertiseExternally", { addresses: ["a:1", "b:1"] }, "409 the cluster has no external listener"],
  ["failrequests", {}, "404 the API has no /failrequests; did you mean /failRequests?"],
  ["killNode?node=1", {}, "400 the API has no query parameters"],
])("rejects %s with %j", async (operation, fields, message) => {
  await expect(call(operation, fields)).rejects.toThrow(message);
});

it("rejects web pages, also one whose host name points at the API", async () => {
  for (const origin of ["https://example.com", "null", cluster.apiUrl]) {
    expect(await post(`${cluster.apiUrl}/describe`, {}, { origin })).toMatchObject({ status: 403 });
  }
  expect((await fetch(`${cluster.apiUrl}/describe`)).status).toBe(405);
});

it("reports a wrong command line with status 2, and a failure with status 1", async () => {
  const [closedPort] = await freePorts(1);
  const results = await Promise.all([
    shell("pytest"),
    shell("--brokers", "0"),
    shell("--sasl", '{"user":{}}'),
    shell("fail-requests", "--api", "Produce"),
    shell("--brokers", "3", "reset", "--", "pytest"),
    shell("reset", "--url", `http://127.0.0.1:${closedPort}`),
  ]);
  expect(results).toEqual([
    { status: 2, output: expect.stringContaining("write moldau test-cluster -- pytest") },
    { status: 2, output: "moldau: --brokers must be from 1 to 99\n" },
    { status: 2, output: expect.stringContaining("sasl must have required property 'users'") },
    { status: 2, output: expect.stringContaining("--error") },
    { status: 2, output: expect.stringContaining("reset calls a running cluster") },
    { status: 1, output: expect.stringContaining("cannot reach a test cluster") },
  ]);
});
