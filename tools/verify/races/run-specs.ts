import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname } from "node:path";
import { SeededRandom } from "@moldau/base";
import { type Disturbance, disturb } from "./disturbances";
import { type Failure, failuresOf, type JestReport } from "./failures";

const { meansWholeRun, withoutLongSpecs } = createRequire(__filename)("../../build/workspace/long-specs.cjs") as {
  meansWholeRun(args: readonly string[]): boolean;
  withoutLongSpecs: string[];
};

export interface Run {
  readonly seed: number;
  /** Further arguments of Jest, such as paths. */
  readonly selection: readonly string[];
  /** The file for Jest's output. Its report is written beside it. */
  readonly log: string;
  readonly disturbance: Disturbance | undefined;
}

export interface RunResult {
  readonly passed: number;
  readonly failures: readonly Failure[];
  readonly pauses: number;
  readonly seconds: number;
}

/** Runs Jest once, as `npm test -- --randomize` does. */
export async function runSpecs({ seed, selection, log, disturbance }: Run): Promise<RunResult> {
  const reportFile = log.replace(/\.log$/, ".json");
  mkdirSync(dirname(log), { recursive: true });
  rmSync(reportFile, { force: true });
  const output = openSync(log, "w");
  const args = ["--randomize", `--seed=${seed}`, "--json", `--outputFile=${reportFile}`, ...selection];
  if (meansWholeRun(selection)) args.push(...withoutLongSpecs);
  const startedMs = performance.now();
  const jest = spawn(process.execPath, ["node_modules/jest/bin/jest.js", ...args], {
    stdio: ["ignore", output, output],
    env: { ...process.env, NODE_EXTRA_CA_CERTS: undefined },
  });
  const endJest = () => void jest.kill();
  process.on("exit", endJest);
  const exited = once(jest, "exit") as Promise<[status: number | null]>;
  const pauses = disturbance === undefined ? 0 : await disturb(jest, disturbance, new SeededRandom(seed));
  const [status] = await exited;
  process.off("exit", endJest);
  closeSync(output);
  const report = existsSync(reportFile) ? (JSON.parse(readFileSync(reportFile, "utf8")) as JestReport) : undefined;
  const failures = report === undefined ? [] : failuresOf(report, process.cwd());
  if (status !== 0 && failures.length === 0) {
    failures.push({
      file: selection.join(" "),
      test: "the run",
      cause: `Jest exited with status ${status}; see ${log}`,
    });
  }
  const seconds = Math.round((performance.now() - startedMs) / 1000);
  return { passed: report?.numPassedTests ?? 0, failures, pauses, seconds };
}
