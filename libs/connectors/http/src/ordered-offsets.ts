// The offsets of CHAINING that have an order: numbers, and times in ISO 8601.
import { Decimal, formatDate, formatExactTimestamp, parseExactDate, parseExactTimestamp } from "@moldau/rows";

const NUMBER = /^-?\d+(\.\d+)?$/;
const DATE = /^\d{4}-\d\d-\d\d$/;
const TIMESTAMP = /^(\d{4}-\d\d-\d\d)([T ])(\d\d:\d\d:\d\d)(\.\d{1,9})?(Z|[+-][\d:]{2,5})?$/;

/** Returns undefined for an opaque offset. */
export function rankOf(offset: string): Decimal | undefined {
  try {
    if (NUMBER.test(offset)) return Decimal.parse(offset);
    if (DATE.test(offset)) return Decimal.of(parseExactTimestamp(`${offset}T00:00`));
    return TIMESTAMP.test(offset) ? Decimal.of(parseExactTimestamp(offset)) : undefined;
  } catch {
    return undefined;
  }
}

/** Several records can have the same time. Seconds and milliseconds since the epoch have 10 and 13 digits. */
export function looksLikeTime(offset: string): boolean {
  return !NUMBER.test(offset) || /^[12]\d{9}(\d{3})?(\.|$)/.test(offset);
}

/** The next value that the offset's format can express. The offset must have a rank. */
export function successorOf(offset: string): string {
  if (DATE.test(offset)) return formatDate(parseExactDate(offset) + 1);
  const [, date, separator, time, fraction = "", zone = ""] = TIMESTAMP.exec(offset) ?? [];
  if (date === undefined) {
    const { unscaled, scale } = Decimal.parse(offset);
    return new Decimal(unscaled + 1n, scale).toString();
  }
  const digits = Math.max(0, fraction.length - 1);
  const nanos = BigInt(parseExactTimestamp(`${date}T${time}${fraction}`)) + 10n ** BigInt(9 - digits);
  const [seconds, rest = ""] = formatExactTimestamp(nanos).replace("T", separator!).split(".");
  return `${seconds}${fraction && "."}${rest.padEnd(digits, "0")}${zone}`;
}
