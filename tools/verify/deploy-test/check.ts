// How the parts of the test report.
import { join } from "node:path";
import { has, monotonicMs } from "../chaos/cluster/machine";

export const root = join(__dirname, "../../..");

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
