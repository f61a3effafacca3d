// npm run bench -- scale: how a cluster's costs grow with its partitions. Prints figures, asserts nothing.
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { anonymousMb } from "../figures/memory";
import { cpuSeconds } from "../figures/process";
import { endChildrenOnExit, killAll } from "../systems/children";
import { untilReady } from "../systems/ready";
import type { System } from "../systems/system";
import { withTimeLimit } from "../time-limit";
import { clusterKinds } from "./clusters";
import { plotOf, type Result, tableOf } from "./report";
import { PHASES, TOPIC_PARTITIONS, Trial } from "./trial";

const usage = `Measures three brokers with many partitions of three replicas, one cluster after another.

  --systems LIST     default: ${Object.keys(clusterKinds).join()}; "" only reports the results in --out
  --sizes LIST       numbers of partitions, in multiples of ${TOPIC_PARTITIONS} (default 3000,30000)
  --phases LIST      after the creation (default ${PHASES.join()})
  --phase-seconds N  a phase that takes longer ends the trial of its cluster (default 180)
  --out DIR          keeps a result for each system and size there, and writes scale.md and scale.svg from all of them
  -o KEY=VALUE       a setting of Moldau; repeat it
  --cpu-prof DIR     SIGUSR2 starts a CPU profile of a Moldau process, and the next one writes it there
  --port N           first port; those up to 900 above, and 10,000 above these, are used as well (default 19092)`;

const { values } = parseArgs({
  options: {
    systems: { type: "string", default: Object.keys(clusterKinds).join() },
    sizes: { type: "string", default: "3000,30000" },
    phases: { type: "string", default: PHASES.join() },
    "phase-seconds": { type: "string", default: "180" },
    out: { type: "string" },
    option: { type: "string", short: "o", multiple: true, default: [] },
    "cpu-prof": { type: "string" },
    port: { type: "string", default: "19092" },
    help: { type: "boolean", short: "h" },
  },
});
const dir = mkdtempSync(join(tmpdir(), "moldau-bench-"));

function chosen<T extends string>(flag: "systems" | "phases", known: readonly T[]): T[] {
  const names = values[flag].split(",").filter(Boolean);
  const unknown = names.find((name) => !known.includes(name as T));
  if (unknown !== undefined) throw new Error(`--${flag} ${unknown}: choose from ${known.join(", ")}`);
  return known.filter((name) => names.includes(name));
}

/** Runs a phase within its time limit, and prints the CPU time and memory of each process. */
async function runPhase(system: System, name: string, work: () => Promise<void>): Promise<void> {
  const before = new Map(system.processes().map(({ pid }) => [pid, cpuSeconds(pid)]));
  const startedMs = performance.now();
  await withTimeLimit(Number(values["phase-seconds"]), work());
  const costs = system
    .processes()
    .map(
      ({ name, pid }) =>
        `${name} ${(cpuSeconds(pid) - (before.get(pid) ?? 0)).toFixed(1)} s ${anonymousMb(pid).toFixed(0)} MB`,
    );
  console.error(`  ${name}: ${((performance.now() - startedMs) / 1_000).toFixed(1)} s; ${costs.join(", ")}`);
}

async function measure(name: string, { partitions, port }: { partitions: number; port: number }): Promise<Result> {
  const kind = clusterKinds[name]!;
  const { title } = kind;
  const phases = ["prepare", "create", ...chosen("phases", PHASES)] as const;
  const why = kind.whyNot?.(partitions);
  if (why !== undefined) return { title, partitions, figures: {}, note: `SKIPPED: ${why}` };
  console.error(`${title}, ${partitions} partitions`);
  const place = { isEncrypted: false, dir: join(dir, String(port)), port, adminPort: port + 500 };
  const cluster = kind.create(place, { config: values.option, profiles: values["cpu-prof"] });
  const { system } = cluster;
  const trial = new Trial(cluster, partitions);
  let doing = "start";
  try {
    await system.prepare();
    system.launch();
    await untilReady(system);
    for (const phase of phases) await runPhase(system, (doing = phase), () => trial[phase]());
    return { title, partitions, figures: trial.figures };
  } catch (error) {
    process.exitCode = 2;
    return { title, partitions, figures: trial.figures, note: `FAILED in ${doing}: ${(error as Error).message}` };
  } finally {
    trial.close();
    killAll();
  }
}

async function main(): Promise<void> {
  endChildrenOnExit(() => rmSync(dir, { recursive: true, force: true, maxRetries: 10, retryDelay: 200 }));
  if (values.help) return console.log(usage);
  const sizes = values.sizes.split(",").map(Number);
  if (!sizes.every((size) => size > 0 && size % TOPIC_PARTITIONS === 0))
    throw new Error(`--sizes ${values.sizes}: each must be a positive multiple of ${TOPIC_PARTITIONS}`);
  if (!(Number(values["phase-seconds"]) > 0)) throw new Error("--phase-seconds must be a positive number");
  const out = values.out ?? dir;
  mkdirSync(out, { recursive: true });
  let port = Number(values.port);
  for (const partitions of sizes) {
    for (const name of chosen("systems", Object.keys(clusterKinds))) {
      const result = await measure(name, { partitions, port });
      writeFileSync(join(out, `scale-${name}-${partitions}.json`), JSON.stringify(result));
      port += 10;
    }
  }
  const results = readdirSync(out)
    .filter((file) => /^scale-.*\.json$/.test(file))
    .map((file) => JSON.parse(readFileSync(join(out, file), "utf8")) as Result)
    .sort((a, b) => a.partitions - b.partitions || b.title.localeCompare(a.title));
  writeFileSync(join(out, "scale.md"), tableOf(results));
  writeFileSync(join(out, "scale.svg"), plotOf(results));
  console.log(tableOf(results));
}

main().then(
  () => process.exit(),
  (error: unknown) => {
    console.error(error instanceof Error ? error.message : error);
    process.exit(2);
  },
);
