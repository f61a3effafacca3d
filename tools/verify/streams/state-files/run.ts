// npm run verify -- state-files
import { parseArgs } from "node:util";
import { runWorkload } from "./run-workload";

const USAGE = `Writes, updates and deletes keys in a state file that is reopened and whose process is killed, and compares it with a model.

  npm run verify -- state-files [--keys 10000000] [--processes 8] [--seed 1]
  npm run verify -- state-files --keys 500000 --seed 7`;

const { values } = parseArgs({
  options: {
    keys: { type: "string", default: "10000000" },
    processes: { type: "string", default: "8" },
    seed: { type: "string", default: "1" },
    help: { type: "boolean" },
  },
});

function countOf(option: "keys" | "processes" | "seed"): number {
  if (/^[1-9]\d*$/.test(values[option])) return Number(values[option]);
  console.error(`--${option} must be a positive integer.\n\n${USAGE}`);
  process.exit(2);
}

if (values.help) {
  console.log(USAGE);
} else {
  runWorkload({ seed: countOf("seed"), keys: countOf("keys") }, countOf("processes"), console.log).catch(
    (error: unknown) => {
      console.error(error);
      console.error(`Repeat it with: npm run verify -- state-files ${process.argv.slice(2).join(" ")}`);
      process.exitCode = 1;
    },
  );
}
