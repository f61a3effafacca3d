// One rule warms up every system of a production benchmark.
import { COMPILING_SHARE_MAX, standsStill } from "../figures/steady";
import type { Load } from "./applications";

/** Compilers count calls, and this rate causes the most requests before the clients begin to combine records. */
export const WARM_UP_LOAD: Load = { rate: 1_000, count: 5_000 };
/** A cost can stand still for a while before the optimizing compilers have begun. */
const ROUNDS_MIN = 8;

export interface WarmUpRound {
  /** The CPU time of all threads for each record, including the compilers. */
  readonly totalUs: number;
  /** The share of that time that the compilers took, if their threads do nothing else. V8's threads also collect garbage. */
  readonly compilerShare: number | undefined;
}

/** Whether a system's cost has stopped falling in these rounds of `WARM_UP_LOAD`, and its compilers are quiet. */
export function isWarm(rounds: readonly WarmUpRound[]): boolean {
  if (rounds.length < ROUNDS_MIN || !standsStill(rounds.map(({ totalUs }) => totalUs))) return false;
  return rounds.slice(-2).every(({ compilerShare = 0 }) => compilerShare < COMPILING_SHARE_MAX);
}

export interface WarmUp {
  readonly name: string;
  readonly secondsMax: number;
  /** A load that takes other paths through the code. It follows every third round. */
  readonly otherLoad: Load;
  run(load: Load): Promise<Readonly<Record<string, number | undefined>>>;
}

/** Repeats the load until the system is warm, or the time is up. Returns whether it is warm. */
export async function warmUp({ name, secondsMax, otherLoad, run }: WarmUp): Promise<boolean> {
  const untilMs = performance.now() + 1_000 * secondsMax;
  const rounds: WarmUpRound[] = [];
  while (!isWarm(rounds) && performance.now() < untilMs) {
    if (rounds.length % 3 === 2) await run(otherLoad);
    const { foregroundUs, compilerShare } = await run(WARM_UP_LOAD);
    rounds.push({
      totalUs: foregroundUs! / (1 - compilerShare!),
      compilerShare: name === "kafka" ? compilerShare : undefined,
    });
  }
  return isWarm(rounds);
}

export const stillImproving = (name: string): string =>
  `INVALID, NOT WARM: ${name} was still improving at the end of its warm-up. Raise --warm-up-seconds.`;
