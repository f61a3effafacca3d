// Which occurrences of a schedule are due. No clock and no I/O.
import type * as croner from "croner";
import type { ScheduleOptions } from "../api";

/** The first occurrence after a time; Infinity if there is none. Unit: ms since the epoch. */
export type NextOccurrence = (afterMs: number) => number;

export interface Timing {
  readonly cron: string;
  readonly timeZone: string;
  readonly missed: NonNullable<ScheduleOptions["missed"]>;
}

export interface Due {
  readonly timesMs: number[];
  /** Every occurrence up to this time is in `timesMs` or omitted. */
  readonly untilMs: number;
  /** The first of the missed occurrences that get no job. */
  readonly omittedFromMs: number | undefined;
  /** More occurrences are due than one transaction takes. */
  readonly hasMore: boolean;
}

/** An occurrence counts as missed only after this time, which is enough to replace a crashed instance. */
const MISSED_AFTER_MS = 60_000;
const OCCURRENCES_MAX = 500;

/**
 * croner returns the same occurrences from any starting time, also around a change of daylight saving time. The function relies on that.
 * @throws Error if the expression or the time zone is invalid
 */
export function occurrencesOf({ cron, timeZone }: Pick<Timing, "cron" | "timeZone">): NextOccurrence {
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- synchronous, late, and visible to bundlers
  const { Cron } = require("croner") as typeof croner;
  // As in crontab, a job for a list of times runs once for each when the clocks change.
  const pattern = new Cron(cron, { timezone: timeZone, fixedTimeRule: "no-wildcard" });
  return (afterMs) => pattern.nextRun(new Date(afterMs))?.getTime() ?? Infinity;
}

/** The occurrences after `untilMs` that become jobs at `nowMs`. */
export function dueOccurrences(schedule: Timing & { untilMs: number }, nowMs: number): Due {
  const next = occurrencesOf(schedule);
  const firstMs = next(schedule.untilMs);
  const limitMs = nowMs - MISSED_AFTER_MS;
  let timeMs = firstMs;
  if (firstMs <= limitMs && schedule.missed !== "all") {
    timeMs = schedule.missed === "none" ? next(limitMs) : lastOccurrence(next, { firstMs, limitMs });
  }
  const omittedFromMs = timeMs > firstMs ? firstMs : undefined;
  const timesMs: number[] = [];
  for (; timeMs <= nowMs && timesMs.length < OCCURRENCES_MAX; timeMs = next(timeMs)) timesMs.push(timeMs);
  const untilMs = timesMs.at(-1) ?? (omittedFromMs === undefined ? schedule.untilMs : limitMs);
  return { timesMs, untilMs, omittedFromMs, hasMore: timeMs <= nowMs };
}

/** A binary search, because a long outage can have millions of occurrences. */
function lastOccurrence(next: NextOccurrence, { firstMs, limitMs }: Record<"firstMs" | "limitMs", number>): number {
  let [lastMs, noneAfterMs] = [firstMs, limitMs];
  while (next(lastMs) <= limitMs) {
    const middleMs = Math.floor((lastMs + noneAfterMs) / 2);
    const foundMs = next(middleMs);
    if (foundMs <= limitMs) lastMs = foundMs;
    else noneAfterMs = middleMs;
  }
  return lastMs;
}
