import { isUtf8 } from "node:buffer";
import { Mismatch } from "./codec-error";

export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

export function uuidText(bytes: Uint8Array): string {
  const hex = bufferOf(bytes).toString("hex");
  return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

/** Returns a `number` if that is exact, and otherwise the `bigint`. */
export function narrowed(value: bigint): number | bigint {
  return Number.isSafeInteger(Number(value)) ? Number(value) : value;
}

/** Reads the varints that Avro and Protobuf share. Never reads beyond `end`. */
export class ByteReader {
  readonly bytes: Buffer;
  at = 0;
  end: number;

  constructor(bytes: Uint8Array) {
    this.bytes = bufferOf(bytes);
    this.end = bytes.length;
  }

  /** Advances by `length` bytes, and returns the position at which they begin. */
  take(length: number): number {
    if (length < 0) throw new Mismatch("a length is negative");
    if (length > this.end - this.at) throw new Mismatch("the record ends too early");
    this.at += length;
    return this.at - length;
  }

  /** Works like `take`, and also checks that the bytes are UTF-8. */
  takeText(length: number): number {
    const start = this.take(length);
    let ascii = start;
    // For short texts this loop is faster than a call into Node.
    if (length < 100) while (ascii < this.at && this.bytes[ascii]! < 0x80) ascii++;
    if (ascii < this.at && !isUtf8(this.bytes.subarray(ascii, this.at))) throw new Mismatch("a string is not UTF-8");
    return start;
  }

  /** Reads an unsigned varint. A value beyond 2^53 is rounded. */
  varint(): number {
    const { bytes, end } = this;
    let value = 0;
    for (let at = this.at, weight = 1; weight <= 2 ** 63; weight *= 128) {
      if (at >= end) throw new Mismatch("the record ends too early");
      const byte = bytes[at++]!;
      if (weight === 2 ** 63 && byte > 1) break;
      value += (byte & 0x7f) * weight;
      if (byte >= 0x80) continue;
      this.at = at;
      return value;
    }
    throw new Mismatch("a number has more than 64 bits");
  }

  /** Reads a signed varint in zigzag encoding, whose lowest bit is the sign. Only a value beyond 2^53 is a `bigint`. */
  zigzag(): number | bigint {
    const start = this.at;
    const value = this.varint();
    if (value < 2 ** 31) return (value >>> 1) ^ -(value & 1);
    if (value <= Number.MAX_SAFE_INTEGER) return this.bytes[start]! & 1 ? -(value + 1) / 2 : value / 2;
    // Each operation on a bigint allocates, so the first four bytes and the others are added up as numbers.
    let low = 0;
    let high = 0;
    for (let i = start + 3; i >= start; i--) low = low * 128 + (this.bytes[i]! & 0x7f);
    for (let i = this.at - 1; i > start + 3; i--) high = high * 128 + (this.bytes[i]! & 0x7f);
    const magnitude = (BigInt(high) << 27n) | BigInt(low >> 1);
    return narrowed(low & 1 ? ~magnitude : magnitude);
  }

  /** Reads a zigzag varint that must fit into 32 bits. */
  int(): number {
    // Most ints are lengths or union branches, which take one byte.
    const first = this.at < this.end ? this.bytes[this.at]! : 0x80;
    if (first < 0x80) {
      this.at++;
      return (first >>> 1) ^ -(first & 1);
    }
    const value = this.zigzag();
    if (typeof value === "bigint" || (value | 0) !== value) throw new Mismatch("an int has more than 32 bits");
    return value;
  }
}

/** The length of a shorter text fits into one byte. */
const SHORT_TEXT = 64;

/** A growing buffer that writes the primitives of Avro's binary encoding. */
export class ByteWriter {
  private bytes = Buffer.allocUnsafe(256);
  length = 0;

  written(): Uint8Array {
    return this.bytes.subarray(0, this.length);
  }

  byte(value: number): void {
    this.withRoom(1)[this.length++] = value;
  }

  raw(bytes: Uint8Array): void {
    this.withRoom(bytes.length).set(bytes, this.length);
    this.length += bytes.length;
  }

  /** Writes a text after its length. */
  text(text: string): void {
    if (text.length < SHORT_TEXT && this.ascii(text)) return;
    const length = Buffer.byteLength(text);
    this.zigzag(length);
    this.length += this.withRoom(length).write(text, this.length);
  }

  /** Writes a short ASCII text, for which this loop is faster than two calls into Node. Returns false if the text is not ASCII. */
  private ascii(text: string): boolean {
    const { length } = text;
    const bytes = this.withRoom(length + 1);
    const start = this.length + 1;
    for (let at = 0; at < length; at++) {
      const code = text.charCodeAt(at);
      if (code > 0x7f) return false;
      bytes[start + at] = code;
    }
    // The zigzag encoding of a positive number is twice that number.
    bytes[start - 1] = 2 * length;
    this.length = start + length;
    return true;
  }

  float(value: number): void {
    this.length = this.withRoom(4).writeFloatLE(value, this.length);
  }

  double(value: number): void {
    this.length = this.withRoom(8).writeDoubleLE(value, this.length);
  }

  zigzag(value: number | bigint): void {
    if (typeof value === "number" && Math.abs(value) < 2 ** 52)
      return this.varint(value < 0 ? -2 * value - 1 : 2 * value);
    // A larger value is split into its low 28 bits, which fill four bytes, and the rest. Both parts fit into a number.
    const signed = BigInt(value);
    const unsigned = signed < 0n ? ~(signed << 1n) : signed << 1n;
    const high = Number(unsigned >> 28n);
    let low = Number(unsigned & 0xfff_ffffn);
    if (high === 0) return this.varint(low);
    for (let count = 0; count < 4; count++, low >>= 7) this.byte((low & 0x7f) | 0x80);
    this.varint(high);
  }

  private varint(value: number): void {
    const bytes = this.withRoom(8);
    let rest = value;
    for (; rest > 0x7fff_ffff; rest = Math.floor(rest / 128)) bytes[this.length++] = (rest & 0x7f) | 0x80;
    for (; rest > 0x7f; rest >>= 7) bytes[this.length++] = (rest & 0x7f) | 0x80;
    bytes[this.length++] = rest;
  }

  private withRoom(more: number): Buffer {
    if (this.length + more > this.bytes.length) this.bytes = Buffer.concat([this.bytes], 2 * this.length + more);
    return this.bytes;
  }
}
