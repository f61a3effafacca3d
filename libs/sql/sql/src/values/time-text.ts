// Strings that hold ISO 8601 times. Their order as text depends on zones, separators and the number of digits.
import { type DataType, isoNanos, Types, type Value } from "@moldau/rows";
import { compareValues } from "./compare";

/** Whether all samples of an inferred STRING column were timestamps. */
export function holdsTimes(type: DataType | null): boolean {
  return type?.kind === "STRING" && type.holdsTimes === true;
}

/** Other text comes after all times, so that the order is total. */
export function compareTimeTexts(a: Value, b: Value): number {
  const [left, right] = [isoNanos(a as string), isoNanos(b as string)];
  return left === undefined && right === undefined
    ? compareValues(a, b)
    : compareValues(left ?? Infinity, right ?? Infinity);
}

/** Returns the same value for all texts that denote the same time. */
export function timeIdentityOf(text: Value): Value {
  return text === null ? null : (isoNanos(text as string) ?? text);
}

/** The type of a column as a key. Keys are compared by their bytes, so a key never counts as a time. */
export function asKeyType(type: DataType): DataType {
  return holdsTimes(type) ? Types.STRING : type;
}
