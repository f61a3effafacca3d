// Steps through JSON in its bytes. Unlike JSON.parse, it builds no text and no value, so a caller pays only for the parts that it uses.

const TAB = 0x09;
const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;
const SPACE = 0x20;
const PLUS = 0x2b;
const LOWER_E = 0x65;
const LOWER_CASE_BIT = 0x20;
const QUOTE = 0x22;
const COMMA = 0x2c;
const MINUS = 0x2d;
const DOT = 0x2e;
const ZERO = 0x30;
const NINE = 0x39;
const COLON = 0x3a;
const BACKSLASH = 0x5c;
const OPEN_ARRAY = 0x5b;
const CLOSE_ARRAY = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;
const LOWER_U = 0x75;
// Every program bundles this package. The annotations let those without the scanner omit its tables.
const asciiOf = (text: string) => Uint8Array.from(text, (char) => char.charCodeAt(0));
const SHORT_ESCAPES = /* @__PURE__ */ asciiOf('"\\/bfnrt');
const HEX_DIGITS = /* @__PURE__ */ asciiOf("0123456789abcdefABCDEF");
const NULL = /* @__PURE__ */ asciiOf("null");
const TRUE = /* @__PURE__ */ asciiOf("true");
const FALSE = /* @__PURE__ */ asciiOf("false");
const DEPTH_MAX = 64;
/** Every integer with this many digits is exact as a double. */
const DIGITS_MAX = 15;

/** 1 for the bytes that a string can hold without an escape, and without a check of its encoding. */
const PLAIN = /* @__PURE__ */ Uint8Array.from({ length: 256 }, (_, byte) =>
  Number(byte >= 0x20 && byte < 0x80 && byte !== QUOTE && byte !== BACKSLASH),
);

export const JsonByte = { QUOTE, COMMA, COLON, OPEN_OBJECT, CLOSE_OBJECT };

/** It is created once, because a stack trace costs more than the scan of a record. */
export const SCAN_GIVEN_UP = /* @__PURE__ */ new Error("the text needs a general JSON parser");

/**
 * A position in the bytes of a JSON text. Methods throw SCAN_GIVEN_UP at invalid JSON, and beyond 64 levels of nesting. They do not check
 * that the bytes are UTF-8, which only matters if `hasNonAscii` is set.
 */
export class JsonScanner<Bytes extends Uint8Array = Uint8Array> {
  at = 0;
  /** Whether the last string has escapes. */
  hasEscapes = false;
  hasNonAscii = false;

  constructor(readonly bytes: Bytes) {}

  /** The next byte after any white space; -1 at the end. */
  peek(): number {
    const { bytes, at } = this;
    // This case is small enough to be inlined everywhere.
    return at < bytes.length && bytes[at]! > SPACE ? bytes[at]! : this.skipSpace();
  }

  private skipSpace(): number {
    const { bytes } = this;
    for (; this.at < bytes.length; this.at++) {
      const byte = bytes[this.at]!;
      if (byte > SPACE || !isSpace(byte)) return byte;
    }
    return -1;
  }

  accept(byte: number): boolean {
    if (this.peek() !== byte) return false;
    this.at++;
    return true;
  }

  expect(byte: number): void {
    if (!this.accept(byte)) throw SCAN_GIVEN_UP;
  }

  acceptAll(expected: Uint8Array): boolean {
    const { bytes, at } = this;
    if (at + expected.length > bytes.length) return false;
    for (let index = 0; index < expected.length; index++) if (bytes[at + index] !== expected[index]) return false;
    this.at += expected.length;
    return true;
  }

  acceptNull(): boolean {
    return this.acceptAll(NULL);
  }

  skipString(): void {
    this.expect(QUOTE);
    this.hasEscapes = false;
    const { bytes } = this;
    const { length } = bytes;
    const plain = PLAIN;
    let { at } = this;
    // One branch for four bytes.
    while (
      at + 4 < length &&
      plain[bytes[at]!]! & plain[bytes[at + 1]!]! & plain[bytes[at + 2]!]! & plain[bytes[at + 3]!]!
    )
      at += 4;
    for (; at < length; at++) {
      const byte = bytes[at]!;
      if (byte === QUOTE) return void (this.at = at + 1);
      if (byte === BACKSLASH) {
        this.hasEscapes = true;
        if (!SHORT_ESCAPES.includes(bytes[++at]!) && !isUnicodeEscape(bytes, at)) break;
      } else if (byte < 0x20) break;
      else if (byte > 0x7f) this.hasNonAscii = true;
    }
    throw SCAN_GIVEN_UP;
  }

  /** Skips a number. Returns it if it is a short integer, and otherwise NaN. */
  number(): number {
    const { bytes } = this;
    const sign = bytes[this.at] === MINUS ? -1 : 1;
    if (sign < 0) this.at++;
    const start = this.at;
    const value = this.digits();
    const length = this.at - start;
    if (length > 1 && bytes[start] === ZERO) throw SCAN_GIVEN_UP;
    if (bytes[this.at] === DOT) {
      this.at++;
      this.digits();
    }
    if ((bytes[this.at]! | LOWER_CASE_BIT) === LOWER_E) {
      if (bytes[++this.at] === MINUS || bytes[this.at] === PLUS) this.at++;
      this.digits();
    }
    const isShortInteger = this.at === start + length && length <= DIGITS_MAX;
    const isNegativeZero = value === 0 && sign < 0;
    return isShortInteger && !isNegativeZero ? sign * value : NaN;
  }

  skipValue(depth = 0): void {
    const byte = this.peek();
    if (byte === QUOTE) return this.skipString();
    if (startsJsonNumber(byte)) return void this.number();
    if ((byte === OPEN_OBJECT || byte === OPEN_ARRAY) && depth < DEPTH_MAX) {
      const close = byte === OPEN_OBJECT ? CLOSE_OBJECT : CLOSE_ARRAY;
      this.at++;
      if (this.accept(close)) return;
      do {
        if (byte === OPEN_OBJECT) {
          this.skipString();
          this.expect(COLON);
        }
        this.skipValue(depth + 1);
      } while (this.accept(COMMA));
      return this.expect(close);
    }
    if (!this.acceptNull() && !this.acceptAll(TRUE) && !this.acceptAll(FALSE)) throw SCAN_GIVEN_UP;
  }

  private digits(): number {
    const { bytes } = this;
    let { at } = this;
    let value = 0;
    for (; at < bytes.length && bytes[at]! >= ZERO && bytes[at]! <= NINE; at++)
      value = value * 10 + (bytes[at]! - ZERO);
    if (at === this.at) throw SCAN_GIVEN_UP;
    this.at = at;
    return value;
  }
}

function isUnicodeEscape(bytes: Uint8Array, at: number): boolean {
  for (let digit = at + 1; digit <= at + 4; digit++) if (!HEX_DIGITS.includes(bytes[digit]!)) return false;
  return bytes[at] === LOWER_U;
}

function isSpace(byte: number): boolean {
  return byte === SPACE || byte === LINE_FEED || byte === CARRIAGE_RETURN || byte === TAB;
}

export function startsJsonNumber(byte: number): boolean {
  return byte === MINUS || (byte >= ZERO && byte <= NINE);
}
