// TO_CHAR, TO_DATE and TO_TIMESTAMP. A pattern of PostgreSQL that is not listed here is rejected.
import { DAY_MS, daysOf, excerpt, type Int64, joinMicros, splitMicros, Types, ValueError } from "@moldau/rows";
import { checkedTime, dateOf, modulo } from "../../values/calendar";
import { converterOf } from "../../values/convert";
import {
  bound,
  type Implementation,
  requireViewOrPull,
  strict,
  type Variant,
  type VariantsByName,
} from "../definition";
import { partOf } from "../postgresql/dates";

const MONTHS = "January February March April May June July August September October November December".split(" ");
const DAYS = "Sunday Monday Tuesday Wednesday Thursday Friday Saturday".split(" ");

/** Prints one field of a pattern, such as YYYY. `micros` is the part below a millisecond, and the prefix FM turns padding off. */
type Field = (ms: number, micros: number, isPadded: boolean) => string;

const digits =
  (width: number, unit: string, adjust = (value: number) => value): Field =>
  (ms, _micros, isPadded) =>
    String(adjust(partOf(unit, ms))).padStart(isPadded ? width : 0, "0");

const weekOf = (day: number) => Math.ceil(day / 7);
const hour12 = digits(2, "hour", (hour) => hour % 12 || 12);

const NUMBERS: Readonly<Record<string, Field>> = {
  YYYY: digits(4, "year"),
  IYYY: digits(4, "isoyear"),
  YY: digits(2, "year", (year) => year % 100),
  Q: digits(1, "quarter"),
  MM: digits(2, "month"),
  WW: digits(2, "doy", weekOf),
  IW: digits(2, "week"),
  W: digits(1, "day", weekOf),
  DDD: digits(3, "doy"),
  DD: digits(2, "day"),
  ID: digits(1, "isodow"),
  D: digits(1, "dow", (day) => day + 1),
  HH24: digits(2, "hour"),
  HH12: hour12,
  HH: hour12,
  MI: digits(2, "minute"),
  SS: digits(2, "second", Math.floor),
  MS: (ms) => String(modulo(ms, 1000)).padStart(3, "0"),
  US: (ms, micros) => String(modulo(ms, 1000) * 1000 + micros).padStart(6, "0"),
};

const named =
  (name: (ms: number) => string, length: 3 | 9): Field =>
  (ms, _micros, isPadded) =>
    name(ms)
      .slice(0, length)
      .padEnd(isPadded ? length : 0);
const month = (ms: number) => MONTHS[partOf("month", ms) - 1]!;
const day = (ms: number) => DAYS[partOf("dow", ms)]!;
const half: Field = (ms) => (partOf("hour", ms) < 12 ? "AM" : "PM");

/** These fields are printed in the letter case in which the pattern writes them. */
const WORDS: Readonly<Record<string, Field>> = {
  Month: named(month, 9),
  Mon: named(month, 3),
  Day: named(day, 9),
  Dy: named(day, 3),
  AM: half,
  PM: half,
};

const FIELDS: ReadonlyMap<string, Field> = new Map(
  Object.entries({ ...NUMBERS, ...WORDS }).flatMap(([name, field]): [string, Field][] => [
    [name, field],
    [name.toUpperCase(), (...args) => field(...args).toUpperCase()],
    [name.toLowerCase(), (...args) => field(...args).toLowerCase()],
  ]),
);

/** Unsupported patterns that begin like supported ones, and must not be mistaken for them. */
const OTHERS = ["SSSS", "ssss", "IDDD", "iddd"];
const NAMES = [...OTHERS, ...FIELDS.keys()].sort((a, b) => b.length - a.length);

type Part = string | { readonly name: string; readonly isPadded: boolean };

/** Splits a pattern into fields and literal text. */
function partsOf(pattern: string): Part[] {
  const token = new RegExp(`(FM|fm)?(${NAMES.join("|")})|"([^"\\\\]*)"|[^A-Za-z"\\\\]`, "y");
  const parts: Part[] = [];
  while (token.lastIndex < pattern.length) {
    const rest = token.lastIndex;
    const [text, fill, name, quoted] = token.exec(pattern) ?? [];
    if (text === undefined || OTHERS.includes(name!))
      throw new ValueError(
        `the pattern is not supported from ${excerpt(pattern.slice(rest))} on; put letters that stand for themselves in double quotes`,
      );
    parts.push(name ? { name, isPadded: !fill } : (quoted ?? text));
  }
  return parts;
}

function toChar(type: string) {
  return bound(`time ${type}, pattern CONST STRING`, "STRING", ({ types, constants }) => {
    const parts = partsOf((constants[1] as string | null) ?? "");
    const microsOf = converterOf(types[0]!, Types.MICRO_TIMESTAMP)!;
    return (time: Int64) => {
      const { ms, rest } = splitMicros(microsOf(time) as Int64);
      if (dateOf(checkedTime(ms)).year < 1) throw new ValueError("years before 1 are not supported");
      const texts = parts.map((part) =>
        typeof part === "string" ? part : FIELDS.get(part.name)!(ms, rest, part.isPadded),
      );
      return parts.length > 0 ? texts.join("") : null;
    };
  });
}

/** @throws ValueError */
function checkedDays(year: number, month: number, day: number): number {
  const days = daysOf({ year, month, day });
  const found = dateOf(checkedTime(days * DAY_MS));
  if (year < 1 || found.month !== month || found.day !== day)
    throw new ValueError(`${year}-${month}-${day} is not a date`);
  return days;
}

const PARSED = ["YYYY", "MM", "DD", "HH24", "MI", "SS", "MS", "US"];
const WIDTHS: Readonly<Record<string, number>> = { YYYY: 4, MS: 3, US: 6 };
const isFraction = (name: string) => name === "MS" || name === "US";

const namesIn = (parts: readonly Part[]) =>
  parts.flatMap((part) => (typeof part === "string" ? [] : part.name.toUpperCase()));

/**
 * The variant of TO_DATE or TO_TIMESTAMP, which turns the pattern into a regular expression with one group for each field.
 * Unlike in PostgreSQL, the text must have the separators of the pattern. Text after the last field is ignored.
 */
function parsing(returns: string, fromMs: (ms: number, micros: number | undefined) => Int64) {
  return bound("text STRING, pattern CONST STRING", returns, ({ constants, environment }) => {
    const parts = partsOf((constants[1] as string | null) ?? "");
    const names = namesIn(parts);
    const fractions = names.filter(isFraction);
    if (fractions.length > 0) requireViewOrPull(environment);
    if (!names.includes("YYYY") || new Set(names).size < names.length || names.some((name) => !PARSED.includes(name)))
      throw new ValueError(`the pattern must have YYYY, and can have ${PARSED.slice(1).join(", ")}`);
    const sources = parts.map((part, index) => {
      if (typeof part === "string") return RegExp.escape(part);
      const width = WIDTHS[part.name.toUpperCase()] ?? 2;
      return typeof parts[index + 1] === "object" ? `(\\d{${width}})` : `(\\d{1,${width}})(?!\\d)`;
    });
    const pattern = new RegExp(`^\\s*${sources.join("")}`);
    return (text: string) => {
      const found = pattern.exec(text);
      const [year, month, day, hour = 0, minute = 0, second = 0] = PARSED.map((name) =>
        names.includes(name) ? Number(found?.[names.indexOf(name) + 1]) : undefined,
      );
      if (!found || hour > 23 || minute > 59 || second > 59)
        throw new ValueError(`${excerpt(text)} does not match the pattern`);
      const ms = checkedDays(year!, month ?? 1, day ?? 1) * DAY_MS + ((hour * 60 + minute) * 60 + second) * 1000;
      const micros = fractions.map((name) => Number(found[names.indexOf(name) + 1]!.padEnd(6, "0")));
      return fromMs(ms, micros.length > 0 ? micros.reduce((a, b) => a + b) : undefined);
    };
  });
}

function ofSeconds(seconds: number): Int64 {
  const micros = Math.round((seconds - Math.floor(seconds)) * 1e6);
  return joinMicros(checkedTime(Math.floor(seconds) * 1000 + Math.floor(micros / 1000)), micros % 1000);
}

const toTimestamp: Variant<Implementation> = {
  ...parsing("TIMESTAMP", (ms, micros) =>
    micros === undefined ? ms : joinMicros(ms + Math.floor(micros / 1000), micros % 1000),
  ),
  resultType(_types, [, pattern]) {
    // The result has microseconds if the pattern has MS or US outside quotes. The letters of `MMSS` are not such a field.
    const unquoted = typeof pattern === "string" ? pattern.replace(/"[^"]*"/g, " ") : "";
    return /[MU]S/i.test(unquoted.replace(/MM|SS/gi, " ")) ? Types.MICRO_TIMESTAMP : Types.TIMESTAMP;
  },
};

export const patternFunctions: VariantsByName = {
  TO_CHAR: ["TIMESTAMP", "TIMESTAMP(6)", "DATE"].map(toChar),
  TO_DATE: [parsing("DATE", (ms) => Math.floor(ms / DAY_MS))],
  TO_TIMESTAMP: [toTimestamp, strict("seconds DOUBLE", "TIMESTAMP(6)", ofSeconds)],
  MAKE_DATE: [strict("year INT, month INT, day INT", "DATE", checkedDays)],
};
