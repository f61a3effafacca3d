// Dates, times and timestamps without a zone, in each `time.precision.mode` (io.debezium.time).
import { DataError, type Schema, Schemas } from "@moldau/connect";
import { formatMicros, type Int64, int64 } from "@moldau/rows";
import type { ChangeCaptureConfig } from "./config";
import type { Representation } from "./semantic-types";

type Mode = ChangeCaptureConfig["time.precision.mode"];

/** A time since the epoch. `micros` is between 0 and 999,999, also before the epoch. */
export interface Instant {
  readonly seconds: number;
  readonly micros: number;
}

const SECONDS_PER_DAY = 86_400;
const DAYS_PER_400_YEARS = 146_097;
/** The number of 1970-01-01, if March 1 of the year 0 is day 1. */
const DAY_NUMBER_OF_EPOCH = 719_469;

function temporal(type: "int32" | "int64" | "string", name: string): Schema {
  return { type, name: `io.debezium.time.${name}`, version: 1 };
}

/** Converts days since the epoch. */
export function dateType(mode: Mode): Representation<number> {
  if (mode === "isostring") return { schema: temporal("string", "IsoDate"), convert: (days) => `${isoDate(days)}Z` };
  return { schema: mode === "connect" ? Schemas.date() : temporal("int32", "Date"), convert: (days) => days };
}

/** Converts microseconds since midnight. `precision` is the number of fractional digits of the column. */
export function timeType(mode: Mode, precision: number): Representation<number> {
  const toMillis = (micros: number): number => Math.trunc(micros / 1000);
  if (mode === "connect") return { schema: Schemas.time(), convert: toMillis };
  if (mode === "isostring")
    return { schema: temporal("string", "IsoTime"), convert: (micros) => `${isoTime(micros)}Z` };
  if (mode === "nanoseconds") return { schema: temporal("int64", "NanoTime"), convert: (micros) => micros * 1000 };
  if (mode === "adaptive" && precision <= 3) return { schema: temporal("int32", "Time"), convert: toMillis };
  return { schema: temporal("int64", "MicroTime"), convert: (micros) => micros };
}

/** The conversion throws a DataError if the value does not fit into 64 bits. */
export function timestampType(mode: Mode, precision: number): Representation<Instant> {
  const toMillis = ({ seconds, micros }: Instant): Int64 => scaled(seconds, 1e3, Math.floor(micros / 1000));
  if (mode === "connect") return { schema: Schemas.timestamp(), convert: toMillis };
  if (mode === "isostring") return { schema: temporal("string", "IsoTimestamp"), convert: (at) => isoTimestamp(at) };
  if (mode === "nanoseconds") {
    return { schema: temporal("int64", "NanoTimestamp"), convert: (at) => scaled(at.seconds, 1e9, at.micros * 1000) };
  }
  if (mode !== "microseconds" && precision <= 3) return { schema: temporal("int64", "Timestamp"), convert: toMillis };
  return { schema: temporal("int64", "MicroTimestamp"), convert: (at) => scaled(at.seconds, 1e6, at.micros) };
}

function scaled(seconds: number, unitsPerSecond: number, rest: number): Int64 {
  const whole = seconds * unitsPerSecond;
  if (Math.abs(whole) < 9e15) return whole + rest;
  const exact = BigInt(seconds) * BigInt(unitsPerSecond) + BigInt(rest);
  if (BigInt.asIntN(64, exact) === exact) return int64(exact);
  throw new DataError("The timestamp does not fit into 64 bits. Set time.precision.mode to isostring.");
}

/** Counts the days since the epoch to a date of the proleptic Gregorian calendar, in which 1 BC is the year 0. */
export function epochDays(year: number, month: number, day: number): number {
  // The year starts in March here, so that the leap day is its last day.
  const shifted = month > 2 ? year : year - 1;
  const leapDays = Math.floor(shifted / 4) - Math.floor(shifted / 100) + Math.floor(shifted / 400);
  const monthsSinceMarch = (month + 9) % 12;
  // From March on, every five months have 153 days.
  const daysBeforeMonth = Math.floor((153 * monthsSinceMarch + 2) / 5);
  return shifted * 365 + leapDays + daysBeforeMonth + day - DAY_NUMBER_OF_EPOCH;
}

/** Formats an instant in UTC. The fraction has no trailing zeros beyond `digitsMin`. */
export function isoTimestamp({ seconds, micros }: Instant, digitsMin = 0): string {
  const days = Math.floor(seconds / SECONDS_PER_DAY);
  return `${isoDate(days)}T${isoTime((seconds - days * SECONDS_PER_DAY) * 1e6 + micros, digitsMin)}Z`;
}

/** Formats microseconds since midnight, without a zone. */
export function isoTime(micros: number, digitsMin = 0): string {
  const text = formatMicros(micros);
  const [time, fraction] = [text.slice(0, -7), text.slice(-6).replace(/0+$/, "").padEnd(digitsMin, "0")];
  return fraction === "" ? time : `${time}.${fraction}`;
}

function isoDate(days: number): string {
  // The calendar repeats after 400 years, which keeps every date within the range of Date.
  const cycles = Math.floor(days / DAYS_PER_400_YEARS);
  const date = new Date((days - cycles * DAYS_PER_400_YEARS) * SECONDS_PER_DAY * 1000);
  const year = date.getUTCFullYear() + 400 * cycles;
  const plus = year > 9999 ? "+" : "";
  const sign = year < 0 ? "-" : plus;
  return `${sign}${pad(Math.abs(year), 4)}-${pad(date.getUTCMonth() + 1, 2)}-${pad(date.getUTCDate(), 2)}`;
}

function pad(value: number, digits: number): string {
  return String(value).padStart(digits, "0");
}
