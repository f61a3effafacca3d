// Translates the arguments of an `npm run` command into runs of Jest: run.ts FOLDER [SUITE...] [--only=PATTERN] [options]
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync } from "node:fs";
import { constants } from "node:os";
import { join, relative, resolve } from "node:path";

// A suite reads its own options from the remaining arguments.
const [folder] = process.argv.splice(2, 1) as [string];
const args = process.argv.slice(2);

/** The values of `--only=a,b`, `--only a,b` or `--only a b`. */
function selection(): string[] {
  const at = args.findIndex((arg) => /^--only(=|$)/.test(arg));
  if (at < 0) return [];
  const end = args.findIndex((arg, index) => index > at && arg.startsWith("-"));
  const values =
    args[at] === "--only" ? args.slice(at + 1, end < 0 ? undefined : end) : [args[at]!.slice("--only=".length)];
  return values.flatMap((value) => value.split(/,(?! )/));
}

async function runSuite(): Promise<number> {
  const { runCLI } = await import("jest");
  const name = relative("tools/verify", folder).replace(/\W+/g, "-");
  const project = {
    displayName: name,
    roots: [resolve(folder)],
    testMatch: ["**/suite.ts"],
    testEnvironment: join(__dirname, "environment.cjs"),
    transform: { "suite\\.ts$": join(__dirname, "transform.cjs") },
    reporters: ["default", ["jest-junit", { outputFile: `.reports/${name}.xml` }]],
    testTimeout: 30 * 60_000,
    verbose: true,
  };
  const patterns = selection();
  const options = { config: JSON.stringify(project), runInBand: true, testNamePattern: patterns.join("|") };
  const { results } = await runCLI({ _: [], $0: "jest", ...options }, [process.cwd()]);
  if (!results.success) return 1;
  const names = results.testResults.flatMap((file) => file.testResults.map((test) => test.fullName));
  const unmatched = patterns.filter((pattern) => !names.some((each) => new RegExp(pattern, "i").test(each)));
  if (unmatched.length === 0) return 0;
  console.error(`--only=${unmatched.join()} matches no test. The tests are:\n  ${names.join("\n  ")}`);
  return 2;
}

/** Runs subfolders one after the other, each in its own process. Chaos runs and benchmarks have a `run.ts` instead of a `suite.ts`. */
async function runSubfolders(): Promise<number> {
  const has = (name: string, file: string) => existsSync(join(folder, name, file));
  const all = readdirSync(folder).filter((name) => has(name, "suite.ts") || has(name, "run.ts"));
  const options = args.filter((arg) => arg.startsWith("-"));
  const named = args.filter((arg) => !arg.startsWith("-"));
  if (options.includes("--help") || named.some((name) => !all.includes(name))) {
    console.log(
      `Arguments: [SUITE...] [--brief] [--only=PATTERN,...]\nSuites: ${all.join(", ")}\nSee ${join(folder, "README.md")}.`,
    );
    return options.includes("--help") ? 0 : 2;
  }
  const failed = [];
  for (const name of named.length > 0 ? named : all) {
    console.log(`\n== ${name}`);
    const command = has(name, "suite.ts") ? [__filename, join(folder, name)] : [join(folder, name, "run.ts")];
    const child = spawn(process.execPath, [...process.execArgv, ...command, ...options], { stdio: "inherit" });
    const stop = () => child.kill();
    process.once("exit", stop);
    await once(child, "exit");
    process.off("exit", stop);
    if (child.exitCode !== 0) failed.push(name);
  }
  if (failed.length > 0) console.error(`\nFailed: ${failed.join(", ")}`);
  return failed.length > 0 ? 1 : 0;
}

// Servers are stopped on exit, which a signal would skip.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
  process.on(signal, () => process.exit(128 + constants.signals[signal]));
}
void (existsSync(join(folder, "suite.ts")) ? runSuite() : runSubfolders()).then((status) =>
  process.exit(status || process.exitCode),
);
