// npm run bench -- --clients: the project's client beside others for Node. Prints figures; fails only if a client could not take part.
//
// Each client loads the same cluster in a process of its own, in turns; ratios are those of one round. What counts first is CPU time: on a
// busy machine it is what a program has left for its own work.
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs, promisify } from "node:util";
import { createAdmin } from "@moldau/client";
import { Cluster } from "../../../verify/conformance/cluster.mjs";
import { median } from "../figures/statistics";
import { install, manifest, ownClient } from "./install";

const { values: options } = parseArgs({
  options: {
    rounds: { type: "string", default: "5" },
    port: { type: "string", default: "19092" },
    bootstrap: { type: "string" },
    only: { type: "string", default: "" },
    "install-only": { type: "boolean" },
    help: { type: "boolean", short: "h" },
  },
});
if (options.help) {
  console.log(`Compares moldau/client with kafkajs, @platformatic/kafka and @confluentinc/kafka-javascript: records per second of CPU time and of
time, small and large records, both ways, and the latency of single records. Installs the others on first use.

  --rounds N          rounds; in each one every client has its turn (default 5)
  --only TEXT         only the loads with this in their title, e.g. "10 KB" or produce
  --install-only      install the clients, and measure nothing
  --bootstrap H:P     measure against this cluster instead of one process of Moldau
  --port N            bootstrap port of that process (default 19092)`);
  process.exit(0);
}

const others = ["kafkajs", "@platformatic/kafka", "@confluentinc/kafka-javascript"] as const;
const call = promisify(execFile);

interface Result {
  records: number;
  seconds: number;
  cpuSeconds: number;
  p50Ms: number;
  p99Ms: number;
}

interface Load {
  title: string;
  role: "produce" | "consume" | "latency";
  recordBytes: number;
  records: number;
  perSend: number;
}

const loads: readonly Load[] = [
  { title: "produce, 100 B", role: "produce", recordBytes: 100, records: 300_000, perSend: 100 },
  { title: "consume, 100 B", role: "consume", recordBytes: 100, records: 300_000, perSend: 100 },
  { title: "produce, 10 KB", role: "produce", recordBytes: 10_000, records: 20_000, perSend: 10 },
  { title: "consume, 10 KB", role: "consume", recordBytes: 10_000, records: 20_000, perSend: 10 },
  { title: "one at a time, 100 B", role: "latency", recordBytes: 100, records: 300, perSend: 1 },
];

async function run(client: string, load: Load, more: object): Promise<Result | string> {
  const request = { client, ...load, inFlight: 5, modules: manifest, ...more };
  const env = { ...process.env, MOLDAU_CLIENT: ownClient };
  try {
    const { stdout } = await call(process.execPath, [join(__dirname, "load.mjs"), JSON.stringify(request)], {
      env,
      timeout: 120_000,
    });
    return JSON.parse(stdout.trim().split("\n").pop()!) as Result;
  } catch (error) {
    return (error as { stderr?: string }).stderr?.split("\n").find((line) => /Error/.test(line)) ?? String(error);
  }
}

/** Returns the exit status. */
async function main(): Promise<number> {
  await install();
  if (options["install-only"]) return 0;
  const dir = mkdtempSync(join(tmpdir(), "moldau-bench-"));
  const port = Number(options.port);
  const shape = { title: "one process", args: [], replicationFactor: 1 };
  const own = options.bootstrap === undefined ? new Cluster(shape, { dir, port, adminPort: port + 500 }) : undefined;
  try {
    await own?.start();
    const bootstrap = options.bootstrap ?? own!.bootstrap;
    const clients = ["moldau", ...others];
    const failed = new Map<string, string>();
    const figures = new Map<string, Result[]>();
    const rounds = Number(options.rounds);
    const admin = createAdmin({ bootstrap: [bootstrap] });
    for (let round = 0; round < rounds; round++) {
      const topics = new Set<string>();
      for (const load of loads.filter(({ title }) => title.includes(options.only))) {
        const topic = `bench-${load.role === "latency" ? load.role : load.recordBytes}-${round}`;
        if (!topics.has(topic)) {
          topics.add(topic);
          await admin.createTopic({ name: topic, partitions: 3 });
          if (load.role === "consume") await run("moldau", { ...load, role: "produce" }, { bootstrap, topic });
        }
        for (let i = 0; i < clients.length; i++) {
          const client = clients[(i + round) % clients.length]!;
          if (failed.has(client)) continue;
          process.stderr.write(`round ${round + 1} of ${rounds}: ${load.title}, ${client}          \r`);
          const result = await run(client, load, { bootstrap, topic, group: `${client}-${topic}` });
          if (typeof result === "string") failed.set(client, result);
          else figures.set(`${load.title} ${client}`, [...(figures.get(`${load.title} ${client}`) ?? []), result]);
        }
      }
      // A round writes a gigabyte.
      for (const topic of topics) await admin.deleteTopic(topic);
    }
    await admin.close();
    print(clients, figures);
    for (const [client, why] of failed) console.log(`FAILED ${client}: ${why}`);
    return failed.size === 0 ? 0 : 1;
  } finally {
    await own?.stop();
    rmSync(dir, { recursive: true, force: true });
  }
}

function print(clients: readonly string[], figures: ReadonlyMap<string, Result[]>): void {
  console.log(`\n${cpus()[0]!.model}, ${cpus().length} cores, Node ${process.versions.node}; medians\n`);
  console.log("                      client                            records/CPU-s   moldau's ×     records/s");
  for (const { title, role } of loads) {
    const own = figures.get(`${title} moldau`) ?? [];
    for (const client of clients) {
      const results = figures.get(`${title} ${client}`);
      if (results === undefined) continue;
      const start = `${title.padEnd(21)} ${client.padEnd(32)}`;
      if (role === "latency") {
        const [p50, p99] = [median(results.map(({ p50Ms }) => p50Ms)), median(results.map(({ p99Ms }) => p99Ms))];
        console.log(`${start}  p50 ${p50.toFixed(1)} ms, p99 ${p99.toFixed(1)} ms`);
        continue;
      }
      const perCpu = (each: Result) => each.records / each.cpuSeconds;
      const ratio = median(results.map((each, i) => perCpu(own[i] ?? each) / perCpu(each)));
      const cells = [median(results.map(perCpu)).toFixed(0).padStart(13), ratio.toFixed(2).padStart(12)];
      const perSecond = median(results.map(({ records, seconds }) => records / seconds));
      console.log(`${start}${cells.join(" ")} ${perSecond.toFixed(0).padStart(13)}`);
    }
  }
}

main().then(
  (status) => process.exit(status),
  (error: unknown) => {
    console.error(error);
    process.exit(2);
  },
);
