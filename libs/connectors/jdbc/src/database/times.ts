// Dates and times in the text format that both databases share.
import { DataError } from "@moldau/connect";
import { civilDateOf, DAY_MS, daysOf, formatMicros } from "@moldau/rows";

/** Milliseconds since the epoch, and the nanoseconds after them. */
export interface Instant {
  readonly ms: number;
  readonly nanos: number;
}

const pad = (value: number, digits = 2): string => String(value).padStart(digits, "0");

/** Formats days since the epoch as a date. `time` is inserted before the suffix BC, which a year before 1 gets. */
export function formatDate(days: number, time = ""): string {
  const { year, month, day } = civilDateOf(days);
  return `${pad(year > 0 ? year : 1 - year, 4)}-${pad(month)}-${pad(day)}${time}${year > 0 ? "" : " BC"}`;
}

export function formatTimestamp({ ms, nanos }: Instant): string {
  const days = Math.floor(ms / DAY_MS);
  return formatDate(days, ` ${formatNanos((ms - days * DAY_MS) * 1e6 + nanos)}`);
}

/** A time of day with six digits after the second, or with nine if it needs them. */
export function formatNanos(nanos: number): string {
  if (nanos < 0) return `-${formatNanos(-nanos)}`;
  const rest = nanos % 1000;
  return formatMicros((nanos - rest) / 1000) + (rest === 0 ? "" : pad(rest, 3));
}

/** Accepts a date or a timestamp, also in ISO 8601. @throws DataError for `infinity` and MySQL's zero dates */
export function parseTimestamp(text: string): Instant {
  const parts = /^([+-]?\d{4,})-(\d\d)-(\d\d)(?:[ T]([\d:.]+))?(?:Z|([+-])(\d\d)(?::(\d\d))?)?( BC)?$/.exec(text);
  if (!parts || parts[2] === "00" || parts[3] === "00") throw new DataError(`${text} is not a date of the calendar.`);
  const [, year, month, day, time, sign, hours = "0", minutes = "0", era] = parts;
  const days = daysOf({ year: era ? 1 - Number(year) : Number(year), month: Number(month), day: Number(day) });
  const offsetMs = (sign === "-" ? -60_000 : 60_000) * (Number(hours) * 60 + Number(minutes));
  const { ms, nanos } = time ? parseTime(time) : { ms: 0, nanos: 0 };
  return { ms: days * DAY_MS + ms - offsetMs, nanos };
}

export function parseTime(text: string): Instant {
  const parts = /^(\d+):(\d\d)(?::(\d\d)(?:\.(\d{1,9}))?)?$/.exec(text);
  if (!parts) throw new DataError(`${text} is not a time of day.`);
  const [, hours, minutes, seconds = "0", fraction = ""] = parts;
  const nanos = Number(fraction.padEnd(9, "0"));
  const ms = ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000 + Math.floor(nanos / 1e6);
  return { ms, nanos: nanos % 1e6 };
}
