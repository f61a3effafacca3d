import type { Measurement } from "../measurement";
import { median, ratioOf, type Ratio } from "./statistics";

/** Identifies a figure. */
export interface Place {
  workload: string;
  point: string;
  system: string;
  figure: string;
}

/** The values of a figure by round. */
export function series(measurements: readonly Measurement[], at: Place): Map<number, number> {
  const found = new Map<number, number>();
  for (const { workload, point, system, round, figures } of measurements) {
    const value = figures[at.figure];
    if (workload !== at.workload || point !== at.point || system !== at.system || value === undefined) continue;
    found.set(round, value);
  }
  return found;
}

/** Median over the rounds; undefined if not measured. */
export function medianAt(measurements: readonly Measurement[], at: Place): number | undefined {
  const values = [...series(measurements, at).values()];
  return values.length === 0 ? undefined : median(values);
}

/** Ratio between the figures of two systems, round by round. */
export function ratioAt(measurements: readonly Measurement[], at: Place, other: Partial<Place>): Ratio | undefined {
  return ratioOf(series(measurements, at), series(measurements, { ...at, ...other }));
}
