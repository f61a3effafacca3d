// What the two queue benchmarks share: their start, their goals and their CPU profiles.
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "@moldau/e2e-support";
import { median } from "../figures/statistics";
import { topOfProfile } from "../profile-summary";
import { endChildrenOnExit } from "../systems/children";

/** Runs `main` with a temporary directory, and ends its processes. Exits with status 2 if it fails. */
export function runBenchmark(main: (dir: string) => Promise<void>): void {
  const dir = mkdtempSync(join(tmpdir(), "moldau-bench-"));
  endChildrenOnExit(() => rmSync(dir, { recursive: true, force: true, maxRetries: 5 }));
  main(dir).then(
    () => process.exit(0),
    (error: unknown) => {
      console.error(error);
      process.exit(2);
    },
  );
}

export const whole = (figure: number): string => Math.round(figure).toLocaleString("en-US");

export function machineLine(): string {
  return `${cpus()[0]!.model.trim()}, ${cpus().length} cores, Node ${process.versions.node}`;
}

/** Prints the median and the range of the rounds' ratios, and whether the median meets the goal. */
export function goal(what: string, ratios: readonly number[], bound: { atLeast: number } | { atMost: number }): void {
  const ratio = median(ratios);
  const [isMet, wanted] =
    "atLeast" in bound ? [ratio >= bound.atLeast, `≥ ${bound.atLeast}`] : [ratio <= bound.atMost, `≤ ${bound.atMost}`];
  const range = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
  console.log(`${isMet ? "met   " : "MISSED"} ${what}: ${ratio.toFixed(2)} (${range}), goal ${wanted}`);
}

/** Profiles processes that have loaded cpu-profile.cjs during `work`, and prints their busiest functions. */
export async function profiling<T>(
  dir: string | undefined,
  processes: readonly { name: string; pid: number }[],
  work: () => Promise<T>,
): Promise<T> {
  if (dir === undefined) return work();
  mkdirSync(dir, { recursive: true });
  const toggle = () => processes.forEach(({ pid }) => process.kill(pid, "SIGUSR2"));
  const fileOf = (pid: number) => join(dir, `${pid}.cpuprofile`);
  for (const { pid } of processes) rmSync(fileOf(pid), { force: true });
  toggle();
  const result = await work();
  toggle();
  for (const { name, pid } of processes) {
    const top = await eventually(() => topOfProfile(readFileSync(fileOf(pid), "utf8"), 20));
    console.error([`${name}:`, ...top].join("\n"));
  }
  return result;
}
