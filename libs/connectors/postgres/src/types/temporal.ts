/**
 * Converts dates, times and intervals from their text with DateStyle=ISO, IntervalStyle=iso_8601 and TimeZone=UTC, such as
 * `2024-01-31 12:34:56.789+00`. For speed, the parsers read characters at fixed positions instead of using patterns.
 */
import { DataError } from "@moldau/connect";
import {
  dateType,
  epochDays,
  type Instant,
  isoTime,
  isoTimestamp,
  type Representation,
  SemanticSchemas,
  timestampType,
  timeType,
} from "@moldau/connectors-change-capture";
import { KEEPS_OFFSET } from "@moldau/rows";
import { int64 } from "@moldau/rows";
import type { PostgresConfig } from "../config";

type Mode = PostgresConfig["time.precision.mode"];

const MICROS_PER_DAY = 86_400e6;
const DIGIT_ZERO = "0".charCodeAt(0);

/** Debezium's values for `infinity` (first) and `-infinity` (second), which come from the JDBC driver. */
const INFINITIES = {
  days: [2_146_033_979, -2_147_472_691],
  millis: [9_223_372_036_825_200_000n, -9_223_372_036_832_400_000n],
  finer: [2n ** 63n - 1n, -(2n ** 63n)],
  iso: ["+292278994-08-16T23:00:00Z", "-292275055-05-16T23:00:00Z"],
} as const;

/** Only `infinity` and `-infinity` end with a y. */
const isInfinite = (text: string): boolean => text[text.length - 1] === "y";

export function date(mode: Mode): Representation<string> {
  const { schema, convert } = dateType(mode);
  return {
    schema,
    convert: (text) => convert(isInfinite(text) ? INFINITIES.days[text[0] === "-" ? 1 : 0] : daysOf(text)),
  };
}

export function time(mode: Mode, precision: number): Representation<string> {
  const { schema, convert } = timeType(mode, precision);
  return { schema, convert: (text) => convert(secondsAt(text, 0) * 1e6 + fractionAt(text, 8)) };
}

export function timestamp(mode: Mode, precision: number): Representation<string> {
  const { schema, convert } = timestampType(mode, precision);
  const unit = /Micro|Nano/.test(schema.name ?? "") ? "finer" : "millis";
  const infinities = INFINITIES[schema.type === "string" ? "iso" : unit];
  return {
    schema,
    convert: (text) => (isInfinite(text) ? infinities[text[0] === "-" ? 1 : 0] : convert(instantOf(text))),
  };
}

export function zonedTimestamp(precision: number): Representation<string> {
  const convert = (text: string): string => {
    if (isInfinite(text)) return text;
    if (text[4] !== "-" || !text.endsWith("+00")) return isoTimestamp(instantOf(text), precision);
    // Nearly all values only need other separators.
    const fraction = text.slice(20, -3).padEnd(precision, "0");
    return `${text.slice(0, 10)}T${text.slice(11, 19)}${fraction && "."}${fraction}Z`;
  };
  return { schema: SemanticSchemas.zonedTimestamp, convert };
}

/** Represents a time with a zone in UTC. */
export function zonedTime(onOffsetLost?: () => void): Representation<string> {
  return {
    schema: SemanticSchemas.zonedTime,
    convert(text) {
      const offsetSeconds = zoneSeconds(text);
      if (offsetSeconds !== 0) onOffsetLost?.();
      const micros = (secondsAt(text, 0) - offsetSeconds) * 1e6 + fractionAt(text, 8);
      return `${isoTime((micros + MICROS_PER_DAY) % MICROS_PER_DAY)}Z`;
    },
  };
}

/** Times with different offsets are different values, even at the same instant. */
export const offsetTime: Representation<string> = {
  schema: { ...SemanticSchemas.zonedTime, parameters: { [KEEPS_OFFSET]: "true" } },
  convert: (text) => text.replace(/\+00$/, "Z").replace(/[+-]\d\d$/, "$&:00"),
};

export function interval(mode: PostgresConfig["interval.handling.mode"]): Representation<string> {
  if (mode === "numeric") return { schema: SemanticSchemas.microDuration, convert: intervalMicros };
  return {
    schema: SemanticSchemas.interval,
    convert(text) {
      if (isInfinite(text)) return text;
      const { years, months, days, hours, minutes, seconds } = intervalParts(text);
      return `P${years}Y${months}M${days}DT${hours}H${minutes}M${seconds}S`;
    },
  };
}

function intervalMicros(text: string) {
  if (!isInfinite(text)) {
    const { years, months, days, hours, minutes, seconds } = intervalParts(text);
    // A month has 365.25 / 12 days.
    const whole = (12n * BigInt(years) + BigInt(months)) * 2_629_800n + BigInt(days) * 86_400n;
    const micros =
      (whole + BigInt(hours) * 3600n + BigInt(minutes) * 60n) * 1_000_000n + BigInt(Math.round(Number(seconds) * 1e6));
    if (BigInt.asIntN(64, micros) === micros) return int64(micros);
  }
  throw new DataError("The interval does not fit into 64 bits. Set interval.handling.mode to string.");
}

function intervalParts(text: string) {
  const parts = /^P(?:(-?\d+)Y)?(?:(-?\d+)M)?(?:(-?\d+)D)?(?:T(?:(-?\d+)H)?(?:(-?\d+)M)?(?:(-?[\d.]+)S)?)?$/.exec(text);
  if (parts === null) throw new DataError("The interval is not in the format of ISO 8601.");
  const [, years = "0", months = "0", days = "0", hours = "0", minutes = "0", seconds = "0"] = parts;
  return { years, months, days, hours, minutes, seconds };
}

/** The year has four or more digits. */
function daysOf(text: string): number {
  const yearEnd = text.indexOf("-");
  const year = digitsAt(text, 0, yearEnd);
  const isBc = text[text.length - 1] === "C";
  return epochDays(isBc ? 1 - year : year, digitsAt(text, yearEnd + 1, 2), digitsAt(text, yearEnd + 4, 2));
}

function instantOf(text: string): Instant {
  const clock = text.indexOf(" ") + 1;
  return { seconds: daysOf(text) * 86_400 + secondsAt(text, clock), micros: fractionAt(text, clock + 8) };
}

function secondsAt(text: string, at: number): number {
  return digitsAt(text, at, 2) * 3600 + digitsAt(text, at + 3, 2) * 60 + digitsAt(text, at + 6, 2);
}

/** Unit: microseconds. */
function fractionAt(text: string, point: number): number {
  if (text[point] !== ".") return 0;
  let micros = 0;
  for (let at = point + 1, unit = 100_000; at < text.length; at++, unit /= 10) {
    const digit = text.charCodeAt(at) - DIGIT_ZERO;
    if (digit < 0 || digit > 9) break;
    micros += digit * unit;
  }
  return micros;
}

function zoneSeconds(text: string): number {
  const [, sign, hours, minutes = 0, seconds = 0] = /([+-])(\d\d)(?::(\d\d))?(?::(\d\d))?$/.exec(text)!;
  return (sign === "-" ? -1 : 1) * (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds));
}

function digitsAt(text: string, start: number, count: number): number {
  let value = 0;
  for (let at = start; at < start + count; at++) value = value * 10 + text.charCodeAt(at) - DIGIT_ZERO;
  return value;
}
