// npm run bench -- --streams: moldau/streams beside Kafka Streams. ../README.md describes the method.
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { cpus, loadavg } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { createAdmin } from "@moldau/client";
import { eventually, startLocalCluster } from "../../../support/cluster";
import { notWarm } from "../figures/steady";
import { median } from "../figures/statistics";
import { oneOf, wholeNumber } from "../options";
import { topOfProfile } from "../profile-summary";
import { markdown } from "../report/table";
import { buildJava, buildMoldau, type Library, type Profiles } from "./libraries";
import { type Cluster, RECORDS_MAX, type Round, type Start, Trial } from "./trial";
import { STATE_VALUE_BYTES, stateWorkload, type Workload, workloads } from "./workloads";

const names = [...workloads.map(({ topology }) => topology), "state"];
const STARTS_MAX = 3;
/** The rounds before the small batches let the JVM compile the code for each record with the profile of the measured load. */
const EXERCISE = { afterRounds: 3, shareOfTime: 0.6, msMax: 120_000 };
const STATE_KEYS = [20_000, 200_000];

const usage = `Compares moldau/streams with Kafka Streams on one cluster, with exactly-once. It needs Linux, a JDK and Maven.

  --workloads LIST   only these: ${names.join(", ")}
  --rounds N         measured rounds (default 15)
  --warm-up N        rounds before them, in the same process (default 5)
  --seconds N        how long the JVM's own warm-up may take for each workload (default 900)
  --cpu-prof DIR     run only moldau/streams, write a CPU profile of its measured rounds, and print the top functions
  --alloc-prof DIR   the same with a profile of its allocations`;

interface Options {
  readonly rounds: number;
  readonly warmUp: number;
  readonly seconds: number;
  readonly profiles: Profiles | undefined;
}

interface Figures {
  readonly starts: Start[];
  /** Including the warm-up. */
  readonly rounds: Round[];
  peakMb: number;
}

const whole = (value: number): string => Math.round(value).toLocaleString("en-US");

/** The libraries take turns, so that a slow moment of the machine affects both. */
async function measure(cluster: Cluster, libraries: Library[], workload: Workload, options: Options) {
  const figures = libraries.map((): Figures => ({ starts: [], rounds: [], peakMb: 0 }));
  const trials: Trial[] = [];
  try {
    const starts = Math.min(STARTS_MAX, options.rounds);
    for (let start = 1; start <= starts; start++) {
      for (const [i, library] of libraries.entries()) {
        const trial = (trials[i] = new Trial(cluster, library, workload));
        figures[i]!.starts.push(await trial.start());
        if (start < starts) await trial.close();
      }
    }
    const coldness = () => figures[1] && notWarm(libraries[1]!.name, figures[1].rounds.slice(-options.rounds));
    const untilMs = performance.now() + 1000 * options.seconds;
    const needsMore = () =>
      coldness() &&
      performance.now() < untilMs &&
      (figures[1]!.rounds.length + options.warmUp + options.rounds) * workload.roundRecords < RECORDS_MAX;
    // The JVM needs far longer than V8, so it begins alone.
    if (figures[1] && options.seconds > 0) {
      const [{ rounds }, java] = [figures[1], trials[1]!];
      while (rounds.length < EXERCISE.afterRounds) rounds.push(await java.round());
      await java.exerciseCommits(Math.min(EXERCISE.shareOfTime * 1000 * options.seconds, EXERCISE.msMax));
      while (needsMore()) rounds.push(await java.round());
    }
    for (let round = -options.warmUp; round < options.rounds || needsMore(); round++) {
      if (round === 0 && options.profiles !== undefined) process.kill(trials[0]!.pid, "SIGUSR2");
      for (const [i, trial] of trials.entries()) figures[i]!.rounds.push(await trial.round());
    }
    if (options.profiles !== undefined) await printProfile(trials[0]!, options.profiles);
    for (const [i, trial] of trials.entries()) {
      figures[i]!.peakMb = trial.peakMb;
      await trial.verify();
      printDetails(`${workload.title}, ${trial.library.name}`, figures[i]!);
    }
    const problem = coldness();
    if (problem) console.log(problem);
    return figures;
  } finally {
    await Promise.all(trials.map((trial) => trial.close()));
  }
}

async function printProfile({ pid }: Trial, { kind, directory }: Profiles): Promise<void> {
  process.kill(pid, "SIGUSR2");
  const read = (suffix: string): string => readFileSync(join(directory, `${pid}.${suffix}`), "utf8");
  console.log(
    await eventually(() => (kind === "cpu" ? topOfProfile(read("cpuprofile"), 30).join("\n") : read("allocations"))),
  );
}

/** The series of rates shows whether the warm-up was long enough. */
function printDetails(title: string, { starts, rounds, peakMb }: Figures): void {
  const rates = rounds.map((each) => `${whole(each.recordsPerCpuSecond)} (${whole(100 * each.compilerShare)}%)`);
  const times = starts.map((each) => `${each.seconds.toFixed(2)} s (${each.cpuSeconds.toFixed(2)} s)`);
  console.log(`${title}: output verified; peak memory ${whole(peakMb)} MB; load average ${loadavg()[0]!.toFixed(1)}`);
  console.log(`  records per CPU second (compilers' share), warm-up first: ${rates.join(", ")}`);
  console.log(`  first result (CPU time): ${times.join(", ")}`);
}

function rowsOf(title: string, sides: readonly Figures[], { rounds }: Options): string[][] {
  const row = (name: string, digits: number, of: (side: Figures) => number[]): string[] => {
    const [ours, theirs] = sides.map((side) => median(of(side))) as [number, number];
    const shown = [ours, theirs].map((value) => (digits === 0 ? whole(value) : value.toFixed(digits)));
    return [title, name, ...shown, (ours / theirs).toFixed(2)];
  };
  // A median would omit the rounds that write state files or collect the old generation.
  const rate = (side: Figures, shareOf: (round: Round) => number): number[] => [
    rounds / side.rounds.slice(-rounds).reduce((sum, each) => sum + shareOf(each) / each.recordsPerCpuSecond, 0),
  ];
  return [
    row("Records per CPU second", 0, (side) => rate(side, () => 1)),
    row("Records per CPU second, without compiler threads", 0, (side) => rate(side, (each) => 1 - each.compilerShare)),
    row("Peak memory, MB", 0, (side) => [side.peakMb]),
    row("Time to the first result, s", 2, (side) => side.starts.map((each) => each.seconds)),
    row("CPU time to the first result, s", 2, (side) => side.starts.map((each) => each.cpuSeconds)),
  ];
}

/** Every size of the state gets the same number of records, so that only the state differs. */
async function measureState(cluster: Cluster, library: Library, keys: number): Promise<string[]> {
  const workload = stateWorkload(keys);
  const trial = new Trial(cluster, library, workload);
  try {
    await trial.start();
    for (let sent = 0; sent < Math.max(...STATE_KEYS); sent += workload.roundRecords) await trial.round();
    const peakMb = trial.peakMb;
    await trial.verify();
    return [keys, (keys * STATE_VALUE_BYTES) / 1e6, peakMb].map(whole);
  } finally {
    await trial.close();
  }
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      workloads: { type: "string", default: names.join(",") },
      rounds: { type: "string", default: "15" },
      "warm-up": { type: "string", default: "5" },
      seconds: { type: "string", default: "900" },
      "cpu-prof": { type: "string" },
      "alloc-prof": { type: "string" },
      help: { type: "boolean", short: "h" },
    },
  });
  if (values.help) return console.log(usage);
  const chosen = values.workloads.split(",").map((name) => oneOf("--workloads", names, name));
  const directory = values["cpu-prof"] ?? values["alloc-prof"];
  const options: Options = {
    rounds: wholeNumber("--rounds", values.rounds, 1),
    warmUp: wholeNumber("--warm-up", values["warm-up"], 0),
    seconds: wholeNumber("--seconds", values.seconds, 0),
    profiles: directory === undefined ? undefined : { kind: values["cpu-prof"] ? "cpu" : "allocation", directory },
  };
  if (!existsSync("/proc/self/stat")) return console.log("SKIPPED: CPU time and memory are read from Linux's /proc");
  if (options.profiles !== undefined) mkdirSync(options.profiles.directory, { recursive: true });
  const java = options.profiles === undefined ? buildJava() : undefined;
  if (typeof java === "string") return console.log(`SKIPPED: ${java}`);
  const moldau = await buildMoldau(options.profiles);
  console.log(`${cpus()[0]?.model}, ${cpus().length} cores, Node ${process.version}`);

  const local = await startLocalCluster({ config: { "group.initial.rebalance.delay.ms": 0 } });
  const cluster = { bootstrap: local.bootstrap, admin: createAdmin({ bootstrap: local.bootstrap }) };
  try {
    const rows = [["Workload", "Measurement", "`moldau/streams`", "Kafka Streams", "Ratio"]];
    for (const workload of workloads.filter(({ topology }) => chosen.includes(topology))) {
      const sides = await measure(cluster, java === undefined ? [moldau] : [moldau, java], workload, options);
      if (java !== undefined) rows.push(...rowsOf(workload.title, sides, options));
    }
    if (rows.length > 1) console.log(["", ...markdown(rows, 2)].join("\n"));
    if (!chosen.includes("state")) return;
    const stateRows = [["Keys", "Values, MB", "Peak memory, MB"]];
    for (const keys of STATE_KEYS) stateRows.push(await measureState(cluster, moldau, keys));
    console.log(["", ...markdown(stateRows, 0)].join("\n"));
  } finally {
    await cluster.admin.close();
    await local.stop();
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
