// Days that count from the end of the month, such as `L-2` and `L-2W`, which croner lacks. Each stands for one day in the months of
// each length.
import { standardZone, timeIn } from "./clock-changes";
import type { NextOccurrence } from "./next-occurrence";

const MONTH_LENGTHS = [28, 29, 30, 31];
const OFFSET = /^L-(\d+)(W?)$/i;
/** A weekday returns to a date of a leap year within 40 years. */
const YEARS_SEARCHED = 41;

/**
 * Returns the occurrences of an expression that may have such days. `parse` does so for an expression without them.
 * @throws Error if an offset is not within a month
 */
export function withLastDays(
  { cron, timeZone }: { readonly cron: string; readonly timeZone: string },
  parse: (cron: string) => NextOccurrence,
): NextOccurrence {
  const fields = cron.trim().split(/\s+/);
  const index = fields.length === 5 ? 2 : 3;
  const { offsets, others } = Object.groupBy(fields[index]?.split(",") ?? [], (day) =>
    OFFSET.test(day) ? "offsets" : "others",
  );
  if (offsets === undefined) return parse(cron);
  const onDays = (days: string[]) => parse(fields.with(index, days.join()).join(" "));
  const parts = MONTH_LENGTHS.flatMap((length) => {
    const days = offsets.flatMap((day) => dayInMonth(day, length) ?? []);
    return days.length === 0 ? [] : inMonthsOf({ length, timeZone }, onDays(days));
  });
  if (others !== undefined) parts.push(onDays(others));
  return (afterMs) => Math.min(...parts.map((next) => next(afterMs)));
}

function dayInMonth(day: string, monthLength: number): string | undefined {
  const [, digits, nearestWeekday] = OFFSET.exec(day)!;
  if (Number(digits) > 30) throw new Error(`${day} is in no month`);
  return monthLength > Number(digits) ? `${monthLength - Number(digits)}${nearestWeekday}` : undefined;
}

function inMonthsOf({ length, timeZone }: { length: number; timeZone: string }, next: NextOccurrence): NextOccurrence {
  const zone = standardZone(timeZone);
  return (afterMs) => {
    let lastYear: number | undefined;
    for (let timeMs = next(afterMs); timeMs < Infinity;) {
      const time = timeIn(zone, timeMs);
      if (time.daysInMonth === length) return timeMs;
      if (time.year > (lastYear ??= time.year + YEARS_SEARCHED)) break;
      timeMs = next(time.with({ day: 1 }).add({ months: 1 }).startOfDay().epochMilliseconds - 1);
    }
    return Infinity;
  };
}
