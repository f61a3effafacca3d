// npm run verify -- chaos: injects faults into a cluster of real processes and checks what its clients observed; see README.md.
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { dayRun } from "./day/day-run";
import { failoverRun } from "./failover";
import { faultRun } from "./fault-run";
import { hostileRun } from "./hostile-run";
import { scalingRun } from "./scaling/scaling-run";
import { stopsRun } from "./stops/stops-run";
import { streamsRun } from "./streams/streams-run";
import { upgradeRun } from "./upgrade/upgrade-run";
import { monotonicMs } from "./cluster/machine";
import { help, parseOptions, UsageError } from "./options";
import { prepare, type Run } from "./cluster/prepare";
import { RunSlot } from "./cluster/slot";

const startedMs = monotonicMs();
const say = (line: string) =>
  void process.stderr.write(`${((monotonicMs() - startedMs) / 1000).toFixed(1).padStart(7)} ${line}\n`);

/** Returns the exit status. */
function chosenRun(run: Run): Promise<number> {
  const { failover, stops, hostile, upgradeFrom, clients, day } = run.options;
  if (failover !== undefined) return failoverRun(run, failover);
  if (stops !== undefined) return stopsRun(run, stops);
  if (hostile) return hostileRun(run);
  if (upgradeFrom !== undefined) return upgradeRun(run, upgradeFrom);
  if (clients !== undefined) return scalingRun(run, clients);
  return day ? dayRun(run) : faultRun(run);
}

async function main(): Promise<number> {
  const options = parseOptions(process.argv.slice(2), Date.now());
  if (options === undefined) {
    process.stdout.write(`${help}\n`);
    return 0;
  }
  if (options.cleanOnly) {
    process.stdout.write(`cleaned up after ${RunSlot.cleanUpAfterOthers()} runs\n`);
    return 0;
  }
  const directory = options.keep === undefined ? mkdtempSync(join(tmpdir(), "moldau-chaos-")) : resolve(options.keep);
  if (options.keep !== undefined) {
    mkdirSync(directory, { recursive: true });
    if (readdirSync(directory).length > 0) throw new UsageError(`--keep ${options.keep}: the directory is not empty`);
  }
  const slot = RunSlot.claim(directory);
  let interrupted = false;
  // Mounts, namespaces and processes are removed even after an error or Ctrl-C.
  process.on("exit", () => {
    slot.release();
    if (interrupted && options.keep === undefined) rmSync(directory, { recursive: true, force: true });
  });
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(signal, () => {
      say(`${signal}: cleaning up`);
      interrupted = true;
      process.exit(1);
    });
  }
  const status = options.streams
    ? await streamsRun({ options, directory, slot, say })
    : await chosenRun(await prepare(options, directory, slot, say));
  if (status === 0 && options.keep === undefined) {
    slot.release();
    rmSync(directory, { recursive: true, force: true });
  } else say(`history, logs and data: ${directory}`);
  return status;
}

main().then(
  (status) => process.exit(status),
  (error: unknown) => {
    // Status 2, not 1: the run itself failed, which says nothing about the cluster.
    const text = error instanceof UsageError ? error.message : error instanceof Error ? error.stack : String(error);
    process.stderr.write(`chaos: ${text}\n`);
    process.exit(2);
  },
);
