// The calendar in UTC, on milliseconds since the epoch.
import { civilDateOf, DAY_MS, daysOf, type Int64, ValueError } from "@moldau/rows";

/** About 270,000 years. It leaves room for truncation within the safe integers. */
const CALENDAR_MS_MAX = 8.6e15;

/** @throws ValueError */
export function checkedTime(ms: Int64): number {
  if (typeof ms === "number" && Math.abs(ms) <= CALENDAR_MS_MAX) return ms;
  throw new ValueError(`${ms} is outside the range of the calendar`);
}

export function dateOf(ms: number): ReturnType<typeof civilDateOf> {
  return civilDateOf(Math.floor(ms / DAY_MS));
}

/** The start of the month that is `months` after January of the year. */
export function monthStartMs(year: number, months: number): number {
  return daysOf({ year: year + Math.floor(months / 12), month: modulo(months, 12) + 1, day: 1 }) * DAY_MS;
}

/** Never negative. */
export function modulo(value: number, divisor: number): number {
  return ((value % divisor) + divisor) % divisor;
}

/** A day that the new month lacks becomes its last day. @throws ValueError */
export function addInterval(time: Int64, interval: { readonly months: number; readonly ms: number }): number {
  const ms = checkedTime(time);
  if (interval.months === 0) return checkedTime(ms + interval.ms);
  const { year, month, day } = dateOf(ms);
  const months = month - 1 + interval.months;
  const dayMs = Math.min(monthStartMs(year, months) + (day - 1) * DAY_MS, monthStartMs(year, months + 1) - DAY_MS);
  return checkedTime(dayMs + modulo(ms, DAY_MS) + interval.ms);
}
