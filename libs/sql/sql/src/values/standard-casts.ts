// The casts of the standard dialect, where PostgreSQL differs from Java.

import {
  type DataType,
  Decimal,
  excerpt,
  formatMicroTime,
  hasMicros,
  INFINITE_MS,
  isReal,
  shortestFloat,
  Types,
  type Value,
  ValueError,
  withMicros,
} from "@moldau/rows";
import type { Environment } from "../functions/definition";
import { isZonedTime } from "./common-type";
import { isContainer, type List } from "./compare";
import { type Converter, converterOf, parseBoolean, roundToEven } from "./convert";
import { hasVariableScale, moneyScaleOf, paddingOf } from "./database-types";
import { joinBounded } from "./limits";

/** The digits that a double always holds, DBL_DIG. */
const DOUBLE_DIGITS = 15;
/** FLT_DIG. */
const REAL_DIGITS = 6;

export const VARIABLE_SCALE_TEXT =
  "this decimal has no fixed number of places, so its text would have other trailing zeros than in PostgreSQL; use ROUND(value, places) first";
export const MONEY_TEXT =
  "the text of money depends on the database's lc_monetary, which is not captured; cast the value to NUMERIC first";

type Meanings = Pick<Environment, "hasKsqlTexts" | "hasLenientTypes" | "startMs">;

/** A query that ends stores no texts, so it has those of PostgreSQL wherever they exist. */
const keepsKsqlText = ({ hasKsqlTexts, startMs }: Meanings) => hasKsqlTexts && startMs === undefined;

/** Undefined if there is no such CAST. @throws ValueError if its result would differ from PostgreSQL's */
export function standardConverterOf(from: DataType, to: DataType, meanings: Meanings = {}): Converter | undefined {
  const special = conversion(from, to, meanings) as Converter | undefined;
  const convert: Converter | undefined = special
    ? (value) => (value === null ? null : special(value))
    : converterOf(from, to);
  const isTime = from.kind === "DATE" || from.kind.startsWith("TIMESTAMP");
  if (!convert || !isTime || to.kind !== "STRING" || meanings.hasLenientTypes) return convert;
  const msOf = converterOf(from, Types.TIMESTAMP)!;
  return (value) => {
    const ms = msOf(value) as number | null;
    return ms === null || Math.abs(ms) < INFINITE_MS ? convert(value) : `${ms < 0 ? "-" : ""}infinity`;
  };
}

/** Returns PostgreSQL's conversion if it differs from ksqlDB's, and otherwise undefined. */
function conversion(from: DataType, to: DataType, meanings: Meanings): ((value: never) => Value) | undefined {
  if (to.kind === "BOOLEAN" && from.kind === "STRING") return standardBoolean;
  if (to.kind === "BOOLEAN") return from.kind === "INTEGER" ? Boolean : undefined;
  if (from.kind === "BOOLEAN" && to.kind === "INTEGER") return Number;
  if (from.kind === "DOUBLE" && to.kind === "DECIMAL")
    return (value: number) =>
      Decimal.of(Number(value.toPrecision(from.isReal ? REAL_DIGITS : DOUBLE_DIGITS))).fit(to, "half-up");
  if (to.kind !== "STRING") return undefined;
  if (moneyScaleOf(from) !== undefined && !meanings.hasLenientTypes) throw new ValueError(MONEY_TEXT);
  if (hasVariableScale(from)) throw new ValueError(VARIABLE_SCALE_TEXT);
  if (paddingOf(to) && from.kind !== "STRING") {
    const [print, pad] = [standardConverterOf(from, Types.STRING, meanings), converterOf(Types.STRING, to)!];
    return print && ((value: Value) => pad(print(value)));
  }
  if (from.kind === "ARRAY" && !keepsKsqlText(meanings)) return arrayConversion(from.element, meanings);
  if (isReal(from)) return (value: number) => floatText(shortestFloat(value), REAL_DIGITS);
  if (from.kind === "DOUBLE") return (value: number) => floatText(value, DOUBLE_DIGITS);
  const time = withMicros(from);
  if (!hasMicros(time)) return undefined;
  const microsOf = converterOf(from, time)!;
  const zone = isZonedTime(from) && time.kind === "TIMESTAMP(6)" && !keepsKsqlText(meanings) ? "+00" : "";
  return (value: Value) =>
    formatMicroTime(time, microsOf(value) as number)
      .replace("T", " ")
      .replace(/\.?0{1,6}$/, "") + zone;
}

/** Converts an array to PostgreSQL's text. For other element types than it supports, a query with `hasKsqlTexts` gets undefined, and so ksqlDB's text. */
function arrayConversion(element: DataType, meanings: Meanings): ((values: List) => string) | undefined {
  const isPlain = !isContainer(element) && !(element.kind === "BIGINT" && element.meaning);
  const print = isPlain && standardConverterOf(element.kind === "STRING" ? Types.STRING : element, Types.STRING);
  if (!print && meanings.hasKsqlTexts) return undefined;
  if (!print) throw new ValueError("such an array has no text here; convert its elements to text first");
  const textOf = (value: Value) => {
    if (typeof value === "boolean") return value ? "t" : "f";
    return print(value) as string;
  };
  return (values) =>
    `{${joinBounded(
      values.map((value) => (value === null ? "NULL" : asArrayElement(textOf(value)))),
      ",",
    )}}`;
}

/** Quotes a text as PostgreSQL does within the text of an array. */
export function asArrayElement(text: string): string {
  return /^(?:null)?$|[ \t-\r{},"\\]/i.test(text) ? `"${text.replace(/["\\]/g, "\\$&")}"` : text;
}

function floatText(value: number, digits: number): string {
  if (value === 0) return Object.is(value, -0) ? "-0" : "0";
  const isPlain = Math.abs(value) >= 1e-4 && Math.abs(value) < 10 ** digits;
  return isPlain ? String(value) : value.toExponential().replace(/(?<=e[+-])\d$/, "0$&");
}

/** As in PostgreSQL, half of a decimal is rounded away from zero, and half of a double to the even neighbor. */
export function nearestInteger(value: Value): Value {
  if (value instanceof Decimal) return value.withScale(0, "half-up");
  return typeof value === "number" ? roundToEven(value) : value;
}

function standardBoolean(value: string): boolean {
  const text = value.trim();
  if (/^(?:1|on)$/i.test(text)) return true;
  if (/^(?:0|off?)$/i.test(text)) return false;
  const result = parseBoolean(text);
  if (result === undefined) throw new ValueError(`${excerpt(text)} is not a boolean`);
  return result;
}
