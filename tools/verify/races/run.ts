// npm run verify -- races
import { randomInt } from "node:crypto";
import { parseArgs } from "node:util";
import { runSpecs } from "./run-specs";

const HELP = `Repeats npm test in random orders. Every second run is disturbed by busy loops, and by pauses of its processes.

  npm run verify -- races                                     ten runs
  npm run verify -- races --runs 4 libs/roles/coordinator     only these specs
  npm run verify -- races --runs 1 --seed 7 --disturb all     repeats a run

  --runs N                  default: 10
  --seed N                  the seed of the first run, from which the others count; default: random
  --disturb half|all|none   which runs are disturbed; default: half
  --busy-loops N            default: 2
  --pause-ms N              the longest pause; default: 1500`;

const text = (value: string) => ({ type: "string", default: value }) as const;
const { values, positionals: selection } = parseArgs({
  allowPositionals: true,
  options: {
    runs: text("10"),
    seed: text(String(randomInt(1, 1_000_000))),
    disturb: text("half"),
    "busy-loops": text("2"),
    "pause-ms": text("1500"),
    help: { type: "boolean" },
  },
});
const numbers = [values.runs, values.seed, values["busy-loops"], values["pause-ms"]];
const isValid = numbers.every((each) => /^\d+$/.test(each)) && ["half", "all", "none"].includes(values.disturb);
if (values.help || !isValid || Number(values.runs) === 0) {
  console.log(HELP);
  process.exit(values.help ? 0 : 2);
}

async function main(): Promise<void> {
  const runs = Number(values.runs);
  let failedRuns = 0;
  for (let run = 0; run < runs; run++) {
    const seed = Number(values.seed) + run;
    const isDisturbed = values.disturb === "all" || (values.disturb === "half" && run % 2 === 1);
    const disturbance = { busyLoops: Number(values["busy-loops"]), pauseMsMax: Number(values["pause-ms"]) };
    const log = `.reports/races/${seed}.log`;
    console.log(`run ${run + 1} of ${runs}, seed ${seed}${isDisturbed ? ", disturbed" : ""}; its output is in ${log}`);
    const result = await runSpecs({ seed, selection, log, disturbance: isDisturbed ? disturbance : undefined });
    const { passed, failures, pauses, seconds } = result;
    console.log(`  ${passed} passed, ${failures.length} failed, ${pauses} pauses, ${seconds} s`);
    if (failures.length > 0) failedRuns++;
    const flags = `--runs 1 --seed ${seed} --disturb ${isDisturbed ? "all" : "none"}`;
    for (const { file, test, cause } of failures) {
      console.log(`  FAILED ${file}: ${test}\n    ${cause}\n    npm run verify -- races ${flags} ${file}`);
    }
  }
  console.log(`${runs - failedRuns} of ${runs} runs passed`);
  if (failedRuns > 0) process.exitCode = 1;
}

// The exit handlers continue paused processes, and end the busy loops.
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));
void main();
