// Both clusters run a Connect worker all the time, and its sink writes to one file. The tests continue from each other.
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createConsumer, createProducer } from "@moldau/client";
import { callerOf, eventually, freePort, until } from "@moldau/e2e-support";
import { type Site, startTwoClusters } from "./two-clusters";

jest.setTimeout(180_000);

const launcher = join(__dirname, "../../../cli/bin/moldau.cjs");
const folder = mkdtempSync(join(tmpdir(), "moldau-one-writer-"));
const file = join(folder, "target");
const PATIENT = { timeoutMs: 60_000, intervalMs: 200 };
let a: Site, b: Site;

/** The primary's worker is a process, because the testkit's outlives a restart of its cluster. */
let worker: ChildProcess | undefined;
let workerUrl: string;

beforeAll(async () => {
  const config = { "connector.allowed.paths": folder, "offset.flush.interval.ms": "100" };
  [a, b] = await startTwoClusters({ registry: true, connect: { config } }, { registry: true });
  workerUrl = `http://127.0.0.1:${await freePort()}`;
  const keys = {
    ...config,
    listeners: workerUrl,
    "bootstrap.servers": a.cluster.bootstrap.join(),
    "group.id": "moldau-connect",
    "config.storage.topic": "_moldau-connect-configs",
    "offset.storage.topic": "_moldau-connect-offsets",
    "offset.storage.partitions": "1",
    "status.storage.topic": "_moldau-connect-status",
    "status.storage.partitions": "1",
  };
  const lines = Object.entries(keys).map(([key, value]) => `${key}=${value.replaceAll("\\", "/")}\n`);
  writeFileSync(join(folder, "worker.properties"), lines.join(""));
  await startWorker();
});
afterAll(async () => {
  await stopWorker();
  await Promise.all([a?.stop(), b?.stop()]);
  rmSync(folder, { recursive: true, force: true });
});

async function startWorker(): Promise<void> {
  worker = spawn(process.execPath, [launcher, "connect", "worker", join(folder, "worker.properties")], {
    stdio: "ignore",
  });
  await eventually(async () => expect((await fetch(`${workerUrl}/health`)).status).toBe(200), PATIENT);
}

async function stopWorker(): Promise<void> {
  if (worker?.kill()) await once(worker, "exit");
}

async function restartPrimary(): Promise<void> {
  await stopWorker();
  await a.cluster.restart();
  await startWorker();
}

function moldau({ cluster }: Site, line: string): Promise<{ status: unknown; text: string }> {
  const env = { MOLDAU_BOOTSTRAP: cluster.bootstrap.join() };
  return new Promise((resolve) =>
    execFile(process.execPath, [launcher, ...line.split(" ")], { env }, (error, out, err) =>
      resolve({ status: error === null ? 0 : error.code, text: out + err }),
    ),
  );
}

async function produce({ cluster }: Site, value: string): Promise<void> {
  await using producer = createProducer(cluster.client);
  await producer.send({ topic: "orders", value });
}

let hasFailed = false;
/** The later steps would only wait for their deadlines. */
function step(name: string, run: () => Promise<void>): void {
  test(name, async () => {
    if (hasFailed) throw new Error("not run, because an earlier step has failed");
    hasFailed = true;
    await run();
    hasFailed = false;
  });
}

const written = () => (existsSync(file) ? readFileSync(file, "utf8").split("\n").slice(0, -1) : []);
const untilWritten = (value: string) => eventually(() => expect(written()).toContain(value), PATIENT);
const check = ({ admin }: Site) => admin.mirror({ action: "check", topic: "_moldau-connect-configs" });
const failback = () => moldau(a, `mirror failback --source ${b.cluster.bootstrap.join()} --quiet-period 1s --yes`);

async function untilTaskWaits(reason: string): Promise<void> {
  const tasks = [{ state: "UNASSIGNED", trace: expect.stringContaining(reason) }];
  const status = () => callerOf(workerUrl)("GET /connectors/sink/status");
  await eventually(async () => expect((await status()).body).toMatchObject({ tasks }), PATIENT);
}

async function untilStandbyHasOffsets(): Promise<void> {
  const offsetOf = async ({ admin }: Site) => (await admin.committedOffsets("connect-sink"))[0]?.offset;
  const end = (await a.admin.listOffsets([{ topic: "orders", partition: 0 }], "latest")).get("orders-0");
  await eventually(async () => expect(await offsetOf(b)).toBe(end), PATIENT);
}

step("a primary starts its connectors when its standby confirms that it follows", async () => {
  await a.cluster.createTopics({ orders: { records: ["first"] } });
  const converter = { "value.converter": "org.apache.kafka.connect.storage.StringConverter" };
  const config = { "connector.class": "FileStreamSink", "topics.regex": "orders.*", file, ...converter };
  await callerOf(workerUrl)("PUT /connectors/sink/config", config);
  await untilWritten("first");
  await until(async () => (await b.admin.describeWorkloads())!.workloads.some(({ kind }) => kind === "connect"));
  const source = { bootstrap: [...a.cluster.bootstrap] };
  await b.admin.mirror({ action: "create", name: "site", source, isStandby: true, options: { primaryWaits: true } });
  await untilStandbyHasOffsets();
  expect(await moldau(b, "mirror status site --wait")).toMatchObject({ status: 0 });
  expect((await check(a)).standbys).toHaveLength(1);

  await b.admin.mirror({ action: "pause", name: "site" });
  await restartPrimary();
  await produce(a, "unmirrored");
  await untilWritten("unmirrored");
  expect((await check(a)).standbys).toMatchObject([{ mirror: "site", confirmed: 1, hasTakenOver: false }]);
});

step("a takeover does not stop a running primary, but one that returns waits", async () => {
  await b.failOver("site");
  await until(async () => (await check(a)).standbys![0]!.hasTakenOver);
  await produce(a, "rehearsed");
  await untilWritten("rehearsed");

  await restartPrimary();
  await produce(a, "late");
  await untilTaskWaits("has taken them over");
  // The source has responded during the failover, so the standby's connector is stopped.
  const standbyWorker = callerOf(b.cluster.connectUrl!);
  await eventually(async () => expect((await standbyWorker("PUT /connectors/sink/resume")).status).toBe(202), PATIENT);
  await produce(b, "second");
  await untilWritten("second");
  expect((await check(b)).term).toMatchObject({ replaces: [(await a.admin.describeCluster()).clusterId] });
  expect(written()).not.toContain("late");
});

step("a failback gives way to an application, and then ends with the standby following again", async () => {
  await using application = createConsumer({ ...b.cluster.client, groupId: "application", offsetReset: "earliest" });
  await application.subscribe(["orders"]);
  await until(async () => (await application.poll(100)).length > 0);
  await application.commit();
  expect(await failback()).toMatchObject({ status: 1, text: expect.stringMatching(/application[^]*repeat this/) });
  await produce(a, "forwarded");
  await untilWritten("forwarded");

  await application.close();
  expect(await failback()).toMatchObject({
    status: 0,
    text: expect.stringContaining("are in orders.unmirrored-1. Produce"),
  });
  expect(await failback()).toMatchObject({ status: 0, text: expect.stringContaining("nothing to take back") });
  expect((await a.admin.mirror({ action: "describe" })).mirrors).toEqual([]);
  await produce(a, "third");
  await untilWritten("third");
  await untilStandbyHasOffsets();
  expect(written()).toEqual(["first", "unmirrored", "rehearsed", "second", "forwarded", "third"]);
  expect((await check(a)).term!.sinceMs).toBeGreaterThan((await check(b)).term!.sinceMs);
});

for (const groupProtocol of ["classic", "consumer"] as const)
  step(`a pattern of a ${groupProtocol} group omits the records that were set aside`, async () => {
    expect(await a.read("orders.unmirrored-1")).toEqual(["1:unmirrored", "2:rehearsed", "3:late"]);
    for (const [pattern, topic] of [
      ["orders.*", "orders"],
      ["orders.unmirrored-.*", "orders.unmirrored-1"],
    ] as const) {
      await using consumer = createConsumer({
        ...a.cluster.client,
        groupId: `${groupProtocol}-${topic}`,
        groupProtocol,
      });
      await consumer.subscribe({ pattern });
      await until(async () => (await consumer.poll(100), consumer.assignment().length > 0));
      expect(consumer.assignment()).toMatchObject([{ topic }]);
    }
  });

step("a primary whose standby is silent waits for an operator", async () => {
  await until(async () => (await check(a)).standbys?.length);
  await b.stop();
  await restartPrimary();
  await produce(a, "fourth");
  await untilTaskWaits("has not confirmed");
  expect(written()).not.toContain("fourth");
  expect(await moldau(a, "mirror forget-standby site --yes")).toMatchObject({
    status: 0,
    text: expect.stringContaining("forgot"),
  });
  await untilWritten("fourth");
});
