// The conversions of CAST. Narrowing follows Java: integers wrap, and doubles saturate.
import {
  containsType,
  type DataType,
  DAY_MS,
  Decimal,
  excerpt,
  hasMicros,
  type Int64,
  int64,
  isReal,
  joinMicros,
  Overflow,
  parseDate,
  parseInt64,
  parseMicroTime,
  parseTime,
  parseTimestamp,
  shiftMicros,
  splitMicros,
  typesEqual,
  type Value,
  ValueError,
  withoutMicros,
} from "@moldau/rows";
import { isNumeric } from "./common-type";
import { type Dictionary, type List, mapOf } from "./compare";
import { padded, paddingOf, toReal, withoutPadding } from "./database-types";
import { textOf } from "./text";

/** Keeps null. @throws ValueError */
export type Converter = (value: Value) => Value;

export const unchanged: Converter = (value) => value;

/**
 * Undefined if there is no such CAST. An `implicit` conversion does not round a DECIMAL, and accepts the words of
 * `parseBoolean`.
 */
export function converterOf(from: DataType, to: DataType, implicit = false): Converter | undefined {
  const [convert, adjust] = [plainConverterOf(from, to, implicit), adjustment(from, to) as Converter | undefined];
  return convert && adjust ? (value) => (value === null ? null : adjust(convert(value))) : convert;
}

/** The additional step of a conversion to REAL, or to or from CHAR(n): rounding, padding or trimming. */
function adjustment(from: DataType, to: DataType): Conversion {
  if (isReal(to) && !isReal(from)) return toReal;
  const length = paddingOf(to);
  if (to.kind !== "STRING" || length === "mixed" || length === paddingOf(from)) return undefined;
  return length === undefined ? withoutPadding : (text: string) => padded(text, length);
}

function plainConverterOf(from: DataType, to: DataType, implicit: boolean): Converter | undefined {
  const isWidenedInteger = from.kind === "INTEGER" && (to.kind === "BIGINT" || to.kind === "DOUBLE");
  const isWidenedDecimal =
    from.kind === "DECIMAL" && to.kind === "DECIMAL" && from.scale === to.scale && from.precision <= to.precision;
  if (typesEqual(from, to) || isWidenedInteger || isWidenedDecimal) return unchanged;
  const convert = conversion(from, to, implicit) as Converter | undefined;
  return convert && ((value) => (value === null ? null : convert(value)));
}

type Conversion = ((value: never) => Value) | undefined;

function conversion(from: DataType, to: DataType, implicit: boolean): Conversion {
  if (to.kind === "STRING") {
    return containsType(from, ({ kind }) => kind === "BYTES") ? undefined : (value: Value) => textOf(value, from);
  }
  if (from.kind === "STRING") return fromString(to, implicit);
  if (isNumeric(from)) return fromNumber(from, to, implicit);
  if (hasMicros(from) || hasMicros(to)) return microConversion(from, to);
  if (from.kind === "DATE" && to.kind === "TIMESTAMP") return (days: number) => days * DAY_MS;
  if (from.kind === "TIMESTAMP" && to.kind === "DATE") return (ms: number) => Math.floor(ms / DAY_MS);
  if (from.kind === "TIMESTAMP" && to.kind === "TIME") return timeOfDay;
  if (from.kind === "ARRAY" && to.kind === "ARRAY") {
    const element = converterOf(from.element, to.element, implicit);
    return element && ((list: List) => list.map(element));
  }
  if (from.kind === "MAP" && to.kind === "MAP") {
    const [key, value] = [converterOf(from.key, to.key, implicit), converterOf(from.value, to.value, implicit)];
    return key && value && ((map: Dictionary) => mapOf([...map].map(([k, v]) => [key(k), value(v)])));
  }
  if (from.kind !== "STRUCT" || to.kind !== "STRUCT") return undefined;
  const indexes = new Map(from.fields.map(({ name }, index) => [name, index]));
  const fields = to.fields.map(({ name, type }) => {
    const index = indexes.get(name);
    if (index === undefined) return () => null;
    const convert = converterOf(from.fields[index]!.type, type, implicit);
    return convert && ((struct: List) => convert(struct[index]!));
  });
  return fields.includes(undefined) ? undefined : (struct: List) => fields.map((field) => field!(struct));
}

function microConversion(from: DataType, to: DataType): Conversion {
  const convert = converterOf(withoutMicros(from), withoutMicros(to)) as ((ms: number) => number) | undefined;
  if (!convert) return undefined;
  if (!hasMicros(from)) return (value: number) => joinMicros(convert(value));
  return (micros: Int64) => (hasMicros(to) ? shiftMicros(micros, convert) : convert(splitMicros(micros).ms));
}

function fromString(to: DataType, implicit: boolean): Conversion {
  switch (to.kind) {
    case "BOOLEAN":
      return (text: string) => (implicit ? parseBoolean(text) === true : text.trim().toLowerCase() === "true");
    case "INTEGER":
      return (text: string) => checkedInt32(parseInt64(text.trim()));
    case "BIGINT":
      return (text: string) => parseInt64(text.trim());
    case "DOUBLE":
      return parseDouble;
    case "DECIMAL":
      return (text: string) => Decimal.parse(text.trim()).fit(to, "half-up");
    case "DATE":
      return implicit ? parseDate : parseLeadingDate;
    case "TIME":
      return parseTime;
    case "TIMESTAMP":
      return parseTimestamp;
    case "TIME(6)":
    case "TIMESTAMP(6)":
      return (text: string) => parseMicroTime(to, text);
    default:
      return undefined;
  }
}

function fromNumber(from: DataType, to: DataType, implicit: boolean): Conversion {
  const isDecimal = from.kind === "DECIMAL";
  switch (to.kind) {
    case "INTEGER":
      if (isDecimal) return (value: Decimal) => wrapInt32(value.toBigInt());
      if (from.kind === "BIGINT") return wrapInt32;
      return (value: number) => Math.max(-(2 ** 31), Math.min(2 ** 31 - 1, value)) | 0;
    case "BIGINT":
      return isDecimal ? (value: Decimal) => int64(value.toBigInt()) : doubleToInt64;
    case "DOUBLE":
      return isDecimal ? (value: Decimal) => value.toNumber() : Number;
    case "DECIMAL":
      if (isDecimal) return (value: Decimal) => value.fit(to, implicit ? "unnecessary" : "half-up");
      return (value: Int64) => Decimal.of(value).fit(to, "half-up");
    default:
      return undefined;
  }
}

/** TRUE, YES, FALSE, NO, or the start of one, in any case. */
export function parseBoolean(text: string): boolean | undefined {
  const start = text.trim().toLowerCase();
  if (start === "") return undefined;
  if ("true".startsWith(start) || "yes".startsWith(start)) return true;
  return "false".startsWith(start) || "no".startsWith(start) ? false : undefined;
}

/** As in PostgreSQL, the date of a timestamp is the one that is written, whatever its zone. */
function parseLeadingDate(text: string): number {
  const end = text.search(/[T ]/);
  if (end < 0) return parseDate(text);
  parseTimestamp(text);
  return parseDate(text.slice(0, end));
}

function parseDouble(text: string): number {
  const number = /^[+-]?(?:NaN$|Infinity$|(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?(?=[dDfF]?$))/.exec(text.trim());
  if (number === null) throw new ValueError(`${excerpt(text)} is not a number`);
  return Number(number[0]);
}

export function checkedInt32(value: Int64): number {
  if (wrapInt32(value) !== value) throw new Overflow(`${value} does not fit INTEGER`);
  return value;
}

function wrapInt32(value: Int64): number {
  return typeof value === "number" ? value | 0 : Number(BigInt.asIntN(32, value));
}

export function roundToEven(value: number): number {
  return Math.abs(value % 1) === 0.5 ? 2 * Math.round(value / 2) : Math.round(value);
}

export function doubleToInt64(value: number): Int64 {
  const whole = Math.trunc(value) || 0;
  if (Number.isSafeInteger(whole)) return whole;
  return whole >= 2 ** 63 ? 2n ** 63n - 1n : BigInt(Math.max(whole, -(2 ** 63)));
}

export function timeOfDay(ms: number): number {
  return ((ms % DAY_MS) + DAY_MS) % DAY_MS;
}
