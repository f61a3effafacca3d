// PostgreSQL's built-in range types. A range is stored as its text, such as `[1,5)`, and is parsed for each operation.
import {
  type DataType,
  DAY_MS,
  type Decimal,
  excerpt,
  INFINITE_MS,
  joinMicros,
  RANGE_KINDS,
  type RangeKind,
  Types,
  type Value,
  ValueError,
} from "@moldau/rows";
import { compareValues } from "./compare";
import { converterOf } from "./convert";
import { standardConverterOf } from "./standard-casts";

export const BOUND_TYPES: Readonly<Record<RangeKind, DataType>> = {
  int4range: Types.INTEGER,
  int8range: Types.BIGINT,
  numrange: { ...Types.decimal(60, 20), hasVariableScale: true },
  daterange: Types.DATE,
  tsrange: { kind: "TIMESTAMP(6)", isLocal: true },
  tstzrange: { kind: "TIMESTAMP(6)", isLocal: false },
};

/** A `value` of null is unbounded. */
export interface Bound {
  readonly value: Value;
  readonly isInclusive: boolean;
}

export type Range = { readonly lower: Bound; readonly upper: Bound } | "empty";

export function rangeKindOf(name: string | undefined): RangeKind | undefined {
  return RANGE_KINDS.find((kind) => kind === name);
}

/** The value of `infinity` or `-infinity` as a bound, for the kinds that have one. */
function infinityOf(kind: RangeKind, sign: number): Value | undefined {
  if (kind === "daterange") return (sign * INFINITE_MS) / DAY_MS;
  return kind.startsWith("ts") ? joinMicros(sign * INFINITE_MS) : undefined;
}

function infiniteSign(kind: RangeKind, value: Value): number | undefined {
  return [1, -1].find((sign) => infinityOf(kind, sign) === value);
}

/** Gives the bounds PostgreSQL's canonical form, in which integers and dates are `[lower,upper)`. @throws ValueError */
export function rangeOf(kind: RangeKind, lower: Bound, upper: Bound): Range {
  const orderOf = (a: Bound, b: Bound) => (a.value === null || b.value === null ? -1 : compareValues(a.value, b.value));
  const isEmpty = (a: Bound, b: Bound) => orderOf(a, b) >= 0 && !(a.isInclusive && b.isInclusive);
  if (orderOf(lower, upper) > 0) throw new ValueError("the lower bound of a range exceeds its upper bound");
  if (isEmpty(lower, upper)) return "empty";
  const isDiscrete = kind.startsWith("int") || kind === "daterange";
  const canonical = ({ value, isInclusive }: Bound, wanted: boolean): Bound => {
    if (value === null) return { value, isInclusive: false };
    if (!isDiscrete || isInclusive === wanted || infiniteSign(kind, value)) return { value, isInclusive };
    const type = kind === "int8range" ? Types.BIGINT : Types.INTEGER;
    return { value: converterOf(Types.STRING, type)!(String(BigInt(value as number) + 1n)), isInclusive: wanted };
  };
  const range = { lower: canonical(lower, true), upper: canonical(upper, false) };
  return isEmpty(range.lower, range.upper) ? "empty" : range;
}

/** @throws ValueError */
export function parseRange(kind: RangeKind, text: string): Range {
  if (text.trim().toLowerCase() === "empty") return "empty";
  const [, open, first, second, close] = /^([[(])([^,]*),([^,]*)([\])])$/.exec(text.trim()) ?? [];
  if (open === undefined) throw new ValueError(`${excerpt(text)} is not a range such as [1,5)`);
  const read = converterOf(Types.STRING, BOUND_TYPES[kind])!;
  const valueOf = (part: string): Value => {
    const bare = part.replaceAll('"', "").trim();
    const infinite = /^-?infinity$/i.test(bare) ? infinityOf(kind, bare.startsWith("-") ? -1 : 1) : undefined;
    return infinite ?? (part === "" ? null : read(bare));
  };
  return rangeOf(
    kind,
    { value: valueOf(first!), isInclusive: open === "[" },
    { value: valueOf(second!), isInclusive: close === "]" },
  );
}

/** PostgreSQL's text, except that numbers have no trailing zeros. Equal ranges therefore have the same text. */
export function rangeText(kind: RangeKind, range: Range): string {
  if (range === "empty") return range;
  const textOf = ({ value }: Bound): string => {
    if (value === null) return "";
    if (kind === "numrange") return (value as Decimal).toString().replace(/\.0*$|(?<=\.\d*[1-9])0+$/, "");
    const sign = infiniteSign(kind, value);
    if (sign) return sign < 0 ? "-infinity" : "infinity";
    const text = standardConverterOf(BOUND_TYPES[kind], Types.STRING)!(value) as string;
    return text.includes(" ") ? `"${text}"` : text;
  };
  const { lower, upper } = range;
  return `${lower.isInclusive ? "[" : "("}${textOf(lower)},${textOf(upper)}${upper.isInclusive ? "]" : ")"}`;
}

/** Whether some value is at or after the lower bound, and at or before the upper one. */
function admitsValue(lower: Bound, upper: Bound): boolean {
  if (lower.value === null || upper.value === null) return true;
  const order = compareValues(lower.value, upper.value);
  return order === 0 ? lower.isInclusive && upper.isInclusive : order < 0;
}

export function overlaps(a: Range, b: Range): boolean {
  return a !== "empty" && b !== "empty" && admitsValue(a.lower, b.upper) && admitsValue(b.lower, a.upper);
}

export function containsRange(outer: Range, inner: Range): boolean {
  if (inner === "empty" || outer === "empty") return inner === "empty";
  // `sign` is 1 for lower bounds, and -1 for upper ones.
  const covers = (a: Bound, b: Bound, sign: number) => {
    if (a.value === null || b.value === null) return a.value === null;
    const order = sign * compareValues(a.value, b.value);
    return order === 0 ? a.isInclusive || !b.isInclusive : order < 0;
  };
  return covers(outer.lower, inner.lower, 1) && covers(outer.upper, inner.upper, -1);
}
