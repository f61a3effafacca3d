// Which types convert to each other without a CAST.
import {
  type DataType,
  type Field,
  formatType,
  hasMicros,
  isReal,
  Types,
  typesEqual,
  withMicros,
  withoutMicros,
} from "@moldau/rows";
import { moneyScaleOf, paddingOf, withMoneyScale } from "./database-types";

export type DecimalType = Extract<DataType, { kind: "DECIMAL" }>;

/** PostgreSQL gives a quotient near 1 this many places, and larger ones fewer. */
export const QUOTIENT_PLACES = 20;

export const LOCAL_TIMESTAMP: DataType = { kind: "TIMESTAMP", isLocal: true };

/** Each numeric type widens to those after it. */
const NUMERIC: readonly DataType["kind"][] = ["INTEGER", "BIGINT", "DECIMAL", "DOUBLE"];

/** -1 for a type that is not numeric. */
export function numericRank(kind: DataType["kind"]): number {
  return NUMERIC.indexOf(kind);
}

export function isNumeric(type: DataType): boolean {
  return numericRank(type.kind) >= 0;
}

export function isTemporal({ kind }: Pick<DataType, "kind">): boolean {
  return kind === "DATE" || kind === "TIME" || kind === "TIMESTAMP" || hasMicros({ kind });
}

/** The DECIMAL that holds every value of an INTEGER, BIGINT or DECIMAL. */
export function asDecimal(type: DataType): DecimalType {
  return type.kind === "DECIMAL" ? type : Types.decimal(type.kind === "INTEGER" ? 10 : 19, 0);
}

/** Returns the name of a type for messages. Null is the type of the literal NULL. */
export function typeName(type: DataType | null): string {
  return type === null ? "NULL" : formatType(type);
}

/** The narrowest type to which both widen. Structs widen to the union of their fields. */
export function commonType(a: DataType, b: DataType): DataType | undefined {
  if (isNumeric(a) && isNumeric(b)) {
    const wider = numericRank(a.kind) >= numericRank(b.kind) ? a : b;
    if (isReal(a) !== isReal(b)) return Types.DOUBLE;
    if (wider.kind !== "DECIMAL") return wider;
    const [x, y] = [asDecimal(a), asDecimal(b)];
    const scale = Math.max(x.scale, y.scale);
    const common = Types.decimal(Math.max(x.precision - x.scale, y.precision - y.scale) + scale, scale);
    return withMoneyScale(common, moneyScaleOf(a) ?? moneyScaleOf(b));
  }
  if (a.kind === "ARRAY" && b.kind === "ARRAY") {
    const element = commonType(a.element, b.element);
    return element && Types.array(element);
  }
  if (a.kind === "MAP" && b.kind === "MAP") {
    const [key, value] = [commonType(a.key, b.key), commonType(a.value, b.value)];
    return key && value && Types.map(key, value);
  }
  if (a.kind === "STRUCT" && b.kind === "STRUCT") {
    return mergeFields(a.fields, b.fields, (type, index) => commonType(type, b.fields[index]!.type));
  }
  if (b.kind === "STRING" && paddingOf(a) && paddingOf(a) !== paddingOf(b))
    return { kind: "STRING", paddedTo: "mixed" };
  if (a.kind === b.kind) return a;
  if (withMicros(a).kind !== withMicros(b).kind) return undefined;
  const zoned = [a, b].find(isZonedTime);
  return zoned ? withZoneOf(zoned, withMicros(a)) : withMicros(a);
}

/** The type in which two values are compared. Text counts as a time beside a time, and a date as a timestamp beside a timestamp. */
export function comparableType(a: DataType, b: DataType): DataType | undefined {
  const absorbs = (time: DataType, { kind }: DataType) =>
    kind === "STRING" ? isTemporal(time) : kind === "DATE" && withoutMicros(time).kind === "TIMESTAMP";
  if (absorbs(a, b)) return a;
  return absorbs(b, a) ? b : commonType(a, b);
}

/** The union of the fields. `merge` combines a type of `a` with the field of `b` at an index. */
export function mergeFields(
  a: readonly Field[],
  b: readonly Field[],
  merge: (type: DataType, index: number) => DataType | undefined,
): DataType | undefined {
  const types = new Map(a.map(({ name, type }) => [name, type]));
  for (const [index, { name, type }] of b.entries()) {
    const merged = types.has(name) ? merge(types.get(name)!, index) : type;
    if (merged === undefined) return undefined;
    types.set(name, merged);
  }
  return Types.struct([...types].map(([name, type]) => ({ name, type })));
}

/** Whether `next` is the same type, apart from further fields at the ends of its structs. */
export function extendsType(next: DataType, old: DataType): boolean {
  if (next.kind === "ARRAY" && old.kind === "ARRAY") return extendsType(next.element, old.element);
  if (next.kind === "MAP" && old.kind === "MAP")
    return typesEqual(next.key, old.key) && extendsType(next.value, old.value);
  if (next.kind !== "STRUCT" || old.kind !== "STRUCT") return typesEqual(next, old);
  return old.fields.every(
    ({ name, type }, index) => next.fields[index]?.name === name && extendsType(next.fields[index].type, type),
  );
}

/** Whether a timestamp is one without a time zone, which only AT TIME ZONE tells from an instant. */
export function isLocalTime(type: DataType | null): boolean {
  return type !== null && "isLocal" in type && type.isLocal === true;
}

/** Whether a timestamp is known to be PostgreSQL's `timestamptz`. One that is declared as TIMESTAMP is neither this nor local. */
export function isZonedTime(type: DataType | null): boolean {
  return type !== null && "isLocal" in type && type.isLocal === false;
}

/** Marks a type as local or zoned if the original is. */
export function withZoneOf(original: DataType | null | undefined, type: DataType): DataType {
  const isLocal = original && "isLocal" in original ? original.isLocal : undefined;
  return isLocal === undefined ? type : ({ ...type, isLocal } as DataType);
}
