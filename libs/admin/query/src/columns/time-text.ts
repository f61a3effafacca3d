// Dates and times as ISO 8601 text, which is how they reach DuckDB.
import { isoPartsOf } from "@moldau/rows";

/**
 * `nanos`, `distant`, `offset`, `java` and `formerly-text` qualify a timestamp. A `distant` one is out of range for nanoseconds:
 * DuckDB's type for nanoseconds covers only the years 1678 to 2261. Release 0.4 read a
 * timestamp of the kind `formerly-text` as text.
 */
export type TimeKind =
  | "date"
  | "time"
  | "local"
  | "instant"
  | "nanos"
  | "distant"
  | "offset"
  | "java"
  | "formerly-text";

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
  if (kinds.includes("java") || (kinds.includes("offset") && (kinds.includes("nanos") || !zone!.includes(":"))))
    kinds.push("formerly-text");
  return kinds;
}

/** An expression for a timestamp that a cast would reject, as in Java's forms, or whose offset it would ignore. */
export function parsedTimestamp(text: string, type: string): string {
  const regular = String.raw`regexp_replace(split_part(${text}, '[', 1), '^(.{16})([Z+-]|$)', '\1:00\2')`;
  if (type !== "TIMESTAMP_NS") return `${regular}::${type}`;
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
