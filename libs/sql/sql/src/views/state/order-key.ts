// Values as hexadecimal digits whose order is that of the values, so that a store keeps them sorted. No result is a prefix of another.
import { type DataType, type Decimal, isoNanos, type Value } from "@moldau/rows";
import { type SortKey, type Span, SqlError } from "../../syntax";
import { isContainer } from "../../values/compare";
import { simpleLowerCase } from "../../values/letter-case";
import { meaningOf, rejectUnordered, unorderedJson } from "../../values/meanings";
import { labelRanks, rankOfUnit } from "../../values/order";
import { holdsTimes } from "../../values/time-text";

const hex = (value: number | bigint, digits: number) => value.toString(16).padStart(digits, "0");
const reversed = (digits: string) => digits.replace(/./g, (digit) => hex(15 - parseInt(digit, 16), 1));
const bits = new DataView(new ArrayBuffer(8));

function ofInteger(value: number | bigint): string {
  const digits = hex(value < 0 ? -value : value, 1);
  const magnitude = hex(digits.length, 3) + digits;
  return value < 0 ? `0${reversed(magnitude)}` : `1${magnitude}`;
}

function ofDouble(value: number): string {
  if (Number.isNaN(value)) return "2";
  bits.setFloat64(0, Math.abs(value));
  return ofInteger(value < 0 ? -bits.getBigInt64(0) : bits.getBigInt64(0));
}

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
  return (value) =>
    value === null ? (nulls === "FIRST" ? "0" : "2") : `1${descending ? reversed(encode(value)) : encode(value)}`;
}
