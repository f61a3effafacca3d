// Dates and times as ISO 8601 text, which is how they reach DuckDB.
import { isoPartsOf } from "@moldau/rows";

/**
 * What an ISO 8601 text is: a `date`, a `time`, or a timestamp without a zone (`local`) or with one (`instant`). The other
 * kinds qualify it:
 * - `nanos`: it has digits below microseconds.
 * - `distant`: it is outside the years 1678 to 2261, which DuckDB's type for nanoseconds covers.
 * - `offset`: its zone is not Z.
 * - `java`: it has no seconds, or a zone name in brackets, as java.time prints it.
 */
export type TimeKind = "date" | "time" | "local" | "instant" | "nanos" | "distant" | "offset" | "java";

const TIME = /^(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d{1,6}0{0,3})?$/;

/** Returns undefined unless DuckDB can hold the text as a date or a time, with all of its digits. */
export function timeKindsOf(text: string): readonly TimeKind[] | undefined {
  const parts = isoPartsOf(text);
  if (parts === undefined) return TIME.test(text) ? ["time"] : undefined;
  const { year, hasTime, hasSeconds, fraction, zone } = parts;
  const timestampKind = zone === undefined ? "local" : "instant";
  const kinds: TimeKind[] = [hasTime ? timestampKind : "date"];
  if (year < 1678 || year > 2261) kinds.push("distant");
  if (Number(fraction.slice(6)) !== 0) kinds.push("nanos");
  if (zone !== undefined && zone !== "Z") kinds.push("offset");
  if ((hasTime && !hasSeconds) || zone?.endsWith("]")) kinds.push("java");
  return kinds;
}

/** An expression for a timestamp that a cast would reject, as in Java's forms, or whose offset it would ignore. */
export function parsedTimestamp(text: string, type: string): string {
  // This drops a zone name and adds missing seconds: 2024-05-01T10:15+02:00[Europe/Paris] becomes 2024-05-01T10:15:00+02:00.
  const regular = String.raw`regexp_replace(split_part(${text}, '[', 1), '^(.{16})([Z+-]|$)', '\1:00\2')`;
  if (type !== "TIMESTAMP_NS") return `${regular}::${type}`;
  // The whole seconds are converted with their offset, and the fraction is then added as nanoseconds.
  const second = String.raw`regexp_replace(${regular}, '\.\d+', '')::TIMESTAMPTZ`;
  return String.raw`make_timestamp_ns(epoch_us(${second}) * 1000 + rpad(regexp_extract(${text}, '\.(\d+)', 1), 9, '0')::BIGINT)`;
}

const DATE_MS_MAX = 8.64e15;

/** `units` since 1970, each 10^-`digits` seconds, in UTC without a zone. A time beyond JavaScript's range stays a number. */
export function timestampText(units: number | bigint, digits: number): string {
  const perSecond = 10n ** BigInt(digits);
  const fraction = ((BigInt(units) % perSecond) + perSecond) % perSecond;
  const ms = Number((BigInt(units) - fraction) / perSecond) * 1000;
  if (Math.abs(ms) > DATE_MS_MAX) return String(units);
  return new Date(ms).toISOString().slice(0, -4) + String(fraction).padStart(digits, "0");
}
