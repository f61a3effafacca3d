import { Decimal, type Value } from "@moldau/rows";
import { type Dictionary, identityOf } from "../values/compare";

/** Accounts for the memory of one query. */
export interface Memory {
  /** Adds bytes to the account, or releases them if `bytes` is negative. @throws if the query exceeds its limit */
  charge(bytes: number): void;
}

const SLOT_BYTES = 16;
const OBJECT_BYTES = 48;

/** Estimates the heap that a value or a row occupies. */
export function bytesOfValue(value: Value): number {
  if (typeof value === "string") return 2 * SLOT_BYTES + 2 * value.length;
  if (typeof value !== "object" || value === null) return SLOT_BYTES;
  if (value instanceof Decimal) return 2 * OBJECT_BYTES;
  if (value instanceof Uint8Array) return 4 * OBJECT_BYTES + value.length;
  let bytes = OBJECT_BYTES;
  // The entries of a map are arrays of a key and a value.
  for (const element of value as Iterable<Value>) bytes += bytesOfValue(element);
  return bytes;
}

/** V8 copies a slice that is shorter than this, so such a slice does not retain its parent string. */
const SLICE_LENGTH_MIN = 13;

/**
 * A copy that retains no more than `bytesOfValue` reports. A part of a string keeps the whole string alive, and a view of bytes keeps
 * its whole buffer alive, so every value that outlives its record must be copied.
 */
export function copyValue<T extends Value>(value: T): T {
  // Slicing a concatenation writes it to a new string.
  if (typeof value === "string") return (value.length < SLICE_LENGTH_MIN ? value : ` ${value}`.slice(1)) as T;
  if (Array.isArray(value)) return value.map(copyValue) as unknown as T;
  if (value instanceof Map) return new Map([...(value as Dictionary)].map(copyValue)) as unknown as T;
  return value instanceof Uint8Array ? (new Uint8Array(value) as unknown as T) : value;
}

/** A set of values that is charged to a query. */
export class SeenValues {
  private readonly identities = new Set<Value>();

  constructor(private readonly memory: Memory) {}

  /** Returns whether the value is new. */
  add(value: Value): boolean {
    const identity = identityOf(value);
    if (this.identities.has(identity)) return false;
    this.memory.charge(bytesOfValue([identity]));
    this.identities.add(copyValue(identity));
    return true;
  }

  /** Returns whether the value was present. */
  delete(value: Value): boolean {
    const identity = identityOf(value);
    if (!this.identities.delete(identity)) return false;
    this.memory.charge(-bytesOfValue([identity]));
    return true;
  }
}
