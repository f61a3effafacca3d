// The order of a type's values, which is Java's in ksqlDB's dialect, and that of PostgreSQL with the collation "C" in the standard one.
import type { DataType, Value } from "@moldau/rows";
import { compareValues } from "./compare";
import { simpleLowerCase } from "./letter-case";
import { compareTimeTexts, holdsTimes } from "./time-text";

/** A comparison of values that are neither null nor containers. */
type Order = (a: Value, b: Value) => number;

export function orderOf(type: DataType, { isStrict }: { readonly isStrict?: boolean }): Order {
  if (holdsTimes(type)) return compareTimeTexts;
  if (!isStrict) return compareValues;
  if (type.kind === "BYTES") return compareUnsigned as Order;
  if (type.kind !== "STRING") return compareValues;
  if (type.meaning === "citext")
    return (a, b) => compareCodePoints(simpleLowerCase(a as string), simpleLowerCase(b as string));
  const rankOf = labelRanks(type);
  return (
    rankOf ? (a: string, b: string) => rankOf(a) - rankOf(b) || compareCodePoints(a, b) : compareCodePoints
  ) as Order;
}

/** The position of a text in an enum. A label that was added later comes after the known ones. */
export function labelRanks(type: DataType): ((text: string) => number) | undefined {
  if (type.kind !== "STRING" || !type.labels) return undefined;
  const ranks = new Map(type.labels.map((label, index) => [label, index]));
  return (text) => ranks.get(text) ?? ranks.size;
}

/** Moves the surrogates above the other code units, which gives UTF-16 the order of code points. */
export function rankOfUnit(unit: number): number {
  if (unit < 0xd800) return unit;
  return unit < 0xe000 ? unit + 0x2000 : unit - 0x800;
}

function compareCodePoints(a: string, b: string): number {
  for (let index = 0; index < a.length && index < b.length; index++)
    if (a[index] !== b[index]) return rankOfUnit(a.charCodeAt(index)) - rankOfUnit(b.charCodeAt(index));
  return a.length - b.length;
}

function compareUnsigned(a: Uint8Array, b: Uint8Array): number {
  for (let index = 0; index < a.length && index < b.length; index++)
    if (a[index] !== b[index]) return a[index]! - b[index]!;
  return a.length - b.length;
}
