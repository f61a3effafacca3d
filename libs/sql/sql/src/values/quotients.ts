// PostgreSQL chooses the places of a quotient by its operands, so that it has at least 16 significant digits. It estimates the
// size of the quotient from the first "words" of the operands, which are digits of base 10,000.
import type { Decimal } from "@moldau/rows";

const SIGNIFICANT_DIGITS = 16;
const WORD_DIGITS = 4;

/** The first word that is not zero, and its power of 10,000. */
function firstWordOf(number: Decimal): { word: number; weight: number } {
  if (number.sign === 0) return { word: 0, weight: 0 };
  const digits = String(number.abs().unscaled);
  const wholeDigits = digits.length - number.scale;
  const weight = Math.ceil(wholeDigits / WORD_DIGITS) - 1;
  const length = wholeDigits - weight * WORD_DIGITS;
  return { word: Number(digits.slice(0, length).padEnd(length, "0")), weight };
}

/** Rounds where PostgreSQL does, but no later than at `scale`, which the result has. @throws ValueError for a divisor of zero */
export function postgresQuotient(dividend: Decimal, divisor: Decimal, scale: number): Decimal {
  const [a, b] = [firstWordOf(dividend), firstWordOf(divisor)];
  const weight = a.weight - b.weight - Number(a.word <= b.word);
  const places = Math.max(SIGNIFICANT_DIGITS - weight * WORD_DIGITS, dividend.scale, divisor.scale, 0);
  return dividend.divide(divisor, Math.min(places, scale), "half-up").withScale(scale);
}
