// The grace periods of the standard dialect. Without the clause, ksqlDB gives EMIT FINAL and windows of a day no grace at all, and an
// outer join of streams first emits a row without its partner. The periods are written into the query, so a stored query keeps them.
import { DAY_MS } from "@moldau/rows";
import { type Duration, type Query, type Span, SqlError, type Window, type Within } from "../syntax";

/** Less than this would drop records that are out of order by ordinary delays. */
const GRACE_MS_MIN = 60_000;

/** Whether a window or a join of streams has no GRACE PERIOD. */
export function lacksGracePeriod({ window, joins }: Query): boolean {
  return [window, ...joins.map(({ within }) => within)].some((each) => each && !each.grace);
}

/** Adds a day of grace where that delays no result. @throws SqlError where it would, because only the user can weigh that delay */
export function withGracePeriods(query: Query): Query {
  const { window, joins, emit } = query;
  return {
    ...query,
    window: window && { ...window, grace: window.grace ?? graceOfWindow(window, emit === "FINAL") },
    joins: joins.map((join) => {
      const { within, kind } = join;
      return { ...join, within: within && { ...within, grace: within.grace ?? graceOfJoin(within, kind !== "INNER") } };
    }),
  };
}

function graceOfWindow(window: Window, isFinal: boolean): Duration {
  const { retention, at } = window;
  if (isFinal) {
    throw new SqlError(
      "EMIT FINAL needs a GRACE PERIOD in the WINDOW clause, such as GRACE PERIOD 1 MINUTE. Each result waits that long for records that are out of order.",
      at,
    );
  }
  const length = window.kind === "SESSION" ? window.gap : window.size;
  const ms = Math.min(DAY_MS, (retention?.ms ?? Infinity) - length.ms);
  if (ms >= GRACE_MS_MIN) return durationOf(ms, at);
  throw new SqlError(
    "RETENTION must exceed the window's duration by a minute, for records that are out of order. Lengthen it, or set a GRACE PERIOD.",
    retention!.at,
  );
}

function graceOfJoin({ at }: Within, isOuter: boolean): Duration {
  if (!isOuter) return durationOf(DAY_MS, at);
  throw new SqlError(
    "An outer join of streams needs a GRACE PERIOD after WITHIN, such as GRACE PERIOD 1 MINUTE. A row without a partner waits that long for records that are out of order.",
    at,
  );
}

function durationOf(ms: number, at: Span): Duration {
  return ms === DAY_MS ? { amount: 1, unit: "DAYS", ms, at } : { amount: ms, unit: "MILLISECONDS", ms, at };
}
