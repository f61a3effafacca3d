// Reads the columns of a JSON object straight from its bytes. Unlike JSON.parse, it builds no object and no value that the query does
// not use. It gives up on anything invalid or ambiguous, so that read-json.ts alone decides about errors and duplicate names.
import { isUtf8 } from "node:buffer";
import { type DataType, type Field, type Row, type Value, ValueError } from "@moldau/rows";
import { bufferOf } from "../bytes";
import type { Misfit } from "../misfit";
import { hiddenField, type JsonOptions, jsonReader, optionsOfField } from "./read-json";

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
const ESCAPE = /^(?:["\\/bfnrt]|u[\da-fA-F]{4})/;
const LITERALS = { null: Buffer.from("null"), true: Buffer.from("true"), false: Buffer.from("false") };
const DEPTH_MAX = 64;
const REMEMBERED_NAMES_MAX = 256;
const REMEMBERED_NAME_BYTES_MAX = 128;
/** Every integer with this many digits is exact as a double. */
const DIGITS_MAX = 15;

/** 1 for the bytes that a string can hold without an escape, and without a check of its encoding. */
const PLAIN = Uint8Array.from({ length: 256 }, (_, byte) =>
  Number(byte >= 0x20 && byte < 0x80 && byte !== QUOTE && byte !== BACKSLASH),
);

const GIVE_UP = new Error("the record needs the general reader");

/** A position in a payload. Methods throw GIVE_UP at invalid JSON. */
class Scanner {
  at = 0;
  /** Whether the last string has escapes. */
  hasEscapes = false;
  hasNonAscii = false;

  constructor(readonly bytes: Buffer) {}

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
    if (!this.accept(byte)) throw GIVE_UP;
  }

  acceptAll(expected: Uint8Array): boolean {
    const { bytes, at } = this;
    if (at + expected.length > bytes.length) return false;
    for (let index = 0; index < expected.length; index++) if (bytes[at + index] !== expected[index]) return false;
    this.at += expected.length;
    return true;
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
        if (!ESCAPE.test(bytes.toString("latin1", ++at, at + 5))) break;
      } else if (byte < 0x20) break;
      else if (byte > 0x7f) this.hasNonAscii = true;
    }
    throw GIVE_UP;
  }

  string(): string {
    const start = this.at;
    this.skipString();
    const { bytes, at } = this;
    return this.hasEscapes
      ? (JSON.parse(bytes.toString("utf8", start, at)) as string)
      : bytes.toString("utf8", start + 1, at - 1);
  }

  /** Skips a number. Returns it if it is a short integer, and otherwise NaN. */
  number(): number {
    const { bytes } = this;
    const sign = bytes[this.at] === MINUS ? -1 : 1;
    if (sign < 0) this.at++;
    const start = this.at;
    const value = this.digits();
    const length = this.at - start;
    if (length > 1 && bytes[start] === ZERO) throw GIVE_UP;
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
    if (startsNumber(byte)) return void this.number();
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
    if (!this.acceptAll(LITERALS.null) && !this.acceptAll(LITERALS.true) && !this.acceptAll(LITERALS.false))
      throw GIVE_UP;
  }

  private digits(): number {
    const { bytes } = this;
    let { at } = this;
    let value = 0;
    for (; at < bytes.length && bytes[at]! >= ZERO && bytes[at]! <= NINE; at++)
      value = value * 10 + (bytes[at]! - ZERO);
    if (at === this.at) throw GIVE_UP;
    this.at = at;
    return value;
  }
}

function isSpace(byte: number): boolean {
  return byte === SPACE || byte === LINE_FEED || byte === CARRIAGE_RETURN || byte === TAB;
}

function startsNumber(byte: number): boolean {
  return byte === MINUS || (byte >= ZERO && byte <= NINE);
}

type Scan = (scanner: Scanner) => Value;

/**
 * Returns a fast reader of JSON rows. The result is undefined for a payload that `jsonReader` must read, and otherwise equal
 * to that reader's.
 */
export function jsonScanner(
  fields: readonly Field[],
  options: JsonOptions = {},
): (payload: Uint8Array) => Row | undefined {
  const scan = structScan(fields, options);
  return (payload) => {
    const scanner = new Scanner(bufferOf(payload));
    if (scanner.peek() !== OPEN_OBJECT) return undefined;
    try {
      const row = scan(scanner);
      return scanner.peek() === -1 && (!scanner.hasNonAscii || isUtf8(payload)) ? row : undefined;
    } catch (error) {
      if (error === GIVE_UP || error instanceof ValueError) return undefined;
      throw error;
    }
  };
}

/**
 * Returns the scan for one value. Short integers, strings, structs and null are read directly. Any other value is skipped,
 * and its text is passed to the general reader.
 */
function scanOf(type: DataType, options: JsonOptions): Scan {
  const { kind } = type;
  const struct = kind === "STRUCT" ? structScan(type.fields, options) : undefined;
  const isNumber = kind === "INTEGER" || kind === "BIGINT" || kind === "TIMESTAMP" || kind === "DOUBLE";
  let read: ((text: string) => Value) | undefined;
  return (scanner) => {
    const byte = scanner.peek();
    const start = scanner.at;
    if (isNumber && startsNumber(byte)) {
      const value = scanner.number();
      if (kind === "INTEGER" ? (value | 0) === value : !Number.isNaN(value)) return value;
    } else if (byte === QUOTE && kind === "STRING") return scanner.string();
    else if (byte === OPEN_OBJECT && struct) return struct(scanner);
    else if (scanner.acceptAll(LITERALS.null)) return null;
    else scanner.skipValue();
    return (read ??= jsonReader(type, options))(scanner.bytes.toString("utf8", start, scanner.at));
  };
}

function structScan(fields: readonly Field[], options: JsonOptions): (scanner: Scanner) => Row {
  const scans = fields.map(({ name, type }) => scanOf(type, optionsOfField(options, name)));
  const indexes = new Map(fields.map(({ name }, index) => [name, index]));
  // The records of a topic nearly always have the same names in the same order. A name is remembered with its quotes and its colon, and
  // with the white space around them, so that one comparison passes all of that.
  const remembered: (
    | { readonly name: Uint8Array; readonly index: number; readonly misfit: Misfit | undefined }
    | undefined
  )[] = [];
  const indexOfName = (scanner: Scanner, position: number): number => {
    const last = remembered[position];
    if (last && scanner.acceptAll(last.name)) {
      if (last.misfit) options.onMisfit?.(last.misfit);
      return last.index;
    }
    const start = scanner.at;
    scanner.peek();
    const name = scanner.string();
    scanner.expect(COLON);
    const index = indexes.get(name) ?? indexes.get(name.toUpperCase()) ?? -1;
    const misfit = index < 0 && options.onMisfit ? hiddenField(options, name) : undefined;
    if (misfit) options.onMisfit?.(misfit);
    if (position < REMEMBERED_NAMES_MAX && scanner.at - start <= REMEMBERED_NAME_BYTES_MAX && !scanner.hasNonAscii) {
      remembered[position] = { name: new Uint8Array(scanner.bytes.subarray(start, scanner.at)), index, misfit };
    }
    return index;
  };
  return (scanner) => {
    const row = new Array<Value>(scans.length);
    scanner.expect(OPEN_OBJECT);
    if (!scanner.accept(CLOSE_OBJECT)) {
      let position = 0;
      do {
        const index = indexOfName(scanner, position++);
        if (index < 0) scanner.skipValue();
        else if (row[index] === undefined) row[index] = scans[index]!(scanner);
        else throw GIVE_UP;
      } while (scanner.accept(COMMA));
      scanner.expect(CLOSE_OBJECT);
    }
    for (let index = 0; index < row.length; index++) row[index] ??= null;
    return row;
  };
}
