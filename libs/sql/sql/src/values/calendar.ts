// The calendar in UTC, on milliseconds since the epoch.
import { DAY_MS, type Int64, ValueError } from "@moldau/rows";

/** The range of JavaScript's Date, less a few centuries so that truncated dates stay within it. */
const CALENDAR_MS_MAX = 8.6e15;

/** @throws ValueError */
export function calendarDateOf(ms: Int64): Date {
  if (typeof ms === "number" && Math.abs(ms) <= CALENDAR_MS_MAX) return new Date(ms);
  throw new ValueError(`${ms} is outside the range of the calendar`);
}

/** The start of a month. `month` counts from 0, and may exceed the year. */
export function monthStartMs(year: number, month: number): number {
  return new Date(0).setUTCFullYear(year, month, 1);
}

export function floorTo(ms: number, unitMs: number): number {
  return Math.floor(ms / unitMs) * unitMs;
}

/** A day that the new month lacks becomes its last day. @throws ValueError */
export function addInterval(ms: Int64, interval: { readonly months: number; readonly ms: number }): number {
  const date = calendarDateOf(ms);
  let result = date.getTime();
  if (interval.months !== 0) {
    const [year, month] = [date.getUTCFullYear(), date.getUTCMonth() + interval.months];
    const day = monthStartMs(year, month) + (date.getUTCDate() - 1) * DAY_MS;
    result = Math.min(day, monthStartMs(year, month + 1) - DAY_MS) + (result - floorTo(result, DAY_MS));
  }
  return calendarDateOf(result + interval.ms).getTime();
}
