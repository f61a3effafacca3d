// Arithmetic on BIGINT. Results wrap at 64 bits, as Java's long does.
// `+ 0` turns a negative zero into zero.
import { excerpt, Overflow, ValueError } from "./value-error";

/** A number if the value is a safe integer, otherwise a bigint. Each value has one representation, and there is no negative zero. */
export type Int64 = number | bigint;

/** Wraps at 64 bits. */
export function int64(value: bigint): Int64 {
  const wrapped = BigInt.asIntN(64, value);
  const number = Number(wrapped);
  return Number.isSafeInteger(number) ? number : wrapped;
}

/** @throws ValueError if the value has more than 64 bits */
export function checkedInt64(value: bigint): Int64 {
  if (BigInt.asIntN(64, value) !== value) throw new Overflow(`${excerpt(String(value))} does not fit BIGINT`);
  return int64(value);
}

/** @throws ValueError */
export function parseInt64(text: string): Int64 {
  if (!/^[+-]?\d{1,100}$/.test(text)) throw new ValueError(`${excerpt(text)} is not an integer`);
  return text.length < 16 ? Number(text) + 0 : checkedInt64(BigInt(text));
}

export function addInt64(a: Int64, b: Int64): Int64 {
  if (typeof a === "number" && typeof b === "number" && Number.isSafeInteger(a + b)) return a + b;
  return int64(BigInt(a) + BigInt(b));
}

export function subtractInt64(a: Int64, b: Int64): Int64 {
  if (typeof a === "number" && typeof b === "number" && Number.isSafeInteger(a - b)) return a - b;
  return int64(BigInt(a) - BigInt(b));
}

export function multiplyInt64(a: Int64, b: Int64): Int64 {
  if (typeof a === "number" && typeof b === "number" && Number.isSafeInteger(a * b)) return a * b + 0;
  return int64(BigInt(a) * BigInt(b));
}

/** Rounds toward zero. @throws ValueError for a divisor of zero */
export function divideInt64(a: Int64, b: Int64): Int64 {
  if (b === 0) throw new ValueError("division by zero");
  if (typeof a === "number" && typeof b === "number") return (a - (a % b)) / b + 0;
  return int64(BigInt(a) / BigInt(b));
}

/** Has the sign of `a`. @throws ValueError for a divisor of zero */
export function remainderInt64(a: Int64, b: Int64): Int64 {
  if (b === 0) throw new ValueError("division by zero");
  if (typeof a === "number" && typeof b === "number") return (a % b) + 0;
  return int64(BigInt(a) % BigInt(b));
}
