import { Decimal, type Value } from "@moldau/rows";

/** Accounts for the memory of one query. */
export interface Memory {
  /** Negative to return memory. @throws if the query exceeds its limit */
  charge(bytes: number): void;
}

const SLOT_BYTES = 16;
const OBJECT_BYTES = 48;

/** Estimates the heap that a value or a row occupies. */
export function bytesOfValue(value: Value): number {
  if (typeof value === "string") return 2 * SLOT_BYTES + 2 * value.length;
  if (typeof value !== "object" || value === null) return SLOT_BYTES;
  if (value instanceof Decimal) return 2 * OBJECT_BYTES;
  if (value instanceof Uint8Array) return 2 * OBJECT_BYTES + value.length;
  let bytes = OBJECT_BYTES;
  // The entries of a map are arrays of a key and a value.
  for (const element of value as Iterable<Value>) bytes += bytesOfValue(element);
  return bytes;
}
