// A fast path for the timestamps that change capture from a database nearly always produces. It reads them as microseconds
// since the epoch, without the bigints and regular expressions that the whole range needs.
import { DAY_MS, daysOf, type LogicalType, type Value } from "@moldau/rows";

const ZERO = 0x30;
const DASH = 0x2d;
const COLON = 0x3a;
const POINT = 0x2e;
const T = 0x54;
const SECONDS_END = "2024-01-31T23:59:01".length;
const MONTH_DAYS = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

/** Returns a function for the values of a timestamp or an instant. Its result is undefined for a value that needs the general way. */
export function commonMicrosOf(logical: LogicalType): ((value: Value) => number | undefined) | undefined {
  if ((logical.kind !== "timestamp" && logical.kind !== "instant") || logical.digits !== 6) return undefined;
  return (value) => {
    if (typeof value === "string") return value.endsWith("Z") ? microsOfText(value, value.length - 1) : undefined;
    // Adding 0 turns -0 into 0.
    return Number.isSafeInteger(value) ? (value as number) + 0 : undefined;
  };
}

/** Returns NaN unless all are digits. */
function numberAt(text: string, start: number, length: number): number {
  let number = 0;
  for (let at = start; at < start + length; at++) {
    const digit = text.charCodeAt(at) - ZERO;
    number = digit >= 0 && digit <= 9 ? 10 * number + digit : NaN;
  }
  return number;
}

/** Parses a text such as `2024-01-31T23:59:01.5`, with up to six decimal places. Returns undefined for any other form. */
export function microsOfText(text: string, end = text.length): number | undefined {
  if (end < SECONDS_END || text.charCodeAt(10) !== T) return undefined;
  if (text.charCodeAt(4) !== DASH || text.charCodeAt(7) !== DASH) return undefined;
  if (text.charCodeAt(13) !== COLON || text.charCodeAt(16) !== COLON) return undefined;
  const places = Math.max(end - SECONDS_END - 1, 0);
  const hasValidFraction = text.charCodeAt(SECONDS_END) === POINT && places >= 1 && places <= 6;
  if (end > SECONDS_END && !hasValidFraction) return undefined;

  const date = { year: numberAt(text, 0, 4), month: numberAt(text, 5, 2), day: numberAt(text, 8, 2) };
  // February 29 is left to the general parser, which knows the leap years.
  const isLeapDay = date.month === 2 && date.day === 29;
  if (!(date.day >= 1 && date.day <= MONTH_DAYS[date.month - 1]!) || isLeapDay) return undefined;
  const hours = numberAt(text, 11, 2);
  const minutes = numberAt(text, 14, 2);
  const seconds = numberAt(text, 17, 2);
  if (hours > 23 || minutes > 59 || seconds > 59) return undefined;
  let fraction = numberAt(text, SECONDS_END + 1, places);
  for (let place = places; place < 6; place++) fraction *= 10;
  const whole = (daysOf(date) * DAY_MS + (hours * 3600 + minutes * 60 + seconds) * 1000) * 1000;
  return Number.isSafeInteger(whole) && Number.isSafeInteger(whole + fraction) ? whole + fraction : undefined;
}
