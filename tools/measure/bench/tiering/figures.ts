import { median } from "../figures/statistics";
import { isSmoke, ROUNDS } from "./options";

/** Runs each side once in each round, after a round that warms them up. Every other round has the reverse order. */
export async function inTurns<Side extends string, Result>(
  sides: Record<Side, () => Promise<Result>>,
): Promise<Record<Side, Result[]>> {
  const order = Object.keys(sides) as Side[];
  const results = Object.fromEntries(order.map((side) => [side, [] as Result[]])) as Record<Side, Result[]>;
  for (let round = isSmoke ? 1 : 0; round <= ROUNDS; round++, order.reverse()) {
    for (const side of order) {
      const result = await sides[side]();
      if (round > 0) results[side].push(result);
    }
  }
  return results;
}

export function ratesOf(runs: readonly { rate: number }[]): number[] {
  return runs.map(({ rate }) => rate);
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
