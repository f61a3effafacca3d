import type { Decimal } from "@moldau/rows";

/**
 * The value of a key, a value, a header or a field.
 *
 * | Schema | Value |
 * | --- | --- |
 * | int8, int16, int32, float32, float64 | number |
 * | int64 | number if it is a safe integer, otherwise bigint |
 * | boolean, string, bytes | boolean, string, Uint8Array |
 * | Decimal | `Decimal` |
 * | Date, Time, Timestamp | number: days since the epoch, milliseconds since midnight, milliseconds since the epoch |
 * | array, map, struct | array, `Map`, object |
 * | none | what `parseJson` returns, or a Uint8Array |
 */
export type Value =
  | null
  | boolean
  | number
  | bigint
  | string
  | Uint8Array
  | Decimal
  | readonly Value[]
  | ReadonlyMap<Value, Value>
  | Struct;

/** An absent field is null. If the names come from outside, use `fieldOf` and `setField`. */
export interface Struct {
  readonly [field: string]: Value | undefined;
}

/**
 * Recognizes a decimal by its methods. A plug-in has its own copy of this library, so `instanceof` would not recognize its
 * decimals.
 */
export function isDecimal(value: unknown): value is Decimal {
  return typeof (value as Partial<Decimal> | null | undefined)?.withScale === "function";
}

export function isStruct(value: Value | undefined): value is Struct {
  if (typeof value !== "object" || value === null) return false;
  return !Array.isArray(value) && !ArrayBuffer.isView(value) && !isMap(value) && !isDecimal(value);
}

export function isMap(value: unknown): value is ReadonlyMap<Value, Value> {
  return (
    typeof (value as Partial<Map<Value, Value>> | null | undefined)?.entries === "function" &&
    "size" in (value as object)
  );
}

/** Returns null for an absent field, also if its name is `constructor`. */
export function fieldOf(struct: Struct, name: string): Value {
  return Object.hasOwn(struct, name) ? (struct[name] ?? null) : null;
}

/** Sets a field with any name, including `__proto__`, for which an assignment would lose the value. */
export function setField(struct: Record<string, Value>, name: string, value: Value): void {
  if (name !== "__proto__") struct[name] = value;
  else Object.defineProperty(struct, name, { value, enumerable: true, writable: true, configurable: true });
}
