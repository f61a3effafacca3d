import type { Admin } from "@moldau/client";
import { run } from "../run";
import { FakeCluster } from "../testing/fake-cluster";
import { fakeTerminal } from "../testing/fake-terminal";

const at = { topic: "emails", partition: 0, offset: 7 };

async function moldau(args: string[], calls: object) {
  const cluster = new FakeCluster();
  const client = cluster.client();
  const createAdmin = (): Admin => Object.assign(client.createAdmin({ bootstrap: [] }), calls);
  jest.spyOn(cluster, "client").mockReturnValue({ ...client, createAdmin });
  const terminal = fakeTerminal(cluster);
  return { status: await run(["group", ...args], terminal), out: terminal.out().toString() };
}

it("prints a job's bytes without a loss, and without their control characters in a table", async () => {
  const record = { key: Buffer.from([0xff, 0x01]), value: Buffer.from("a\u001b[2J\nb"), timestampMs: 0 };
  const calls = { listJobs: async () => [{ ...at, ...record, state: "waiting", deliveryCount: 0, dueMs: null }] };
  expect((await moldau(["jobs", "emails"], calls)).out).toMatch(/emails:0:7 +waiting .* 0xff01 +a\\u001b\[2J\\nb/);
  expect(JSON.parse((await moldau(["jobs", "emails", "--output", "json"], calls)).out)).toMatchObject([
    { key: "ff01", keyEncoding: "hex", value: "a\u001b[2J\nb", valueEncoding: "utf8" },
  ]);
});

it.each([
  ["cancel-job", "cancelJob", "done", 0],
  ["run-job", "runJobNow", "running", 1],
])("%s calls %s, and after %s exits with status %i", async (command, method, outcome, status) => {
  const call = jest.fn(async () => outcome);
  expect(await moldau([command, "mailers", "emails:0:7"], { [method]: call })).toMatchObject({ status });
  expect(call).toHaveBeenCalledWith("mailers", at);
});

it("changes the named jobs at once, but all jobs in a state only with --execute", async () => {
  const cancelJobs = jest.fn(async (_: string, _jobs: unknown) => ({ done: 2, running: 1, finished: 0 }));
  const calls = {
    cancelJobs,
    countJobs: async (_: string, { state }: { state: string }) => (state === "delayed" ? 3 : 0),
  };
  const cancel = (...args: string[]) => moldau(["cancel-jobs", "mailers", ...args], calls);
  expect(await cancel()).toMatchObject({ status: 2 });
  expect(await cancel("--state", "all", "--id", "a")).toMatchObject({ status: 2 });
  expect((await cancel("--state", "delayed")).out).toContain("would cancel 3 jobs");
  expect(await cancel("--state", "all", "--execute")).toEqual({
    status: 0,
    out: "cancelled 2 jobs; not changed: 1 running\n",
  });
  expect(await cancel("emails:0:7", "--id", "a")).toMatchObject({ status: 1 });
  expect(cancelJobs.mock.calls.map(([, jobs]) => jobs)).toEqual([{ state: "all" }, [at, { jobId: "a" }]]);
});
