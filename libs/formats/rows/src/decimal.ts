import { excerpt, Overflow, ValueError } from "./value-error";

/** The modes of Java's RoundingMode. With "unnecessary", a result that would need rounding is a `ValueError`. */
export type Rounding = "unnecessary" | "down" | "floor" | "ceiling" | "half-up" | "half-down" | "half-even";

/** The limit for digits and for exponents. Records control both, and the cost of arithmetic grows with them. */
export const DECIMAL_DIGITS_MAX = 1000;

const decimalText = /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i;
const smallPowers = Array.from({ length: 40 }, (_, exponent) => 10n ** BigInt(exponent));

/** An exact decimal number, `unscaled` × 10^-`scale`, as Java's BigDecimal. Results have the scales that BigDecimal gives them. */
export class Decimal {
  constructor(
    readonly unscaled: bigint,
    readonly scale: number,
  ) {}

  /** Keeps trailing zeros. @throws ValueError */
  static parse(text: string): Decimal {
    const short = parseShort(text);
    if (short) return short;
    const parts = text.length <= 2 * DECIMAL_DIGITS_MAX ? decimalText.exec(text) : null;
    if (parts === null) throw new ValueError(`${excerpt(text)} is not a decimal number`);
    const [, sign, whole, fraction = "", exponent = "0"] = parts;
    if (Math.abs(Number(exponent)) > DECIMAL_DIGITS_MAX) {
      throw new ValueError(`the exponent of ${excerpt(text)} is beyond ${DECIMAL_DIGITS_MAX}`);
    }
    const digits = BigInt(whole! + fraction);
    return new Decimal(sign === "-" ? -digits : digits, fraction.length - Number(exponent));
  }

  /** A double stands for its shortest decimal representation, so 0.1 is one tenth. @throws ValueError for NaN and infinities */
  static of(value: number | bigint): Decimal {
    if (typeof value === "bigint" || Number.isSafeInteger(value)) return new Decimal(BigInt(value), 0);
    return Decimal.parse(String(value));
  }

  /** The number of digits of `unscaled`. */
  get precision(): number {
    return magnitude(this.unscaled).toString().length;
  }

  get sign(): number {
    return this.unscaled < 0n ? -1 : Number(this.unscaled > 0n);
  }

  negate(): Decimal {
    return new Decimal(-this.unscaled, this.scale);
  }

  abs(): Decimal {
    return new Decimal(magnitude(this.unscaled), this.scale);
  }

  add(other: Decimal): Decimal {
    const scale = Math.max(this.scale, other.scale);
    return new Decimal(this.unscaledAt(scale) + other.unscaledAt(scale), scale);
  }

  subtract(other: Decimal): Decimal {
    return this.add(other.negate());
  }

  multiply(other: Decimal): Decimal {
    return new Decimal(this.unscaled * other.unscaled, this.scale + other.scale);
  }

  /** @throws ValueError for a divisor of zero */
  divide(divisor: Decimal, scale: number, rounding: Rounding): Decimal {
    checkDivisor(divisor);
    const shift = scale + divisor.scale - this.scale;
    const numerator = this.unscaled * powerOfTen(Math.max(shift, 0));
    return new Decimal(roundedQuotient(numerator, divisor.unscaled * powerOfTen(Math.max(-shift, 0)), rounding), scale);
  }

  /** Has the sign of this number. @throws ValueError for a divisor of zero */
  remainder(divisor: Decimal): Decimal {
    checkDivisor(divisor);
    const scale = Math.max(this.scale, divisor.scale);
    return new Decimal(this.unscaledAt(scale) % divisor.unscaledAt(scale), scale);
  }

  /** Negative, zero or positive; 1.0 equals 1.00. */
  compare(other: Decimal): number {
    if (this.scale !== other.scale) return this.subtract(other).sign;
    return this.unscaled < other.unscaled ? -1 : Number(this.unscaled > other.unscaled);
  }

  withScale(scale: number, rounding: Rounding = "unnecessary"): Decimal {
    if (scale === this.scale) return this;
    if (scale > this.scale) return new Decimal(this.unscaledAt(scale), scale);
    return new Decimal(roundedQuotient(this.unscaled, powerOfTen(this.scale - scale), rounding), scale);
  }

  /** This number as a value of `DECIMAL(precision, scale)`. @throws ValueError if it does not fit */
  fit({ precision, scale }: { precision: number; scale: number }, rounding: Rounding = "unnecessary"): Decimal {
    if (scale === this.scale && magnitude(this.unscaled) < powerOfTen(precision)) return this;
    const fitted = this.withScale(scale, rounding === "unnecessary" ? "down" : rounding);
    const isInexact = rounding === "unnecessary" && scale < this.scale && fitted.compare(this) !== 0;
    if (isInexact || magnitude(fitted.unscaled) >= powerOfTen(precision)) {
      throw new Overflow(`${excerpt(this.toString())} does not fit DECIMAL(${precision}, ${scale})`);
    }
    return fitted;
  }

  /** The integer part. */
  toBigInt(): bigint {
    return this.withScale(0, "down").unscaled;
  }

  /** The nearest double. */
  toNumber(): number {
    return Number(`${this.unscaled}e${-this.scale}`);
  }

  /** Without an exponent, and with all digits of the scale. */
  toString(): string {
    if (this.scale <= 0) return this.unscaledAt(0).toString();
    const digits = magnitude(this.unscaled)
      .toString()
      .padStart(this.scale + 1, "0");
    return `${this.unscaled < 0n ? "-" : ""}${digits.slice(0, -this.scale)}.${digits.slice(-this.scale)}`;
  }

  private unscaledAt(scale: number): bigint {
    return scale === this.scale ? this.unscaled : this.unscaled * powerOfTen(scale - this.scale);
  }
}

/** Digits with an optional minus and point, which fit a double. Undefined for any other text. */
function parseShort(text: string): Decimal | undefined {
  const first = text.startsWith("-") ? 1 : 0;
  if (text.length === first || text.length > 15) return undefined;
  let digits = 0;
  let point = -1;
  for (let at = first; at < text.length; at++) {
    const digit = text.charCodeAt(at) - 0x30;
    if (digit >= 0 && digit <= 9) digits = 10 * digits + digit;
    else if (text[at] === "." && point < 0 && at > first) point = at;
    else return undefined;
  }
  return new Decimal(BigInt(first === 1 ? -digits : digits), point < 0 ? 0 : text.length - 1 - point);
}

function magnitude(value: bigint): bigint {
  return value < 0n ? -value : value;
}

function powerOfTen(exponent: number): bigint {
  if (exponent > 4 * DECIMAL_DIGITS_MAX) throw new ValueError(`a decimal number would have ${exponent} digits`);
  return smallPowers[exponent] ?? 10n ** BigInt(exponent);
}

function checkDivisor(divisor: Decimal): void {
  if (divisor.unscaled === 0n) throw new ValueError("division by zero");
}

function roundedQuotient(numerator: bigint, denominator: bigint, rounding: Rounding): bigint {
  const quotient = numerator / denominator;
  const twiceRest = 2n * magnitude(numerator % denominator);
  if (twiceRest === 0n) return quotient;
  const isNegative = numerator < 0n !== denominator < 0n;
  const away = isNegative ? quotient - 1n : quotient + 1n;
  const whole = magnitude(denominator);
  switch (rounding) {
    case "unnecessary":
      throw new ValueError("the result cannot be represented without rounding");
    case "down":
      return quotient;
    case "floor":
      return isNegative ? away : quotient;
    case "ceiling":
      return isNegative ? quotient : away;
    case "half-up":
      return twiceRest >= whole ? away : quotient;
    case "half-down":
      return twiceRest > whole ? away : quotient;
    case "half-even":
      return twiceRest > whole || (twiceRest === whole && quotient % 2n !== 0n) ? away : quotient;
  }
}
