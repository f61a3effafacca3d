// npm run verify -- schedules-cost
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { createAdmin, createConsumer } from "@moldau/client";
import { startCluster, type TestCluster } from "@moldau/testkit";
import { build } from "esbuild";
import type { Order, Usage } from "./application";

const HELP = `Measures a process with many schedules that are due at the same time. It reports whether the goal of 10 connections and 150 MB is met.

  npm run verify -- schedules-cost [--schedules 10000] [--brokers 3] [--instances 1]`;
const TOPIC = "reminders";
const GOALS = [
  { title: "10 connections", isMet: ({ connectionsMax }: Usage) => connectionsMax <= 10 },
  { title: "150 MB", isMet: ({ rssBytesMax }: Usage) => rssBytesMax <= 150e6 },
];
/** The schedules are due this long after their start has begun, and then once an hour. */
const LEAD_MS_PER_SCHEDULE = 8;

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: { schedules: text, brokers: text, instances: text, help: { type: "boolean" } },
});
const { schedules = "10000", brokers = "3", instances = "1" } = values;
if (values.help || ![schedules, brokers, instances].every((each) => /^[1-9]\d*$/.test(each))) {
  console.log(HELP);
  process.exit(values.help ? 0 : 2);
}

/** A bundle, because a loader of TypeScript would need more memory than the schedules. */
async function bundleApplication(directory: string): Promise<string> {
  symlinkSync(join(__dirname, "../../../node_modules"), join(directory, "node_modules"), "junction");
  const outfile = join(directory, "application.cjs");
  const external = ["croner", "@opentelemetry/api", "*.node"];
  const entryPoints = [join(__dirname, "application.ts")];
  await build({ entryPoints, outfile, bundle: true, platform: "node", conditions: ["@moldau/source"], external });
  return outfile;
}

async function ask(child: ChildProcess, message: Order | "report", what: string): Promise<Usage> {
  const startedMs = Date.now();
  child.send(message);
  const [usage] = (await once(child, "message")) as [Usage];
  const { connectionsMax, rssBytesMax, cpuMs } = usage;
  const took = message === "report" ? "" : ` in ${seconds(Date.now() - startedMs)}`;
  console.log(
    `${what}${took}: ${connectionsMax} connections, ${Math.round(rssBytesMax / 1e6)} MB, CPU ${seconds(cpuMs)}`,
  );
  return usage;
}

async function awaitJobs({ client }: TestCluster, count: number): Promise<void> {
  await using consumer = createConsumer({ ...client, isolation: "read_committed" });
  await consumer.assign([{ topic: TOPIC, partition: 0, offset: 0 }]);
  const values = new Set<string>();
  while (values.size < count) {
    for (const { value } of await consumer.poll(1_000)) {
      if (values.has(String(value))) throw new Error(`the job ${String(value)} is repeated`);
      values.add(String(value));
    }
  }
}

const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`;

async function measure(cluster: TestCluster, children: readonly ChildProcess[]): Promise<void> {
  await using admin = createAdmin(cluster.client);
  await admin.createTopic({ name: TOPIC, partitions: 1, replicationFactor: Math.min(3, Number(brokers)) });
  const count = Number(schedules);
  const due = new Date(Date.now() + 5_000 + count * children.length * LEAD_MS_PER_SCHEDULE);
  const cron = `${due.getUTCSeconds()} ${due.getUTCMinutes()} * * * *`;
  const order = { bootstrap: cluster.client.bootstrap, topic: TOPIC, count, cron, timeZone: "Europe/Prague" };
  for (const child of children) await ask(child, order, `${count} schedules started`);
  if (Date.now() > due.getTime()) {
    console.log("not measured: the schedules were due before all had started; use an idle machine");
    return;
  }
  await awaitJobs(cluster, count);
  console.log(`the last job arrived ${seconds(Date.now() - due.getTime() + due.getUTCMilliseconds())} after its time`);
  const usages: Usage[] = [];
  for (const child of children) usages.push(await ask(child, "report", "in all"));
  for (const { title, isMet } of GOALS) console.log(`goal of ${title}: ${usages.every(isMet) ? "met" : "missed"}`);
}

async function main(): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), "moldau-schedules-cost-"));
  const program = await bundleApplication(directory);
  const cluster = await startCluster({ brokers: Number(brokers) });
  const children = Array.from({ length: Number(instances) }, () => fork(program, { execArgv: [] }));
  try {
    await measure(cluster, children);
  } finally {
    for (const child of children) child.kill();
    await cluster.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

void main();
