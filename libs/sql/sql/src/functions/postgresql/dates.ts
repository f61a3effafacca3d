// PostgreSQL's date functions: NOW, DATE_TRUNC, DATE_PART and EXTRACT. `dateFunctions` exist in both dialects. In the
// standard dialect, the variants (overloads) in `standardDates` replace theirs, with PostgreSQL's result types and
// microseconds. Times are milliseconds since the epoch in UTC, unless a name says otherwise.

import {
  type DataType,
  DAY_MS,
  Decimal,
  excerpt,
  type Int64,
  parseTimestamp,
  shiftMicros,
  splitMicros,
  Types,
  type Value,
  ValueError,
} from "@moldau/rows";
import { checkedTime, dateOf, modulo, monthStartMs } from "../../values/calendar";
import { withZoneOf } from "../../values/common-type";
import { converterOf } from "../../values/convert";
import {
  bound,
  type CallSite,
  type Implementation,
  rememberLast,
  scalarsOf,
  type Variant,
  type VariantsByName,
  viewVariant,
} from "../definition";
import { instantOf, standardZoneOf } from "../standard/zones";

const scalar = scalarsOf("DATE / TIME");

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;

type Units = ReadonlyMap<string, (ms: number) => number>;

/** Monday is 1, and Sunday is 7. The epoch was a Thursday. */
const isoDayOf = (ms: number) => modulo(Math.floor(ms / DAY_MS) + 3, 7) + 1;
const dayOfYear = (ms: number) => Math.floor((ms - monthStartMs(dateOf(ms).year, 0)) / DAY_MS) + 1;
/** A week of ISO 8601 belongs to the year of its Thursday. */
const thursdayOf = (ms: number) => ms + (4 - isoDayOf(ms)) * DAY_MS;
const toMultipleOf = (unitMs: number) => (ms: number) => ms - modulo(ms, unitMs);
const toMonths = (count: number) => (ms: number) => {
  const { year, month } = dateOf(ms);
  return monthStartMs(year, month - 1 - ((month - 1) % count));
};

const TRUNCATIONS: Units = new Map([
  ["millisecond", toMultipleOf(1)],
  ["second", toMultipleOf(1000)],
  ["minute", toMultipleOf(MINUTE_MS)],
  ["hour", toMultipleOf(HOUR_MS)],
  ["day", toMultipleOf(DAY_MS)],
  ["week", (ms) => ms - modulo(ms, DAY_MS) - (isoDayOf(ms) - 1) * DAY_MS],
  ["month", toMonths(1)],
  ["quarter", toMonths(3)],
  ["year", toMonths(12)],
]);

const PARTS: Units = new Map([
  ["epoch", (ms) => ms / 1000],
  ["millisecond", (ms) => modulo(ms, MINUTE_MS)],
  ["second", (ms) => modulo(ms, MINUTE_MS) / 1000],
  ["minute", (ms) => Math.floor(modulo(ms, HOUR_MS) / MINUTE_MS)],
  ["hour", (ms) => Math.floor(modulo(ms, DAY_MS) / HOUR_MS)],
  ["day", (ms) => dateOf(ms).day],
  ["dow", (ms) => isoDayOf(ms) % 7],
  ["isodow", isoDayOf],
  ["doy", dayOfYear],
  ["week", (ms) => Math.ceil(dayOfYear(thursdayOf(ms)) / 7)],
  ["month", (ms) => dateOf(ms).month],
  ["quarter", (ms) => Math.ceil(dateOf(ms).month / 3)],
  ["year", (ms) => dateOf(ms).year],
  ["isoyear", (ms) => dateOf(thursdayOf(ms)).year],
]);

/** Returns a part of a time, as DATE_PART does. */
export const partOf = (unit: string, ms: number): number => PARTS.get(unit)!(ms);

export const unitName = (unit: Value | undefined) =>
  typeof unit === "string" ? unit.toLowerCase().replace(/s$/, "") : "";
const listOf = (units: Units) => [...units.keys()].join(", ");

/** ROWTIME is a BIGINT, and the times in a JSON topic are strings, so both count as timestamps. */
const MILLISECONDS_OF: Readonly<Record<string, (value: never) => Int64>> = {
  TIMESTAMP: (ms: number) => ms,
  DATE: (days: number) => days * DAY_MS,
  BIGINT: (ms: Int64) => ms,
  STRING: parseTimestamp,
};

function computationOf(units: Units, unit: Value | undefined): (ms: number) => number {
  const compute = units.get(unitName(unit));
  if (compute === undefined) throw new ValueError(`${excerpt(String(unit))} is not one of ${listOf(units)}`);
  return compute;
}

function byUnit(units: Units, returns: string): Variant<Implementation>[] {
  return Object.entries(MILLISECONDS_OF).map(([type, msOf]) =>
    bound(`unit CONST STRING, time ${type}`, returns, ({ constants: [unit] }) => {
      const compute = computationOf(units, unit);
      return (_unit: string, time: never) => compute(checkedTime(msOf(time)));
    }),
  );
}

function partType(_types: readonly DataType[], [unit]: CallSite["constants"]): DataType {
  return ["epoch", "second"].includes(unitName(unit)) ? Types.DOUBLE : Types.BIGINT;
}

/** The decimal places of the parts that include the microseconds. */
const PLACES: ReadonlyMap<string, number> = new Map([
  ["epoch", 6],
  ["second", 6],
  ["millisecond", 3],
  ["microsecond", 0],
]);

const exactPartType: typeof partType = (_types, [unit]) => Types.decimal(19, PLACES.get(unitName(unit)) ?? 0);

function exactPartOf(unit: Value | undefined): (micros: Int64) => Decimal {
  const places = PLACES.get(unitName(unit));
  if (unitName(unit) === "epoch") return (micros) => new Decimal(BigInt(micros), places!);
  if (places !== undefined)
    return (micros) => new Decimal(BigInt(shiftMicros(micros, (ms) => modulo(ms, MINUTE_MS))), places);
  const compute = computationOf(PARTS, unit);
  return (micros) => Decimal.of(compute(checkedTime(splitMicros(micros).ms)));
}

/** Computes a part with all its digits, and converts it to the type of the result. */
function exactPart(type: string, resultType: typeof partType): Variant<Implementation> {
  const variant = bound(`unit CONST STRING, time ${type}`, "BIGINT", (site) => {
    const microsOf = converterOf(type === "BIGINT" ? Types.TIMESTAMP : site.types[1]!, Types.MICRO_TIMESTAMP)!;
    const compute = exactPartOf(site.constants[0]);
    const convert = converterOf(exactPartType(site.types, site.constants), site.resultType)!;
    return (_unit: string, time: Int64) =>
      convert(compute(microsOf(type === "BIGINT" ? checkedTime(time) : time) as Int64));
  });
  return { ...variant, resultType };
}

const parts = [
  ...byUnit(PARTS, "BIGINT").map((variant) => ({ ...variant, resultType: partType })),
  exactPart("TIMESTAMP(6)", partType),
];
const TIME_TYPES = [...Object.keys(MILLISECONDS_OF), "TIMESTAMP(6)"];

/** A unit below a day keeps the offset of its time, which matters in the hour that occurs twice. */
const truncationInZone: Variant<Implementation> = {
  ...bound("unit CONST STRING, time TIMESTAMP, zone STRING", "TIMESTAMP", ({ constants: [unit] }) => {
    const [truncate, resolve] = [computationOf(TRUNCATIONS, unit), rememberLast(standardZoneOf)];
    const keepsOffset = /second|minute|hour/.test(unitName(unit));
    return (_unit: string, time: Int64, name: string) => {
      const [ms, zone] = [checkedTime(time), resolve(name)];
      const local = truncate(ms + zone.offsetMs(ms));
      return keepsOffset ? local - zone.offsetMs(ms) : instantOf(local, zone);
    };
  }),
  resultType: () => ({ kind: "TIMESTAMP", isLocal: false }),
};

export const standardDates: VariantsByName = {
  DATE_TRUNC: [
    ...byUnit(TRUNCATIONS, "TIMESTAMP").map((variant): Variant<Implementation> => ({
      ...variant,
      resultType: ([, time]) => withZoneOf(time, Types.TIMESTAMP),
    })),
    viewVariant(truncationInZone),
  ],
  EXTRACT: TIME_TYPES.map((type) => exactPart(type, exactPartType)),
  DATE_PART: TIME_TYPES.map((type) => exactPart(type, () => Types.DOUBLE)),
};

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
