// A fast path for rows that contain only integers, as most keys do. It writes and reads the same text as JSON.stringify and
// JSON.parse, such as `[12,-3]`, several times faster. Each function returns undefined for a row that it cannot handle, and
// the caller then uses JSON.

import type { Row } from "@moldau/rows";

const [OPEN, CLOSE, COMMA, MINUS, ZERO] = [0x5b, 0x5d, 0x2c, 0x2d, 0x30];
const INT32_MAX = 0x7fff_ffff;
/** V8 keeps an array of this size inside the heap, where it is cheap. */
const BYTES_MAX = 64;
/** A sign, 16 digits and a comma. */
const ELEMENT_BYTES_MAX = 18;

const scratch = new Uint8Array(BYTES_MAX + ELEMENT_BYTES_MAX);
/** An array of character codes for each length, so that a text allocates only itself. */
const codesByLength = Array.from({ length: BYTES_MAX + 1 }, (_, length) => Array.from({ length }, () => 0));

/** Writes the row to the end of `scratch`, and returns its length; 0 if it is empty or long, or has a NULL or a bigint. */
function print(row: Row): number {
  let at = scratch.length;
  scratch[--at] = CLOSE;
  for (let index = row.length - 1; index >= 0; index--) {
    const value = row[index];
    if (typeof value !== "number") return 0;
    let rest = Math.abs(value);
    for (; rest > INT32_MAX; rest = (rest - (rest % 10)) / 10) scratch[--at] = ZERO + (rest % 10);
    // Digits are written from right to left. The remaining value fits 32 bits, whose division is faster.
    let small = rest | 0;
    do scratch[--at] = ZERO + (small % 10);
    while ((small = (small / 10) | 0) > 0);
    if (value < 0) scratch[--at] = MINUS;
    scratch[--at] = index === 0 ? OPEN : COMMA;
    if (at < ELEMENT_BYTES_MAX) return 0;
  }
  return row.length === 0 ? 0 : scratch.length - at;
}

export function integerBytes(row: Row): Uint8Array | undefined {
  const length = print(row);
  if (length === 0) return undefined;
  const bytes = new Uint8Array(length);
  for (let index = 0, at = scratch.length - length; index < length; index++) bytes[index] = scratch[at++]!;
  return bytes;
}

/** A store needs its keys as text. One that is built by concatenation would have to be flattened. */
export function integerText(row: Row): string | undefined {
  const length = print(row);
  if (length === 0) return undefined;
  const codes = codesByLength[length]!;
  for (let index = 0, at = scratch.length - length; index < length; index++) codes[index] = scratch[at++]!;
  return String.fromCharCode.apply(null, codes);
}

/** Undefined unless the array holds only integers. */
export function parseIntegers(bytes: Uint8Array, count: number): number[] | undefined {
  const values = new Array<number>(count);
  let index = 0;
  let value = 0;
  let sign = 1;
  for (let at = 1; at < bytes.length; at++) {
    const byte = bytes[at]!;
    if (byte >= ZERO && byte <= ZERO + 9) value = value * 10 + (byte - ZERO);
    else if (byte === MINUS) sign = -1;
    else if (at > 1 && (byte === COMMA || byte === CLOSE)) {
      values[index++] = sign * value;
      value = 0;
      sign = 1;
    } else return undefined;
  }
  return index === count ? values : undefined;
}
