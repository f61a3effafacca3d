// DATE, TIME and TIMESTAMP as ISO 8601 text, in UTC and the proleptic Gregorian calendar.
import { excerpt, ValueError } from "./value-error";

export const DAY_MS = 86_400_000;

/** In captured columns, the ends of JavaScript's range of times stand for the infinities. */
export const INFINITE_MS = 8.64e15;

export interface CivilDate {
  readonly year: number;
  /** 1 to 12. */
  readonly month: number;
  readonly day: number;
}

/** Days in 400 years, after which the calendar repeats. */
const ERA_DAYS = 146_097;
/** The days from 0000-03-01 to 1970-01-01. Years that begin in March have their leap day last. */
const EPOCH_DAY = 719_468;

/** Days since the epoch. */
export function daysOf({ year, month, day }: CivilDate): number {
  const marchYear = month > 2 ? year : year - 1;
  const era = Math.floor(marchYear / 400);
  return (
    era * ERA_DAYS + daysBeforeYear(marchYear - era * 400) + daysBeforeMonth((month + 9) % 12) + day - 1 - EPOCH_DAY
  );
}

export function civilDateOf(days: number): CivilDate {
  const era = Math.floor((days + EPOCH_DAY) / ERA_DAYS);
  const dayOfEra = days + EPOCH_DAY - era * ERA_DAYS;
  let year = Math.min(Math.floor(dayOfEra / 365), 399);
  if (daysBeforeYear(year) > dayOfEra) year--;
  const dayOfYear = dayOfEra - daysBeforeYear(year);
  // From March on, the lengths of the months repeat every five months, which have 153 days. March is month 0 here.
  const marchMonth = Math.floor((5 * dayOfYear + 2) / 153);
  const month = ((marchMonth + 2) % 12) + 1;
  return { year: era * 400 + year + Number(month <= 2), month, day: dayOfYear - daysBeforeMonth(marchMonth) + 1 };
}

function daysBeforeYear(yearOfEra: number): number {
  return yearOfEra * 365 + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100);
}

function daysBeforeMonth(marchMonth: number): number {
  return Math.floor((153 * marchMonth + 2) / 5);
}

const padded = (value: number, digits = 2) => String(value).padStart(digits, "0");

/** `2024-01-31` */
export function formatDate(days: number): string {
  const { year, month, day } = civilDateOf(days);
  let sign = "";
  if (year < 0) sign = "-";
  else if (year > 9999) sign = "+";
  return `${sign}${padded(Math.abs(year), 4)}-${padded(month)}-${padded(day)}`;
}

/** `23:59:01.500`, always with seconds and milliseconds. */
export function formatTime(ms: number): string {
  const part = (unitMs: number, count: number) => padded(Math.floor(ms / unitMs) % count);
  return `${part(3_600_000, 24)}:${part(60_000, 60)}:${part(1000, 60)}.${padded(ms % 1000, 3)}`;
}

/** `23:59:01.500000`. MySQL's TIME is also a duration, so it can be negative or longer than a day. */
export function formatMicros(micros: number): string {
  if (micros < 0) return `-${formatMicros(-micros)}`;
  const seconds = Math.floor(micros / 1e6);
  const hours = Math.floor(seconds / 3600);
  const minutes = Math.floor(seconds / 60) % 60;
  return `${padded(hours)}:${padded(minutes)}:${padded(seconds % 60)}.${padded(micros % 1e6, 6)}`;
}

/** `2024-01-31T23:59:01.500` */
export function formatTimestamp(ms: number): string {
  const days = Math.floor(ms / DAY_MS);
  return `${formatDate(days)}T${formatTime(ms - days * DAY_MS)}`;
}

/** The day, or the month and the day, may be left out. @throws ValueError */
export function parseDate(text: string): number {
  const parts = /^(\d{4}|[+-]\d{4,6})(?:-(\d\d)(?:-(\d\d))?)?$/.exec(text);
  if (parts !== null) {
    const date = { year: Number(parts[1]), month: Number(parts[2] ?? 1), day: Number(parts[3] ?? 1) };
    const days = daysOf(date);
    const { month, day } = civilDateOf(days);
    if (month === date.month && day === date.day) return days;
  }
  throw new ValueError(`${excerpt(text)} is not a date of the form yyyy-MM-dd`);
}

/** Parts may be left out from the end. Digits beyond milliseconds are dropped. @throws ValueError */
export function parseTime(text: string): number {
  const parts = /^([01]\d|2[0-3])(?::([0-5]\d)(?::([0-5]\d)(?:\.(\d{1,9}))?)?)?$/.exec(text);
  if (parts === null) throw new ValueError(`${excerpt(text)} is not a time of the form HH:mm:ss.SSS`);
  const [, hours, minutes = "0", seconds = "0", fraction = ""] = parts;
  return ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000 + Number(`${fraction}000`.slice(0, 3));
}

/** A date, optionally followed by `T` or a space, a time, and `Z` or an offset; UTC without one. @throws ValueError */
export function parseTimestamp(text: string): number {
  const parts =
    /^([+-]?[\d-]{4,12})(?:[T ]([\d:.]{0,18})(?:(?:Z|([+-])(\d\d)(?::?([0-5]\d))?)(?:\[[\w/+:-]+\])?)?)?$/.exec(text);
  if (parts === null) throw new ValueError(`${excerpt(text)} is not a timestamp of the form yyyy-MM-ddTHH:mm:ss.SSS`);
  const [, date, time, sign, hours = "0", minutes = "0"] = parts;
  const offsetMs = (sign === "-" ? -60_000 : 60_000) * (Number(hours) * 60 + Number(minutes));
  let timeMs = 0;
  // ISO 8601 allows 24:00 for the end of a day.
  if (time) timeMs = /^24(?::00(?::00(?:\.0+)?)?)?$/.test(time) ? DAY_MS : parseTime(time);
  return parseDate(date!) * DAY_MS + timeMs - offsetMs;
}

const ISO_TIMESTAMP =
  /^(\d{4})-(\d\d)-(\d\d)(?:([T ])(?:[01]\d|2[0-3]):[0-5]\d(:[0-5]\d(?:\.(\d{1,9}))?)?((?:Z|[+-](?:0\d|1[0-4])(?::?[0-5]\d)?)(?:\[[\w/+:-]+\])?)?)?$/;

export interface IsoParts {
  readonly year: number;
  readonly hasTime: boolean;
  readonly hasSeconds: boolean;
  /** The digits after the second. */
  readonly fraction: string;
  /** `Z` or an offset, which Java follows with the name of the zone in brackets. */
  readonly zone: string | undefined;
}

/** Returns undefined unless the text is a whole date or a timestamp, as JavaScript, Go, Java, .NET, Python or PostgreSQL write them. */
export function isoPartsOf(text: string): IsoParts | undefined {
  const match = ISO_TIMESTAMP.exec(text);
  if (match === null) return undefined;
  const year = Number(match[1]);
  const month = Number(match[2]);
  const day = Number(match[3]);
  const isInRange = year > 0 && month >= 1 && month <= 12 && day >= 1;
  if (!isInRange || (day > 28 && civilDateOf(daysOf({ year, month, day })).day !== day)) return undefined;
  return {
    year,
    hasTime: match[4] !== undefined,
    hasSeconds: match[5] !== undefined,
    fraction: match[6] ?? "",
    zone: match[7],
  };
}

/** The nanoseconds since the epoch of a text that `isoPartsOf` accepts. */
export function isoNanos(text: string): bigint | undefined {
  const parts = isoPartsOf(text);
  return parts && BigInt(parseTimestamp(text)) * 1_000_000n + BigInt(parts.fraction.padEnd(9, "0").slice(3));
}
