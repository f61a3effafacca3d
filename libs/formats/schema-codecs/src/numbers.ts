// Numbers that a double cannot hold, and the rules for fitting a number into an integer or floating-point type.
// A lossy result is an error.
import { shortestFloat } from "@moldau/rows";
import { Mismatch, shortened } from "./codec-error";

const decimalText = /^(-?)(\d+)(?:\.(\d+))?(?:e([+-]?\d+))?$/i;

/**
 * A JSON number with more digits than a double has. `text` and `toString()` are exact, and `printJson` and the serializers keep
 * every digit. Arithmetic uses the nearest double.
 */
export class ExactNumber extends Number {
  /** @throws SyntaxError unless `text` is a JSON number */
  constructor(readonly text: string) {
    super(text);
    if (!decimalText.test(text) || /^-?0\d/.test(text)) {
      throw new SyntaxError(`${shortened(text, 40)} is not a JSON number`);
    }
  }

  override toString(): string {
    return this.text;
  }
}

export type Numeric = number | bigint | ExactNumber;

/** A number as `sign` × `digits` × 10^`exponent`. The digits have no leading or trailing zeros, so zero has none. */
interface Decimal {
  readonly sign: number;
  readonly digits: string;
  readonly exponent: number;
}

export function isNumeric(value: unknown): value is Numeric {
  return typeof value === "number" || typeof value === "bigint" || value instanceof ExactNumber;
}

/** A `number` stands for its shortest decimal representation, so 0.1 is one tenth. */
function decimalOf(value: Numeric | string): Decimal {
  const [, minus, whole, fraction = "", power = "0"] = decimalText.exec(String(value))!;
  const all = (whole! + fraction).replace(/^0+/, "");
  let length = all.length;
  while (all[length - 1] === "0") length--;
  if (length === 0) return { sign: 0, digits: "", exponent: 0 };
  const exponent = Number(power) - fraction.length + all.length - length;
  return { sign: minus ? -1 : 1, digits: all.slice(0, length), exponent };
}

/** The simplest type that holds a JSON number exactly. */
export function numberOf(text: string): Numeric {
  const double = Number(text);
  if (/^-?\d{1,1000}$/.test(text)) return Number.isSafeInteger(double) ? double : BigInt(text);
  const isExact = Number.isFinite(double) && (String(double) === text || compareNumbers(double, text) === 0);
  return isExact ? double : new ExactNumber(text);
}

/** Returns undefined unless the string is a JSON number. */
export function numberIn(text: string): Numeric | undefined {
  return decimalText.test(text) ? numberOf(text.replace(/^(-?)0+(?=\d)/, "$1")) : undefined;
}

/** Negative, zero or positive. Both numbers are finite. */
export function compareNumbers(a: Numeric | string, b: Numeric | string): number {
  if (typeof a === "number" && typeof b === "number") return a - b;
  const [x, y] = [decimalOf(a), decimalOf(b)];
  if (x.sign !== y.sign) return x.sign - y.sign;
  // The position of the leading digit decides first. If it is the same, the digits can be compared as texts.
  const magnitude = x.digits.length + x.exponent - (y.digits.length + y.exponent);
  return x.sign * (magnitude || (x.digits < y.digits ? -1 : Number(x.digits > y.digits)));
}

/** Equal numbers have equal keys, whatever their type and notation. */
export function numberKey(value: Numeric): string {
  const { sign, digits, exponent } = decimalOf(value);
  return `${sign}:${digits}e${exponent}`;
}

export function isWhole(value: Numeric): boolean {
  return typeof value === "object" ? decimalOf(value).exponent >= 0 : typeof value === "bigint" || value % 1 === 0;
}

export function isMultiple(value: Numeric, divisor: Numeric): boolean {
  if (Number.isSafeInteger(value) && Number.isSafeInteger(divisor)) return Number(value) % Number(divisor) === 0;
  const [x, y] = [decimalOf(value), decimalOf(divisor)];
  if (x.sign === 0) return true;
  if (x.exponent < y.exponent) return false;
  // Further powers of ten add only factors of 2 and 5, and the divisor has fewer than four of them per digit.
  const shift = Math.min(x.exponent - y.exponent, 4 * y.digits.length);
  return (BigInt(x.digits) * 10n ** BigInt(shift)) % BigInt(y.digits) === 0n;
}

/** Returns undefined unless the value is an integer in the range. Rejects a `number` that may have been rounded already. */
export function integerIn(value: unknown, [min, max]: readonly [bigint, bigint]): number | bigint | undefined {
  if (!isNumeric(value) || !isWhole(value)) return undefined;
  if (typeof value === "object") {
    if (compareNumbers(value, min) < 0 || compareNumbers(value, max) > 0) return undefined;
    const { sign, digits, exponent } = decimalOf(value);
    return BigInt(sign) * BigInt(digits) * 10n ** BigInt(exponent);
  }
  if (value < min || value > max) return undefined;
  if (typeof value === "bigint" || Number.isSafeInteger(value)) return value;
  throw new Mismatch("a number beyond 2^53 is not exact; give a bigint");
}

export const INT32: readonly [bigint, bigint] = [-(2n ** 31n), 2n ** 31n - 1n];
export const INT64: readonly [bigint, bigint] = [-(2n ** 63n), 2n ** 63n - 1n];

/** Accepts a longer number only if it is a double that was printed with more digits than necessary, as C's `%.17g` does. */
export function asDouble(value: Numeric): number {
  if (typeof value === "number") return value;
  const double = Number(value);
  if (Number.isFinite(double)) {
    if (compareNumbers(double, value) === 0) return double;
    const precision = Math.min(Math.max(decimalOf(value).digits.length, 1), 100);
    if (compareNumbers(double.toPrecision(precision), value) === 0) return double;
    if (typeof value === "bigint" && BigInt(double) === value) return double;
  }
  throw new Mismatch(`a double cannot hold ${shortened(String(value), 40)}; it would become ${double}`);
}

/**
 * Converts a number to a 32-bit float. A fraction is rounded to 24 bits, since few fractions have an exact float. Overflow,
 * underflow and lost integer digits are rejected.
 */
export function asFloat(value: Numeric): number {
  const double = asDouble(value);
  const float = Math.fround(double);
  if (float === double || Number.isNaN(double)) return float;
  const losesDigits =
    Math.abs(double) <= Number.MAX_SAFE_INTEGER && Math.abs(float - double) >= 1 && shortestFloat(float) !== double;
  if (float !== 0 && Number.isFinite(float) && !losesDigits) return float;
  throw new Mismatch(`a float cannot hold ${shortened(String(value), 40)}; it would become ${float}`);
}

/** JSON has no literals for these, so Avro and Protobuf write them as strings. */
export function nonFiniteIn(value: unknown): number | undefined {
  return value === "NaN" || value === "Infinity" || value === "-Infinity" ? Number(value) : undefined;
}
