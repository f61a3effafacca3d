// How the parts of the suite report their steps from inside a sandbox.
import { join } from "node:path";
import { defaultTimeoutMs } from "@moldau/e2e-support";
import { withinOrThrow } from "@moldau/timers";
import { has, monotonicMs, sh } from "../chaos/cluster/machine";
import { LAST_RELEASE } from "../releases/releases";

export const root = join(__dirname, "../../..");

/** Extracts the chart of the last release below `directory`. */
export async function chartOf(directory: string): Promise<string> {
  await sh("sh", "-c", `git -C "$0" archive ${LAST_RELEASE} deploy/helm | tar -x -C "$1"`, root, directory);
  return join(directory, "deploy/helm/moldau");
}

/** Runs a check and prints its line, with what `run` returns. A failure ends the part, since later checks build on earlier ones. */
export async function check(name: string, run: () => Promise<string | void>): Promise<void> {
  const startMs = monotonicMs();
  try {
    const found = await run();
    console.log(`ok      ${name}${found ? `: ${found}` : ""} (${Math.round((monotonicMs() - startMs) / 1000)} s)`);
  } catch (error) {
    console.log(`FAILED  ${name}`);
    throw error;
  }
}

/** Prints every minute what it waits for, and fails with that text after the limit. */
export function waitFor<T>(what: () => string, work: Promise<T>, limitMs = defaultTimeoutMs()): Promise<T> {
  let minutes = 0;
  const timer = setInterval(() => console.log(`        waiting for ${++minutes} min until ${what()}`), 60_000);
  const late = () => new Error(`timed out waiting until ${what()}`);
  return withinOrThrow(limitMs, work, late).finally(() => clearInterval(timer));
}

/** The reason to skip a check, if any of the programs is not on the PATH. */
export function missing(...programs: string[]): string | undefined {
  const absent = programs.filter((program) => !has(program));
  return absent.length > 0 ? `needs ${absent.join(", ")}` : undefined;
}

/** Whether the programs are on the PATH. It prints SKIPPED if not. */
export function available(name: string, ...programs: string[]): boolean {
  const reason = missing(...programs);
  if (reason) console.log(`SKIPPED ${name}: ${reason}`);
  return reason === undefined;
}
