import { InvariantError } from "@moldau/base";

/** A few steps that directly expose a fault. Throws (or rejects) if the fault is there. */
export type Scenario = () => void | Promise<void>;

/** @throws Error with the expectation */
export function expect(condition: boolean, what: string): void {
  if (!condition) throw new Error(`expected: ${what}`);
}

/** Runs one scenario; if it fails, prints the error and ends the process with status 1. */
export async function runOne(scenario: Scenario): Promise<void> {
  try {
    await scenario();
  } catch (error) {
    const kind = error instanceof InvariantError ? "asserted: " : "";
    console.log(kind + (error instanceof Error ? error.message : String(error)));
    process.exit(1);
  }
}
