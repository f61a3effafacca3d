// How the parts of the test report, and wait.
import { join } from "node:path";
import { delay, has, monotonicMs, until } from "../chaos/cluster/machine";

export const root = join(__dirname, "../../..");
const PATIENCE_MS = 240_000;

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

/** Whether the programs are on the PATH; says SKIPPED if not. */
export function available(name: string, ...programs: string[]): boolean {
  const missing = programs.filter((program) => !has(program));
  if (missing.length > 0) console.log(`SKIPPED ${name}: needs ${missing.join(", ")}`);
  return missing.length === 0;
}

/** Repeats `attempt` until it does not throw. @throws its last error */
export async function eventually<T>(attempt: () => Promise<T> | T): Promise<T> {
  let last!: PromiseSettledResult<T>;
  await until(async () => {
    [last] = await Promise.allSettled([Promise.resolve().then(attempt)]);
    // Some attempts cost a TLS handshake or a process.
    if (last.status === "rejected") await delay(200);
    return last.status === "fulfilled";
  }, PATIENCE_MS);
  if (last.status === "rejected") throw last.reason;
  return last.value;
}
