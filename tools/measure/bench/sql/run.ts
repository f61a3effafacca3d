// npm run bench -- --sql: Moldau's SQL server beside Flink SQL. ../README.md describes the method.
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from "node:fs";
import { cpus, loadavg, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { createAdmin } from "@moldau/client";
import { eventually, startLocalCluster } from "../../../support/cluster";
import { notWarm } from "../figures/steady";
import { median } from "../figures/statistics";
import { oneOf, wholeNumber } from "../options";
import { topOfProfile } from "../profile-summary";
import { markdown } from "../report/table";
import type { Cluster, Round } from "../streams/trial";
import { buildFlink, type Engine, flinkEngine, moldauEngine, startServer } from "./engines";
import { measurePullQueries } from "./pull";
import { queries, type Query } from "./queries";
import { Trial } from "./trial";

const names = queries.map(({ name }) => name);

const usage = `Compares the SQL server with Flink SQL on the same topics, with exactly-once. It needs Linux, a JDK and Maven.

  --queries LIST     only these, in the given order: ${names.join(", ")}
  --events N         events in a round (default 100000)
  --rounds N         measured rounds of each query (default 3)
  --warm-up N        rounds before them, in the same query (default 5)
  --seconds N        until a query has run this long, the warm-up continues while Flink is not warm (default 60)
  --placement NAME   moldau.key.placement: any (default), or murmur2, with which q20 and q5 need no repartition
  --cpu-prof DIR     run only Moldau, write a CPU profile of each query's measured rounds, and print the top functions
  --pull             measure only the latency of pull queries, without Flink`;

interface Options {
  readonly events: number;
  readonly rounds: number;
  readonly warmUp: number;
  readonly seconds: number;
  readonly profiles: string | undefined;
}

const whole = (value: number): string => Math.round(value).toLocaleString("en-US");
const pidOf = ({ program }: Engine): number => program.child.pid!;

/** Returns the measured rounds of each engine. */
async function measure(cluster: Cluster, engines: Engine[], query: Query, options: Options): Promise<Round[][]> {
  const trial = new Trial(cluster, engines, query, options.events);
  const rounds = engines.map((): Round[] => []);
  await trial.start();
  const endMs = performance.now() + 1000 * options.seconds;
  const coldness = () => rounds[1] && notWarm(engines[1]!.name, rounds[1].slice(-options.rounds));
  for (let round = -options.warmUp; round < options.rounds || (coldness() && performance.now() < endMs); round++) {
    if (round === 0 && options.profiles !== undefined) process.kill(pidOf(engines[0]!), "SIGUSR2");
    for (const [i, result] of (await trial.round()).entries()) rounds[i]!.push(result);
  }
  if (options.profiles !== undefined) await printProfile(pidOf(engines[0]!), query, options.profiles);
  const rows = await trial.finish();
  console.log(`${query.name}: ${whole(rows)} result rows verified; load average ${loadavg()[0]!.toFixed(1)}`);
  // The series of rates shows whether the warm-up was long enough.
  for (const [i, engine] of engines.entries()) {
    const rates = rounds[i]!.map((each) => `${whole(each.recordsPerCpuSecond)} (${whole(100 * each.compilerShare)}%)`);
    console.log(`  ${engine.name}, records per CPU second (compilers' share), warm-up first: ${rates.join(", ")}`);
    console.log(`  ${engine.name}, peak memory so far: ${whole(engine.peak.mb)} MB`);
  }
  const problem = coldness();
  if (problem) console.log(problem);
  return rounds.map((all) => all.slice(-options.rounds));
}

async function printProfile(pid: number, { name }: Query, profiles: string): Promise<void> {
  const file = join(profiles, `${pid}.cpuprofile`);
  process.kill(pid, "SIGUSR2");
  console.log((await eventually(() => topOfProfile(readFileSync(file, "utf8"), 30))).join("\n"));
  renameSync(file, join(profiles, `${name}.cpuprofile`));
}

function compared([ours, theirs]: readonly number[]): string[] {
  return [whole(ours!), whole(theirs!), (ours! / theirs!).toFixed(2)];
}

async function compare(cluster: Cluster, engines: Engine[], chosen: Query[], options: Options): Promise<void> {
  const rows = [
    [
      "Records per CPU second",
      "Moldau",
      "Flink",
      "Ratio",
      "Moldau without compilers",
      "Flink without compilers",
      "Ratio",
    ],
  ];
  for (const query of chosen) {
    const sides = await measure(cluster, engines, query, options);
    if (sides.length === 1) continue;
    const cells = (rateOf: (round: Round) => number) => compared(sides.map((rounds) => median(rounds.map(rateOf))));
    rows.push([
      `${query.title} (${query.name})`,
      ...cells((each) => each.recordsPerCpuSecond),
      ...cells((each) => each.recordsPerCpuSecond / (1 - each.compilerShare)),
    ]);
  }
  if (engines.length === 1) return;
  console.log(["", ...markdown(rows, 1)].join("\n"));
  const [ours, theirs, ratio] = compared(engines.map((engine) => engine.peak.mb));
  console.log(`Peak memory: Moldau ${ours} MB, Flink ${theirs} MB, ratio ${ratio}`);
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      queries: { type: "string", default: names.join(",") },
      events: { type: "string", default: "100000" },
      rounds: { type: "string", default: "3" },
      "warm-up": { type: "string", default: "5" },
      seconds: { type: "string", default: "60" },
      placement: { type: "string", default: "any" },
      "cpu-prof": { type: "string" },
      pull: { type: "boolean" },
      help: { type: "boolean", short: "h" },
    },
  });
  if (values.help) return console.log(usage);
  const wanted = values.queries.split(",").map((name) => oneOf("--queries", names, name));
  const chosen = [...new Set(wanted)].flatMap((name) => queries.filter((query) => query.name === name));
  const placement = oneOf("--placement", ["any", "murmur2"], values.placement);
  const options: Options = {
    events: wholeNumber("--events", values.events, 10_000),
    rounds: wholeNumber("--rounds", values.rounds, 1),
    warmUp: wholeNumber("--warm-up", values["warm-up"], 0),
    seconds: wholeNumber("--seconds", values.seconds, 0),
    profiles: values["cpu-prof"] && resolve(values["cpu-prof"]),
  };
  if (!existsSync("/proc/self/stat")) return console.log("SKIPPED: CPU time and memory are read from Linux's /proc");
  if (options.profiles !== undefined) mkdirSync(options.profiles, { recursive: true });
  const flink = options.profiles === undefined && !values.pull ? await buildFlink() : undefined;
  if (typeof flink === "string") return console.log(`SKIPPED: ${flink}`);
  console.log(`${cpus()[0]?.model}, ${cpus().length} cores, Node ${process.version}`);

  const local = await startLocalCluster({ config: { "group.initial.rebalance.delay.ms": 0 } });
  const cluster = { bootstrap: local.bootstrap, admin: createAdmin({ bootstrap: local.bootstrap }) };
  const place = { bootstrap: local.bootstrap, dir: mkdtempSync(join(tmpdir(), "moldau-bench-sql-")) };
  const engines: Engine[] = [];
  try {
    const server = await startServer(place, { profiles: options.profiles, placement });
    engines.push(moldauEngine(server));
    if (flink !== undefined) engines.push(flinkEngine(place, flink.classPath));
    if (!values.pull) return await compare(cluster, engines, chosen, options);
    console.log(markdown(await measurePullQueries(server, local.bootstrap), 1).join("\n"));
    console.log(`Load average ${loadavg()[0]!.toFixed(1)}`);
  } finally {
    await Promise.all(engines.map(({ program }) => program.stop("SIGKILL")));
    await cluster.admin.close();
    await local.stop();
    rmSync(place.dir, { recursive: true, force: true });
  }
}

// Child processes are stopped on exit, which a signal would skip.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.once(signal, () => process.exit(1));

main().then(
  () => process.exit(),
  (error: unknown) => {
    console.error(error instanceof Error ? error.message : error);
    process.exit(2);
  },
);
