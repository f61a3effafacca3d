// npm run bench -- --queues: a share group of Java members on Moldau and on Apache Kafka. Prints figures, and fails only
// if a system could not take part. Both systems run all the time, and the load moves between them.
import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import { delimiter, join } from "node:path";
import { parseArgs } from "node:util";
import { median } from "../figures/statistics";
import { classPath, whyNoApacheKafka } from "../systems/apache-kafka";
import { type Kind, systemOf } from "../systems/catalog";
import { untilReady } from "../systems/ready";
import { JavaMembers, type Load, type Sample } from "./java-members";
import { goal, machineLine, profiling, runBenchmark, whole } from "./report";

const { values: options } = parseArgs({
  options: {
    brief: { type: "boolean" },
    "default-polls": { type: "boolean" },
    members: { type: "string" },
    partitions: { type: "string", default: "4" },
    "poll-records": { type: "string", default: "1" },
    rounds: { type: "string", default: "3" },
    "warm-seconds": { type: "string", default: "60" },
    system: { type: "string", default: "one" },
    "no-kafka": { type: "boolean" },
    port: { type: "string", default: "19092" },
    "cpu-prof": { type: "string" },
    help: { type: "boolean", short: "h" },
  },
});
if (options.help) {
  console.log(`Compares a share group of Java members on Moldau and on Apache Kafka: jobs a second, and the system's CPU time
for a job. In the second load, one job in 1,000 occupies its member for 10 s. Takes about five minutes.

  --brief            one short round on cold systems, to test the benchmark itself
  --default-polls    Java's max.poll.records=500 and share.acquire.mode=batch_optimized, without the second load
  --members N        default 100, or 8 with --default-polls
  --partitions N     default 4
  --poll-records N   max.poll.records, with share.acquire.mode=record_limit (default 1)
  --rounds N         default 3
  --warm-seconds N   the longest warm-up of each system (default 60)
  --system NAME      Moldau's deployment mode: one (default), ports or self
  --no-kafka         measure only Moldau
  --cpu-prof DIR     write CPU profiles of Moldau during its first round, and print their summaries
  --port N           the first port (default 19092)`);
  process.exit(0);
}

const hasDefaultPolls = options["default-polls"] === true;
const load: Load = {
  members: Number(options.members ?? (hasDefaultPolls ? 8 : 100)),
  partitions: Number(options.partitions),
  recordsPerPoll: hasDefaultPolls ? 500 : Number(options["poll-records"]),
  acquireMode: hasDefaultPolls ? "batch_optimized" : "record_limit",
};

/** Default polls take jobs faster than the backlog is produced, so their measurements are short. */
const WARM_UP_STEP = { leadSeconds: 0, seconds: hasDefaultPolls ? 2 : 5 };
const WARM_COMPILER_SHARE = 0.05;
const plain = options.brief || hasDefaultPolls ? { leadSeconds: 0.5, seconds: 2 } : { leadSeconds: 1, seconds: 8 };
/** The number of slow jobs is steady once the first ones have finished. */
const slow = options.brief ? { leadSeconds: 1, seconds: 3 } : { leadSeconds: 10, seconds: 10 };

function compileMembers(): string {
  const classes = join(__dirname, "../.work/queues");
  mkdirSync(classes, { recursive: true });
  execFileSync("javac", ["-cp", classPath, "-proc:none", "-d", classes, join(__dirname, "ShareMembers.java")]);
  return [classPath, classes].join(delimiter);
}

/** Runs the load until all members work and the system's compilers are nearly idle. Returns a note if they are not. */
async function warmUp(members: JavaMembers): Promise<string | undefined> {
  const limitSeconds = Number(options["warm-seconds"]);
  for (const startedMs = performance.now(); ;) {
    const { jobsPerSecond, compilerShare } = await members.measure("run", WARM_UP_STEP);
    const { active } = await members.totals("pause");
    const compilers = `compilers ${(100 * compilerShare).toFixed(0)} % of its CPU time`;
    console.error(`${members.system.name}: ${active} members, ${whole(jobsPerSecond)} jobs/s, ${compilers}`);
    const seconds = (performance.now() - startedMs) / 1000;
    const hasAll = active === load.members;
    if (hasAll && !options.brief && compilerShare < WARM_COMPILER_SHARE) return undefined;
    if (!hasAll && seconds >= 2 * limitSeconds) throw new Error(`${members.system.name}: only ${active} members work`);
    if (hasAll && (options.brief || seconds >= limitSeconds)) return `NOT WARM: ${members.system.title}, ${compilers}`;
  }
}

runBenchmark(async (dir) => {
  const missing = whyNoApacheKafka();
  if (missing !== undefined) return console.log(`SKIPPED: ${missing}`);
  const membersPath = compileMembers();
  const kinds = [options.system as Kind, ...(options["no-kafka"] ? [] : ["kafka" as const])];
  const groups: JavaMembers[] = [];
  const notes: string[] = [];
  for (const [slot, kind] of kinds.entries()) {
    const system = systemOf(kind, 1, { dir, port: Number(options.port), slot, profiles: options["cpu-prof"] });
    await system.prepare();
    system.launch();
    await untilReady(system);
    groups.push(await JavaMembers.start(system, load, membersPath));
    notes.push((await warmUp(groups.at(-1)!)) ?? "");
  }
  const results = groups.map(() => ({ plain: [] as Sample[], slow: [] as Sample[] }));
  for (let round = 0; round < (options.brief ? 1 : Number(options.rounds)); round++) {
    for (const [i, members] of groups.entries()) {
      const pids = round === 0 && members.system.isProfiled ? members.system.processes() : [];
      results[i]!.plain.push(await profiling(options["cpu-prof"], pids, () => members.measure("run", plain)));
    }
    if (hasDefaultPolls) continue;
    for (const [i, members] of groups.entries()) results[i]!.slow.push(await members.measure("slow", slow));
  }

  console.log(`\n${machineLine()}; ${load.members} Java members, max.poll.records=${load.recordsPerPoll}; medians\n`);
  console.log("| System | Load | Jobs/s | CPU µs per job, without JIT | Cores |\n| --- | --- | --: | --: | --: |");
  for (const [i, members] of groups.entries()) {
    for (const [name, samples] of [
      ["empty jobs", results[i]!.plain],
      ["1 in 1,000 takes 10 s", results[i]!.slow],
    ] as const) {
      if (samples.length === 0) continue;
      const of = (figure: keyof Sample) => median(samples.map((sample) => sample[figure]));
      const cells = [whole(of("jobsPerSecond")), of("cpuUsPerJob").toFixed(1), of("cores").toFixed(2)];
      console.log(`| ${[members.system.title, name, ...cells].join(" | ")} |`);
    }
    const { failed, redelivered } = await members.totals("pause");
    if (failed + redelivered > 0) {
      notes.push(`${members.system.title}: ${failed} acknowledgements failed, ${redelivered} jobs were redelivered`);
    }
    await members.stop();
    await members.system.stop();
  }
  const [ours, theirs] = results;
  const ratios = (a: Sample[], b: Sample[], figure: keyof Sample) => a.map((each, i) => each[figure] / b[i]![figure]);
  console.log();
  if (theirs !== undefined) {
    goal("jobs a second, of Kafka's", ratios(ours!.plain, theirs.plain, "jobsPerSecond"), { atLeast: 1.3 });
    goal("CPU time per job, of Kafka's", ratios(ours!.plain, theirs.plain, "cpuUsPerJob"), { atMost: 0.6 });
  }
  for (const note of notes) if (note !== "") console.log(note);
  if (hasDefaultPolls) return;
  goal("jobs a second with slow jobs, of those without", ratios(ours!.slow, ours!.plain, "jobsPerSecond"), {
    atLeast: 0.9,
  });
  console.log(
    `With slow jobs, ${load.members} members cannot exceed ${whole(100 * load.members)} jobs/s on any system.`,
  );
});
