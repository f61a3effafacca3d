// Equality and order of two values of one type.
import { type DataType, Decimal, type Value } from "@moldau/rows";

export type List = readonly Value[];
export type Dictionary = ReadonlyMap<Value, Value>;

/** Whether `===` compares values of the type. */
export function isPrimitive({ kind }: DataType): boolean {
  return kind !== "DECIMAL" && kind !== "BYTES" && !isContainer({ kind });
}

export function isContainer({ kind }: Pick<DataType, "kind">): boolean {
  return kind === "ARRAY" || kind === "MAP" || kind === "STRUCT";
}

/** As Java's `equals`: null equals null, and NaN equals NaN. */
export function valuesEqual(a: Value, b: Value): boolean {
  if (a === b) return true;
  if (a === null || b === null || typeof a !== "object") return Object.is(a, b);
  if (a instanceof Decimal || a instanceof Uint8Array) return compareValues(a, b) === 0;
  if (a instanceof Map) return identityOf(a) === identityOf(b);
  const [left, right] = [a as List, b as List];
  return left.length === right.length && left.every((element, index) => valuesEqual(element, right[index]!));
}

/**
 * Negative, zero or positive, for values that are neither null nor containers. Strings compare by UTF-16 code units,
 * bytes are signed, and NaN is the greatest number, all as in Java.
 */
export function compareValues(a: Value, b: Value): number {
  if (a instanceof Decimal) return a.compare(b as Decimal);
  if (a instanceof Uint8Array) return compareBytes(a, b as Uint8Array);
  if (a! < b!) return -1;
  return a! > b! ? 1 : Number(Number.isNaN(a)) - Number(Number.isNaN(b));
}

function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) if (a[i] !== b[i]) return ((a[i]! << 24) >> 24) - ((b[i]! << 24) >> 24);
  return a.length - b.length;
}

/** A key for a Set or Map: equal values of one type have the same identity. */
export function identityOf(value: Value): Value {
  return typeof value === "object" && value !== null ? canonicalText(value) : value;
}

/** A text that is equal for equal values of one type, and differs otherwise. */
export function canonicalText(value: Value): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(canonicalText).join()}]`;
  if (value instanceof Map) return `{${[...(value as Dictionary)].map(canonicalText).sort().join()}}`;
  return value instanceof Uint8Array ? `<${value.join()}>` : String(value);
}

/** The first of each set of equal values. */
export function distinct(values: Iterable<Value>): Value[] {
  const seen = new Set<Value>();
  return [...values].filter((value) => {
    const identity = identityOf(value);
    if (seen.has(identity)) return false;
    seen.add(identity);
    return true;
  });
}

/** A map in which the last of equal keys wins, also for keys that are objects. */
export function mapOf(entries: Iterable<readonly [Value, Value]>): Map<Value, Value> {
  const map = new Map<Value, Value>();
  let objectKeys: Map<Value, Value> | undefined;
  for (const [key, value] of entries) {
    if (typeof key !== "object" || key === null) map.set(key, value);
    else {
      const identity = identityOf(key);
      if (!(objectKeys ??= new Map()).has(identity)) objectKeys.set(identity, key);
      map.set(objectKeys.get(identity)!, value);
    }
  }
  return map;
}

export function lookUp(map: Dictionary, key: Value): Value {
  if (typeof key !== "object" || key === null) return map.get(key) ?? null;
  for (const [candidate, value] of map) if (valuesEqual(candidate, key)) return value;
  return null;
}
