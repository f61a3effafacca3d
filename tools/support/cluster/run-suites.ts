// Runs the suites of a folder one after the other: each FOLDER/NAME/run.ts, or only those that the arguments name.
// Options such as --brief are passed on, so an option's value is written as --name=value.
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";

const [folder, ...args] = process.argv.slice(2) as [string, ...string[]];
const scriptOf = (suite: string): string => join(folder, suite, "run.ts");
const suites = readdirSync(folder).filter((suite) => existsSync(scriptOf(suite)));
const options = args.filter((arg) => arg.startsWith("-"));
const named = args.filter((arg) => !arg.startsWith("-"));

if (options.includes("--help") || named.some((suite) => !suites.includes(suite))) {
  console.log(`Arguments: [SUITE...] [--brief]\nSuites: ${suites.join(", ")}\nSee ${join(folder, "README.md")}.`);
  process.exit(options.includes("--help") ? 0 : 2);
}

const failed = (named.length > 0 ? named : suites).filter((suite) => {
  console.log(`\n== ${suite}`);
  const command = [...process.execArgv, scriptOf(suite), ...options];
  return spawnSync(process.execPath, command, { stdio: "inherit" }).status !== 0;
});
if (failed.length > 0) {
  console.error(`\nFailed: ${failed.join(", ")}`);
  process.exitCode = 1;
}
