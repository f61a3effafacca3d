import { median } from "./statistics";

/** A cost that falls by less than this stands still. */
const TOLERANCE = 0.05;
/** A system that spends more of a run's CPU time on compiling is not warm, even if a disturbance hides that its cost still falls. */
export const COMPILING_SHARE_MAX = 0.05;
/** After this many runs a system is measured as it is, and the report says so. */
export const WARM_UP_RUNS_MAX = 25;

export const steadyMeans = `its CPU time per byte fell by less than ${100 * TOLERANCE} % over the last runs, and its compilers took less than ${100 * COMPILING_SHARE_MAX} % of it`;

/**
 * Whether a cost has stopped falling, by its values in consecutive runs: the best of the last runs is hardly below the best before them.
 * The best, because a disturbance only adds cost. The longer it has fallen, the more runs must confirm that: a JVM improves in steps.
 */
export function standsStill(costs: readonly number[]): boolean {
  const recent = Math.max(2, Math.ceil(costs.length / 3));
  if (costs.length <= recent) return false;
  return Math.min(...costs.slice(-recent)) >= (1 - TOLERANCE) * Math.min(...costs.slice(0, -recent));
}

/** A line that marks the comparison as invalid, if the compared JVM was still compiling in these rounds. */
export function notWarm(system: string, rounds: readonly { compilerShare: number }[]): string | undefined {
  const share = median(rounds.map(({ compilerShare }) => compilerShare));
  if (share < COMPILING_SHARE_MAX) return undefined;
  return `INVALID, NOT WARM: the compilers of ${system} took ${Math.round(100 * share)} % of its CPU time. Raise --warm-up.`;
}
