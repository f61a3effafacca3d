import { isBrief } from "../tiered-cluster";

export const MIB = 1024 * 1024;
export const ROUNDS = isBrief ? 1 : 3;

export function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)]!;
}

/** The median with the range. */
export function spread(values: readonly number[], digits = 0): string {
  const text = (value: number) => value.toFixed(digits);
  return `${text(median(values))} (${text(Math.min(...values))} to ${text(Math.max(...values))})`;
}

/** Round by round, so that a slow moment of the machine affects both sides. */
export function ratios(values: readonly number[], baselines: readonly number[]): number[] {
  return values.map((value, round) => value / baselines[round]!);
}

export function printGoal(goal: string, isMet: boolean, ...lines: string[]): void {
  console.log([`${isMet ? "met   " : "MISSED"}  ${goal}`, ...lines].join("\n          "));
}

/** Unit: seconds. */
export async function timed(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return (performance.now() - startMs) / 1000;
}
