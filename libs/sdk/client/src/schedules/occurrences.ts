// Which occurrences of a schedule are due. No clock and no I/O.
import { BoundedMap } from "@moldau/base";
import type * as croner from "croner";
import type { ScheduleOptions } from "../api";
import { changesThatSkip } from "./clock-changes";
import { withLastDays } from "./last-days";
import type { NextOccurrence } from "./next-occurrence";

export interface Timing {
  readonly cron: string;
  readonly timeZone: string;
  readonly missed: NonNullable<ScheduleOptions["missed"]>;
}

/** The times after `afterMs`, up to and including `untilMs`. */
export interface Span {
  readonly afterMs: number;
  readonly untilMs: number;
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
export const MISSED_AFTER_MS = 60_000;
const OCCURRENCES_MAX = 500;

const EXPRESSIONS_MAX = 10_000;
/** The last results for each expression and time zone, because thousands of schedules often have the same ones. */
const cache = new BoundedMap<string, { afterMs: number; nextMs: number }[]>(EXPRESSIONS_MAX);

/**
 * Returns a cached function that finds the next occurrence of a cron expression. The cache relies on croner returning the
 * same occurrences from any starting time, also around a change of daylight saving time. The function throws if the
 * expression or the time zone is invalid.
 */
export function occurrencesOf({ cron, timeZone }: Pick<Timing, "cron" | "timeZone">): NextOccurrence {
  const key = JSON.stringify([cron, timeZone]);
  let compute: NextOccurrence | undefined;
  return (afterMs) => {
    const results = cache.get(key) ?? [];
    const result = results.find((each) => each.afterMs <= afterMs && afterMs < each.nextMs);
    if (result !== undefined) return result.nextMs;
    compute ??= withLastDays({ cron, timeZone }, (plain) => parse({ cron: plain, timeZone }));
    const nextMs = compute(afterMs);
    cache.set(key, [{ afterMs, nextMs }, ...results.slice(0, 2)]);
    return nextMs;
  };
}

function parse({ cron, timeZone }: Pick<Timing, "cron" | "timeZone">): NextOccurrence {
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- synchronous, late, and visible to bundlers
  const { Cron } = require("croner") as typeof croner;
  // A named zone costs several calls of Intl for each occurrence.
  const inUtc = () => nextOf(new Cron(cron, { utcOffset: 0 }));
  if (timeZone === "UTC") return inUtc();
  // As in crontab, a job for a list of times runs once for each when the clocks change.
  const pattern = new Cron(cron, { timezone: timeZone, fixedTimeRule: "no-wildcard" });
  const next = nextOf(pattern);
  if (!mayHaveFixedTimeInLastHour(cron)) return next;
  const skippingChange = changesThatSkip(inUtc(), timeZone);
  return (afterMs) => Math.min(next(afterMs), skippingChange(afterMs));
}

function nextOf(pattern: croner.Cron): NextOccurrence {
  return (afterMs) => pattern.nextRun(new Date(afterMs))?.getTime() ?? Infinity;
}

/**
 * Whether the expression may name a fixed time between 23:00 and midnight. If the clocks skip that hour, as they do in
 * Greenland, croner drops the occurrence, whereas crontab runs it at the change.
 */
function mayHaveFixedTimeInLastHour(cron: string): boolean {
  const fields = cron.trim().split(/\s+/);
  const time = fields.slice(0, fields.length > 5 ? 3 : 2);
  return time.at(-1)!.includes("23") && !/[*?/]/.test(time.join());
}

/** Omits the occurrences in the spans, which are sorted by their starts. */
export function outside(spans: readonly Span[] | undefined, next: NextOccurrence): NextOccurrence {
  if (spans === undefined) return next;
  return (afterMs) =>
    spans.reduce(
      (timeMs, span) => (span.afterMs < timeMs && timeMs <= span.untilMs ? next(span.untilMs) : timeMs),
      next(afterMs),
    );
}

/**
 * Returns the occurrences after `untilMs` that become jobs at `nowMs`. An occurrence is missed if it is older than
 * `MISSED_AFTER_MS` plus `graceMs`, and the option `missed` decides whether all, none or the latest of those get a job.
 */
export function dueOccurrences(
  schedule: Timing & { untilMs: number; sentEarly?: readonly Span[] | undefined },
  nowMs: number,
  graceMs = 0,
): Due {
  const next = outside(schedule.sentEarly, occurrencesOf(schedule));
  const firstMs = next(schedule.untilMs);
  const missedUntilMs = nowMs - MISSED_AFTER_MS - Math.ceil(graceMs);
  let timeMs = firstMs;
  if (firstMs <= missedUntilMs && schedule.missed !== "all") {
    timeMs = schedule.missed === "none" ? next(missedUntilMs) : lastOccurrence(next, { firstMs, missedUntilMs });
  }
  const omittedFromMs = timeMs > firstMs ? firstMs : undefined;
  const timesMs: number[] = [];
  for (; timeMs <= nowMs && timesMs.length < OCCURRENCES_MAX; timeMs = next(timeMs)) timesMs.push(timeMs);
  const untilMs = timesMs.at(-1) ?? (omittedFromMs === undefined ? schedule.untilMs : missedUntilMs);
  return { timesMs, untilMs, omittedFromMs, hasMore: timeMs <= nowMs };
}

/** Finds the last occurrence up to `missedUntilMs` with a binary search, because a long outage can have millions of occurrences. */
function lastOccurrence(
  next: NextOccurrence,
  { firstMs, missedUntilMs }: Record<"firstMs" | "missedUntilMs", number>,
): number {
  let lastMs = firstMs;
  let noneAfterMs = missedUntilMs;
  while (next(lastMs) <= missedUntilMs) {
    const middleMs = Math.floor((lastMs + noneAfterMs) / 2);
    const foundMs = next(middleMs);
    if (foundMs <= missedUntilMs) lastMs = foundMs;
    else noneAfterMs = middleMs;
  }
  return lastMs;
}
