// Dates and times as ISO 8601 text, which is how they reach DuckDB.
import { civilDateOf, daysOf } from "@moldau/rows";

/** `nanos` and `distant` qualify a timestamp: DuckDB's type for nanoseconds covers only the years 1678 to 2261. */
export type TimeKind = "date" | "time" | "local" | "instant" | "nanos" | "distant";

const CLOCK = String.raw`(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d`;
const TIME = new RegExp(String.raw`^${CLOCK}(?:\.\d{1,6}0{0,3})?$`);
const TIMESTAMP = new RegExp(
  String.raw`^(\d{4})-(\d\d)-(\d\d)(?:([T ])${CLOCK}(?:\.(\d{1,9}))?(Z|[+-](?:0\d|1[0-4]):[0-5]\d)?)?$`,
);

/** Undefined unless DuckDB can hold the text as a date or a time, with all of its digits. */
export function timeKindsOf(text: string): readonly TimeKind[] | undefined {
  const match = TIMESTAMP.exec(text);
  if (match === null) return TIME.test(text) ? ["time"] : undefined;
  const [year, month, day] = [Number(match[1]), Number(match[2]), Number(match[3])];
  const [separator, fraction = "", zone]: (string | undefined)[] = [match[4], match[5], match[6]];
  const isInRange = year > 0 && month >= 1 && month <= 12 && day >= 1;
  if (!isInRange || (day > 28 && civilDateOf(daysOf({ year, month, day })).day !== day)) return undefined;
  const kinds: TimeKind[] = [separator === undefined ? "date" : zone === undefined ? "local" : "instant"];
  if (year < 1678 || year > 2261) kinds.push("distant");
  if (Number(fraction.slice(6)) === 0) return kinds;
  return zone === undefined || zone === "Z" ? [...kinds, "nanos"] : undefined;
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
