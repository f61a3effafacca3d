// npm run bench -- --worker: the worker of moldau/client on Moldau, beside BullMQ on Redis. Prints figures, and fails
// only if a library could not take part. CPU time is the sum of the server and the process with producer and worker.
import { type ChildProcess, execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { build } from "esbuild";
import { Program } from "../../../support/cluster/program";
import { watchCpuUse } from "../figures/cpu-use";
import { cpuSeconds } from "../figures/process";
import { median } from "../figures/statistics";
import { systemOf } from "../systems/catalog";
import { end, start } from "../systems/children";
import { untilReady } from "../systems/ready";
import { ID_LOADS, type IdTrial } from "./id-trial";
import { goal, machineLine, profiling, runBenchmark, whole } from "./report";
import type { MixedTrial, Step, Trial, WaitingTimes, WorkerTask } from "./worker-process";

const { values: options } = parseArgs({
  options: {
    brief: { type: "boolean" },
    ids: { type: "boolean" },
    scale: { type: "string", default: "1" },
    rounds: { type: "string", default: "3" },
    only: { type: "string", default: "" },
    "no-bullmq": { type: "boolean" },
    "install-only": { type: "boolean" },
    port: { type: "string", default: "19092" },
    "cpu-prof": { type: "string" },
    help: { type: "boolean", short: "h" },
  },
});
if (options.help) {
  console.log(`Compares the worker of moldau/client on Moldau with BullMQ on Redis (appendonly yes): jobs per second of CPU time,
for adding and running them, with the server included, and the waiting time of jobs of mixed length.
Needs redis-server, and installs BullMQ on first use.

  --brief          one small round without a warm-up, to test the benchmark itself
  --ids            measure the cost of job ids instead: adding, deduplicating, finding and cancelling
  --scale N        with --ids: N times the usual 20,000 jobs
  --rounds N       default 3, after one round to warm up
  --only TEXT      only the loads with this in their title, e.g. backlog or mixed
  --no-bullmq      measure only Moldau
  --install-only   install BullMQ, and measure nothing
  --cpu-prof DIR   write CPU profiles of Moldau and its worker during the first round, and print their summaries
  --port N         the first port (default 19092)`);
  process.exit(0);
}

const FIND_BY_ID = "find by id, one by one";
const BULLMQ_VERSION = "6.9.0";
const installed = join(__dirname, `../../../support/apache-kafka/.work/bullmq-${BULLMQ_VERSION}`);
const manifest = join(installed, "package.json");

/** Moldau gets more jobs of a backlog, so that its trials are long enough for the resolution of CPU time. */
const loads = [
  { title: "backlog, concurrency 100", concurrency: 100, jobs: { moldau: 400_000, bullmq: 20_000 } },
  { title: "backlog, concurrency 1", concurrency: 1, jobs: { moldau: 400_000, bullmq: 10_000 } },
  { title: "2,000 single jobs a second", concurrency: 10, perSecond: 2_000, jobs: { moldau: 10_000, bullmq: 10_000 } },
  { title: "200 single jobs a second", concurrency: 10, perSecond: 200, jobs: { moldau: 1_000, bullmq: 1_000 } },
].filter(({ title }) => title.includes(options.only) && !options.ids);

interface Side {
  library: WorkerTask["library"];
  title: string;
  client: ChildProcess;
  serverPid: number;
}

interface Result {
  perCpuSecond: number;
  clientUs: number;
  serverUs: number;
  /** While the worker runs. */
  perSecond: number;
}

function installBullMq(): void {
  if (existsSync(join(installed, "node_modules/bullmq"))) return;
  mkdirSync(installed, { recursive: true });
  writeFileSync(manifest, JSON.stringify({ private: true, dependencies: { bullmq: BULLMQ_VERSION, ioredis: "^5" } }));
  execFileSync("npm", ["install", "--no-audit", "--no-fund", "--ignore-scripts"], { cwd: installed, stdio: "inherit" });
}

async function bundleProcess(): Promise<string> {
  const outfile = join(__dirname, "../.work/queues/worker-process.cjs");
  await build({
    entryPoints: [join(__dirname, "worker-process.ts")],
    outfile,
    bundle: true,
    platform: "node",
    target: "node26",
    conditions: ["@moldau/source"],
    external: ["koffi", "snappy", "lz4-napi", "@opentelemetry/api"],
    logLevel: "error",
  });
  return outfile;
}

function startClient(program: string, task: WorkerTask): ChildProcess {
  const hook = options["cpu-prof"] === undefined ? [] : ["--require", join(__dirname, "../cpu-profile.cjs")];
  const child = start(process.execPath, [...hook, program, JSON.stringify(task)], {
    stdio: ["ignore", "inherit", "inherit", "ipc"],
    env: { ...process.env, CPU_PROFILE_DIR: options["cpu-prof"] },
  });
  return child.on("exit", (status) => status && process.exit(2));
}

async function measure({ client, serverPid }: Side, trial: Trial): Promise<Result> {
  const at = new Map<Step, { client: number; server: number; ms: number }>();
  for (let message: Trial | "next" = trial; !at.has("closed"); message = "next") {
    client.send(message);
    const [step] = (await once(client, "message", { signal: AbortSignal.timeout(120_000) })) as [Step];
    at.set(step, { client: cpuSeconds(client.pid!), server: cpuSeconds(serverPid), ms: performance.now() });
  }
  const [started, added, finished] = [at.get("started")!, at.get("added")!, at.get("finished")!];
  const usPerJob = (side: "client" | "server") => ((finished[side] - started[side]) * 1e6) / trial.jobs;
  return {
    perCpuSecond: 1e6 / (usPerJob("client") + usPerJob("server")),
    clientUs: usPerJob("client"),
    serverUs: usPerJob("server"),
    perSecond: (trial.jobs * 1000) / (finished.ms - added.ms),
  };
}

/** Both libraries get the same jobs at the same times. */
async function compareWaiting(sides: readonly Side[]): Promise<void> {
  const results = sides.map((): WaitingTimes[] => []);
  for (let round = options.brief ? 0 : -1; round < (options.brief ? 1 : Number(options.rounds)); round++) {
    for (const [s, { client, library }] of sides.entries()) {
      console.error(`round ${round + 1}: mixed lengths, ${library}`);
      client.send({
        queue: `mixed-${round + 1}`,
        seconds: options.brief ? 2 : 8,
        seed: round + 2,
      } satisfies MixedTrial);
      const [times] = (await once(client, "message", { signal: AbortSignal.timeout(120_000) })) as [WaitingTimes];
      if (round >= 0) results[s]!.push(times);
    }
  }
  console.log(`\n${machineLine()}; 200 jobs a second of 5 ms, 100 ms or 1 s; 4 workers with 4 slots each; medians\n`);
  console.log("| System | Waiting time p50, ms | p99, ms |\n| --- | --: | --: |");
  for (const [s, { title }] of sides.entries()) {
    const of = (figure: keyof WaitingTimes) => median(results[s]!.map((times) => times[figure])).toFixed(1);
    console.log(`| ${title} | ${of("p50Ms")} | ${of("p99Ms")} |`);
  }
  const ratios = results[1]?.map((theirs, round) => results[0]![round]!.p99Ms / theirs.p99Ms);
  if (ratios !== undefined) goal("p99 waiting time, of BullMQ's", ratios, { atMost: 1 });
}

async function compareIds(sides: readonly Side[]): Promise<void> {
  const costs = ID_LOADS.map(() => sides.map((): Omit<Result, "perCpuSecond">[] => []));
  for (let round = options.brief ? 0 : -1; round < (options.brief ? 1 : Number(options.rounds)); round++) {
    for (const [s, { client, library, serverPid }] of sides.entries()) {
      console.error(`round ${round + 1}: job ids, ${library}`);
      const jobs = options.brief ? 4_000 : 20_000 * Number(options.scale);
      const run = async (load: IdTrial["load"]) => {
        const processes = [
          { name: "client", pid: client.pid! },
          { name: "server", pid: serverPid },
        ];
        const isProfiled = round === 0 && s === 0 && load === FIND_BY_ID;
        return profiling(isProfiled ? options["cpu-prof"] : undefined, processes, async () => {
          const [used, startMs] = [watchCpuUse({ processes: () => processes }), performance.now()];
          client.send({ queue: `ids-${round + 1}`, load, jobs } satisfies IdTrial);
          const [handled] = (await once(client, "message", { signal: AbortSignal.timeout(120_000) })) as [number];
          const [clientUs, serverUs] = used().map(({ seconds }) => (seconds * 1e6) / handled) as [number, number];
          return { clientUs, serverUs, perSecond: (handled * 1000) / (performance.now() - startMs) };
        });
      };
      await run("open");
      for (const [l, load] of ID_LOADS.entries()) {
        const cost = await run(load);
        if (round >= 0) costs[l]![s]!.push(cost);
      }
      await run("close");
    }
  }
  console.log(`\n${machineLine()}; jobs of 100 bytes; CPU time for each job; medians\n`);
  console.log("| Load | System | Client µs | Server µs | Jobs/s |\n| --- | --- | --: | --: | --: |");
  for (const [l, load] of ID_LOADS.entries()) {
    for (const [s, { title }] of sides.entries()) {
      const of = (figure: "clientUs" | "serverUs" | "perSecond") => median(costs[l]![s]!.map((cost) => cost[figure]));
      const cells = [load, title, of("clientUs").toFixed(1), of("serverUs").toFixed(1), whole(of("perSecond"))];
      console.log(`| ${cells.join(" | ")} |`);
    }
  }
  const [ours, theirs] = costs[ID_LOADS.indexOf(FIND_BY_ID)]!.map((side) =>
    side.map((us) => us.clientUs + us.serverUs),
  );
  const ratios = theirs?.map((us, round) => ours![round]! / us);
  if (ratios !== undefined) goal("CPU time for a job by its id, of BullMQ's", ratios, { atMost: 3 });
}

runBenchmark(async (dir) => {
  const hasBullMq = !options["no-bullmq"];
  if (options["install-only"]) return installBullMq();
  const redisVersion = /v=(\S+)/.exec(String(spawnSync("redis-server", ["--version"]).stdout))?.[1];
  if (hasBullMq && redisVersion === undefined) return console.log("SKIPPED: redis-server is not on PATH");
  if (hasBullMq) installBullMq();
  const program = await bundleProcess();
  const port = Number(options.port);
  const moldau = systemOf("one", 1, { dir, port, slot: 0, profiles: options["cpu-prof"] });
  await moldau.prepare();
  moldau.launch();
  await untilReady(moldau);
  const client = startClient(program, { library: "moldau", port, manifest });
  const sides: Side[] = [{ library: "moldau", title: "Moldau", client, serverPid: moldau.processes()[0]!.pid }];
  if (hasBullMq) {
    const settings = { bind: "127.0.0.1", port: port + 10, dir, appendonly: "yes", save: "" };
    const redis = start(
      "redis-server",
      Object.entries(settings).flatMap(([key, value]) => [`--${key}`, `${value}`]),
    );
    await new Program(redis).printed(/Ready to accept connections/);
    sides.push({
      library: "bullmq",
      title: `BullMQ ${BULLMQ_VERSION}, Redis ${redisVersion}`,
      client: startClient(program, { library: "bullmq", port: settings.port, manifest }),
      serverPid: redis.pid!,
    });
  }

  const results = loads.map(() => sides.map((): Result[] => []));
  // Round -1 warms up.
  for (let round = options.brief ? 0 : -1; round < (options.brief ? 1 : Number(options.rounds)); round++) {
    for (const [l, { title, concurrency, perSecond, jobs }] of loads.entries()) {
      for (const [s, side] of sides.entries()) {
        console.error(`round ${round + 1}: ${title}, ${side.library}`);
        const count = options.brief ? Math.max(perSecond ?? 0, jobs[side.library] / 10) : jobs[side.library];
        const trial = { queue: `jobs-${l}-${round + 1}`, jobs: count, concurrency, perSecond };
        const profiled = round === 0 && s === 0 ? [{ name: "worker", pid: client.pid! }, ...moldau.processes()] : [];
        const result = await profiling(options["cpu-prof"], profiled, () => measure(side, trial));
        if (round >= 0) results[l]![s]!.push(result);
      }
    }
  }
  if (options.ids) await compareIds(sides);
  else if ("mixed lengths".includes(options.only)) await compareWaiting(sides);
  await Promise.all(sides.map((side) => end(side.client)));
  await moldau.stop();
  if (loads.length === 0) return;

  console.log(`\n${machineLine()}; jobs of 100 bytes with an empty handler; medians\n`);
  console.log("| Load | System | Jobs per CPU second | Client µs | Server µs | Jobs/s |");
  console.log("| --- | --- | --: | --: | --: | --: |");
  for (const [l, { title }] of loads.entries()) {
    for (const [s, side] of sides.entries()) {
      const of = (figure: keyof Result) => median(results[l]![s]!.map((result) => result[figure]));
      const cells = [whole(of("perCpuSecond")), of("clientUs").toFixed(1), of("serverUs").toFixed(1)];
      console.log(`| ${[title, side.title, ...cells, whole(of("perSecond"))].join(" | ")} |`);
    }
  }
  console.log();
  for (const [l, [ours, theirs]] of results.entries()) {
    if (theirs === undefined) continue;
    const ratios = ours!.map((result, round) => result.perCpuSecond / theirs[round]!.perCpuSecond);
    goal(`jobs per CPU second, of BullMQ's (${loads[l]!.title})`, ratios, { atLeast: 3 });
  }
});
