// Parsing and formatting of times and durations.
import { usageError } from "../errors";

const unitsMs = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 } as const;

/** ISO 8601, such as 2026-11-21T09:30 or 2026-11-21T09:30:00.000+01:00; without a zone it is UTC, as in Kafka's tools. */
export function parseDatetime(option: string, text: string): number {
  const match = /^\d{4}-\d\d-\d\d(T\d\d:\d\d(:\d\d(\.\d{1,3})?)?(Z|[+-]\d\d:?\d\d)?)?$/.exec(text);
  const [, time, , , zone] = match ?? [];
  // JavaScript reads a date alone as UTC, but a time without a zone as local.
  const needsZone = time !== undefined && zone === undefined;
  const ms = match === null ? NaN : Date.parse(needsZone ? `${text}Z` : text);
  // `Date` would accept February 30 as a day in March, so the date must survive a round trip.
  if (Number.isNaN(ms) || !new Date(text.slice(0, 10)).toISOString().startsWith(text.slice(0, 10)))
    throw usageError(`${option} ${text} is not a time; write it like 2026-11-21T09:30:00.000 (UTC) or …+01:00`);
  return ms;
}

/** A duration in milliseconds: ISO 8601 as in Kafka's tools (P1DT2H30M), or short (90s, 15m, 2h, 7d). */
export function parseDuration(option: string, text: string): number {
  const short = /^(\d{1,9}(?:\.\d+)?)([smhd])$/.exec(text);
  if (short !== null) return Number(short[1]) * unitsMs[short[2] as keyof typeof unitsMs];
  const iso = /^P(?:(\d{1,6})D)?(?:T(?:(\d{1,9})H)?(?:(\d{1,9})M)?(?:(\d{1,9}(?:\.\d+)?)S)?)?$/.exec(text);
  if (iso === null || /^P?T?$|T$/.test(text)) {
    throw usageError(`${option} ${text} is not a duration; write it like 90s, 15m, 2h, 7d or P1DT2H30M`);
  }
  const [days = 0, hours = 0, minutes = 0, seconds = 0] = iso
    .slice(1)
    .map((part: string | undefined) => Number(part ?? 0));
  return days * unitsMs.d + hours * unitsMs.h + minutes * unitsMs.m + seconds * unitsMs.s;
}

/** `0.4 s`, `95 s`, `12 min`, `30 h`, `4 d`: about two digits. */
export function showSeconds(seconds: number): string {
  if (seconds < 10) return `${Math.round(seconds * 10) / 10} s`;
  if (seconds < 120) return `${Math.round(seconds)} s`;
  if (seconds < 7_200) return `${Math.round(seconds / 60)} min`;
  if (seconds < 172_800) return `${Math.round(seconds / 3_600)} h`;
  return `${Math.round(seconds / 86_400)} d`;
}

/** `2026-11-21 09:30:00` in UTC. */
export function showTime(ms: number): string {
  return new Date(ms).toISOString().slice(0, 19).replace("T", " ");
}
