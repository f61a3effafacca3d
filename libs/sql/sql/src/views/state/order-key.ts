// Values as hexadecimal digits whose order is that of the values, so that a store keeps them sorted. No result is a prefix of another.
import { type DataType, type Decimal, isoNanos, type Value } from "@moldau/rows";
import { type SortKey, type Span, SqlError } from "../../syntax";
import { isContainer } from "../../values/compare";
import { simpleLowerCase } from "../../values/letter-case";
import { meaningOf, rejectUnordered, unorderedJson } from "../../values/meanings";
import { labelRanks, rankOfUnit } from "../../values/order";
import { holdsTimes } from "../../values/time-text";

const hex = (value: number | bigint, digits: number) => value.toString(16).padStart(digits, "0");
const bits = new DataView(new ArrayBuffer(8));

const DIGITS = "0123456789abcdef";
const LOW_DIGITS = 6;
const LOW_RANGE = 16 ** LOW_DIGITS;

/** Replaces each digit d with 15 − d, which inverts the order. */
function reversed(digits: string): string {
  let result = "";
  for (let at = 0; at < digits.length; at++) {
    const code = digits.charCodeAt(at);
    result += DIGITS[15 - (code < 0x61 ? code - 0x30 : code - 0x57)]!;
  }
  return result;
}

/** V8 is slow at printing a number beyond 32 bits in another base than ten. */
function digitsOf(value: number | bigint): string {
  if (typeof value === "bigint" || value < LOW_RANGE || !Number.isSafeInteger(value)) return value.toString(16);
  const high = Math.floor(value / LOW_RANGE);
  return digitsOf(high | 0) + hex((value - high * LOW_RANGE) | 0, LOW_DIGITS);
}

/** A sign digit, the number of digits, and the digits: 255 is `1` `002` `ff`. A negative number has its magnitude reversed. */
function ofInteger(value: number | bigint): string {
  const digits = digitsOf(value < 0 ? -value : value);
  const magnitude = hex(digits.length, 3) + digits;
  return value < 0 ? `0${reversed(magnitude)}` : `1${magnitude}`;
}

/** The bits of a positive double have the order of its value. NaN follows all numbers. */
function ofDouble(value: number): string {
  if (Number.isNaN(value)) return "2";
  bits.setFloat64(0, Math.abs(value));
  return ofInteger(value < 0 ? -bits.getBigInt64(0) : bits.getBigInt64(0));
}

/** Two digits for a small code, five for a larger one, and `00` at the end, so that a shorter text sorts first. */
function ofCodes(codes: Iterable<number>): string {
  let digits = "";
  for (const code of codes) digits += code < 0xef ? hex(code + 1, 2) : `f${hex(code, 4)}`;
  return `${digits}00`;
}

const ofText = (text: string) => ofCodes(text.split("").map((unit) => rankOfUnit(unit.charCodeAt(0))));

function ofTimeText(text: string): string {
  const nanos = isoNanos(text);
  return nanos === undefined ? `2${ofText(text)}` : ofInteger(nanos);
}

const ENCODERS: Partial<Record<DataType["kind"], (value: never) => string>> = {
  BOOLEAN: (value: boolean) => ofInteger(Number(value)),
  DOUBLE: ofDouble,
  DECIMAL: (value: Decimal) => ofInteger(value.unscaled),
  STRING: ofText,
  BYTES: ofCodes,
};

/** @throws SqlError */
export function checkOrdered(type: DataType, at: Span): void {
  if (isContainer(type)) throw new SqlError("An ARRAY, MAP or STRUCT has no order.", at);
  rejectUnordered(type, at);
  if (meaningOf(type) === "json") throw unorderedJson(at);
}

/** As in PostgreSQL, NULL is the greatest value by default. @throws SqlError */
export function orderKeyOf(
  type: DataType,
  { descending, nulls = descending ? "FIRST" : "LAST", at }: Omit<SortKey, "expression">,
): (value: Value) => string {
  checkOrdered(type, at);
  const ofCitext = meaningOf(type) === "citext" ? (text: string) => ofText(simpleLowerCase(text)) : undefined;
  const rankOf = labelRanks(type);
  const ofLabel = rankOf && ((text: string) => ofInteger(rankOf(text)) + ofText(text));
  const encode = (holdsTimes(type) ? ofTimeText : (ofCitext ?? ofLabel ?? ENCODERS[type.kind] ?? ofInteger)) as (
    value: Value,
  ) => string;
  const nullKey = nulls === "FIRST" ? "0" : "2";
  return (value) => {
    if (value === null) return nullKey;
    return `1${descending ? reversed(encode(value)) : encode(value)}`;
  };
}
