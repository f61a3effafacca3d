import {
  type DataType,
  DAY_MS,
  excerpt,
  type Int64,
  parseTimestamp,
  Types,
  type Value,
  ValueError,
} from "@moldau/rows";
import { calendarDateOf, floorTo, monthStartMs } from "../../values/calendar";
import { bound, type CallSite, type Implementation, scalarsOf, type Variant } from "../definition";

const scalar = scalarsOf("DATE / TIME");

type Units = ReadonlyMap<string, (date: Date) => number>;

/** Monday is 1, and Sunday is 7. */
const isoDayOf = (date: Date) => date.getUTCDay() || 7;
const dayOfYear = (date: Date) => Math.floor((date.getTime() - monthStartMs(date.getUTCFullYear(), 0)) / DAY_MS) + 1;
/** A week of ISO 8601 belongs to the year of its Thursday. */
const thursdayOf = (date: Date) => new Date(date.getTime() + (4 - isoDayOf(date)) * DAY_MS);
const toMultipleOf = (unitMs: number) => (date: Date) => floorTo(date.getTime(), unitMs);
const toMonths = (count: number) => (date: Date) =>
  monthStartMs(date.getUTCFullYear(), floorTo(date.getUTCMonth(), count));

const TRUNCATIONS: Units = new Map([
  ["millisecond", toMultipleOf(1)],
  ["second", toMultipleOf(1000)],
  ["minute", toMultipleOf(60_000)],
  ["hour", toMultipleOf(3_600_000)],
  ["day", toMultipleOf(DAY_MS)],
  ["week", (date) => floorTo(date.getTime(), DAY_MS) - (isoDayOf(date) - 1) * DAY_MS],
  ["month", toMonths(1)],
  ["quarter", toMonths(3)],
  ["year", toMonths(12)],
]);

const PARTS: Units = new Map([
  ["epoch", (date) => date.getTime() / 1000],
  ["millisecond", (date) => date.getUTCSeconds() * 1000 + date.getUTCMilliseconds()],
  ["second", (date) => (date.getUTCSeconds() * 1000 + date.getUTCMilliseconds()) / 1000],
  ["minute", (date) => date.getUTCMinutes()],
  ["hour", (date) => date.getUTCHours()],
  ["day", (date) => date.getUTCDate()],
  ["dow", (date) => date.getUTCDay()],
  ["isodow", isoDayOf],
  ["doy", dayOfYear],
  ["week", (date) => Math.ceil(dayOfYear(thursdayOf(date)) / 7)],
  ["month", (date) => date.getUTCMonth() + 1],
  ["quarter", (date) => Math.floor(date.getUTCMonth() / 3) + 1],
  ["year", (date) => date.getUTCFullYear()],
  ["isoyear", (date) => thursdayOf(date).getUTCFullYear()],
]);

const unitName = (unit: Value | undefined) => (typeof unit === "string" ? unit.toLowerCase().replace(/s$/, "") : "");
const listOf = (units: Units) => [...units.keys()].join(", ");

/** ROWTIME is a BIGINT, and the times in a JSON topic are strings, so both count as timestamps. */
const MILLISECONDS_OF: Readonly<Record<string, (value: never) => Int64>> = {
  TIMESTAMP: (ms: number) => ms,
  DATE: (days: number) => days * DAY_MS,
  BIGINT: (ms: Int64) => ms,
  STRING: parseTimestamp,
};

function byUnit(units: Units, returns: string): Variant<Implementation>[] {
  return Object.entries(MILLISECONDS_OF).map(([type, msOf]) =>
    bound(`unit CONST STRING, time ${type}`, returns, ({ constants: [unit] }) => {
      const compute = units.get(unitName(unit));
      if (compute === undefined) throw new ValueError(`${excerpt(String(unit))} is not one of ${listOf(units)}`);
      return (_unit: string, time: never) => compute(calendarDateOf(msOf(time)));
    }),
  );
}

function partType(_types: readonly DataType[], [unit]: CallSite["constants"]): DataType {
  return ["epoch", "second"].includes(unitName(unit)) ? Types.DOUBLE : Types.BIGINT;
}

const parts = byUnit(PARTS, "BIGINT").map((variant) => ({ ...variant, resultType: partType }));

function clock(name: string, description: string, returns: string, fromMs: (ms: number) => number) {
  const bind = ({ environment }: CallSite) => {
    const { startMs } = environment;
    if (startMs !== undefined) return () => fromMs(startMs);
    environment.warn?.(
      `${name} is evaluated when a record is processed. Earlier results do not change as time passes.`,
    );
    return () => fromMs(environment.now());
  };
  return scalar(name, description, bound("", returns, bind));
}

export const dateFunctions = [
  clock(
    "NOW",
    "The start of a pull query. In other queries, the time at which the record is processed.",
    "TIMESTAMP",
    (ms) => ms,
  ),
  clock("CURRENT_TIMESTAMP", "The same as NOW. It needs no parentheses.", "TIMESTAMP", (ms) => ms),
  clock("CURRENT_DATE", "The date of NOW in UTC. It needs no parentheses.", "DATE", (ms) => Math.floor(ms / DAY_MS)),
  scalar(
    "DATE_TRUNC",
    `The start of the unit in UTC: ${listOf(TRUNCATIONS)}. A BIGINT is milliseconds since the epoch.`,
    ...byUnit(TRUNCATIONS, "TIMESTAMP"),
  ),
  scalar(
    "DATE_PART",
    `A part of a time in UTC: ${listOf(PARTS)}. The epoch and the second are of type DOUBLE.`,
    ...parts,
  ),
  scalar("EXTRACT", "As DATE_PART, written `EXTRACT(unit FROM time)`.", ...parts),
];
