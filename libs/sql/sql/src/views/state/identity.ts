// The identity and the size of values in memory. Two values are the same if their stored texts are, so 0 and -0 differ.
import { Decimal, type Row, type Value } from "@moldau/rows";

export function isSameValue(a: Value, b: Value): boolean {
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return Object.is(a, b);
  if (a === b) return true;
  if (Array.isArray(a)) return isSameRow(a as Row, b as Row);
  if (a instanceof Decimal) {
    const other = b as Decimal;
    return a.scale === other.scale ? a.unscaled === other.unscaled : String(a) === String(other);
  }
  return isSameRow([...(a as Iterable<Value>)], [...(b as Iterable<Value>)]);
}

export function isSameRow(a: Row, b: Row): boolean {
  return a.length === b.length && haveSameStart(a, b, a.length);
}

export function haveSameStart(a: Row, b: Row, length: number): boolean {
  for (let index = 0; index < length; index++) if (!isSameValue(a[index]!, b[index]!)) return false;
  return true;
}

/** Whether two rows agree at the given positions. */
export function agreeAt(a: Row, b: Row, positions: readonly number[]): boolean {
  for (const position of positions) if (!isSameValue(a[position] ?? null, b[position] ?? null)) return false;
  return true;
}

function mix(hash: number, word: number): number {
  const product = Math.imul(hash ^ word, 0x9e3779b1);
  const folded = Math.imul(product ^ (product >>> 15), 0x85ebca6b);
  return folded ^ (folded >>> 13);
}

const double = new Float64Array(1);
const words = new Int32Array(double.buffer);

function withNumber(hash: number, value: number): number {
  // Neighbouring integers get neighbouring hashes, so serial keys use the processor's caches well.
  if ((value | 0) === value) return (mix(hash, value >> 6) + (value & 63)) | 0;
  if (Number.isNaN(value)) return mix(hash, 1);
  double[0] = value;
  return mix(mix(hash, words[0]!), words[1]!);
}

/** Extends a hash by a value. The first hash is a random seed, so that the producer of a topic cannot choose keys that collide. */
export function withValue(hash: number, value: Value): number {
  if (typeof value === "number") return withNumber(hash, value);
  if (typeof value === "string") {
    let next = hash;
    for (let at = 0; at < value.length; at++) {
      next = Math.imul(next ^ value.charCodeAt(at), 0x9e3779b1);
      next ^= next >>> 15;
    }
    return mix(next, value.length);
  }
  if (typeof value === "bigint") return withBigInt(hash, value);
  if (typeof value !== "object" || value === null) return mix(hash, value ? 2 : 3);
  if (value instanceof Decimal) return withBigInt(hash, value.scale < 0 ? value.toBigInt() : value.unscaled);
  let next = mix(hash, 4);
  for (const element of value as Iterable<Value>) next = withValue(next, element);
  return next;
}

function withBigInt(hash: number, value: bigint): number {
  const number = Number(value);
  return Number.isSafeInteger(number) ? withNumber(hash, number) : withValue(hash, value.toString(32));
}

/** The hash of the first `length` values. */
export function hashOfRow(seed: number, row: Row, length = row.length): number {
  let hash = seed;
  for (let index = 0; index < length; index++) hash = withValue(hash, row[index]!);
  return hash;
}

/** Estimates the heap of a value on a 64-bit V8. A value that several rows share is counted for each. */
export function heapBytesOf(value: Value): number {
  if (typeof value === "number") return (value | 0) === value ? 0 : 16;
  if (typeof value === "string") return 20 + value.length;
  if (typeof value === "bigint") return 24;
  if (typeof value !== "object" || value === null) return 0;
  if (Array.isArray(value)) {
    let bytes = 48 + 8 * value.length;
    for (let index = 0; index < value.length; index++) bytes += heapBytesOf(value[index] as Value);
    return bytes;
  }
  if (value instanceof Decimal) return 64;
  return value instanceof Uint8Array ? 200 + value.length : 150 + heapBytesOf([...(value as Iterable<Value>)]);
}
