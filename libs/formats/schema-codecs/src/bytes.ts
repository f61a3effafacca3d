import { isUtf8 } from "node:buffer";
import { Mismatch } from "./codec-error";

export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

export function uuidText(bytes: Uint8Array): string {
  const hex = bufferOf(bytes).toString("hex");
  return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

/** A number where that is exact. */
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

  /** Returns where the taken bytes begin. */
  take(length: number): number {
    if (length < 0) throw new Mismatch("a length is negative");
    if (length > this.end - this.at) throw new Mismatch("the record ends too early");
    this.at += length;
    return this.at - length;
  }

  takeText(length: number): number {
    const start = this.take(length);
    let ascii = start;
    // For short texts this loop is faster than a call into Node.
    if (length < 100) while (ascii < this.at && this.bytes[ascii]! < 0x80) ascii++;
    if (ascii < this.at && !isUtf8(this.bytes.subarray(ascii, this.at))) throw new Mismatch("a string is not UTF-8");
    return start;
  }

  /** Rounded beyond 2^53. */
  varint(): number {
    let value = 0;
    for (let weight = 1; weight <= 2 ** 63; weight *= 128) {
      const byte = this.bytes[this.take(1)]!;
      if (weight === 2 ** 63 && byte > 1) break;
      value += (byte & 0x7f) * weight;
      if (byte < 0x80) return value;
    }
    throw new Mismatch("a number has more than 64 bits");
  }

  zigzag(): number | bigint {
    const start = this.at;
    const value = this.varint();
    if (value < 2 ** 31) return (value >>> 1) ^ -(value & 1);
    if (value <= Number.MAX_SAFE_INTEGER) return this.bytes[start]! & 1 ? -(value + 1) / 2 : value / 2;
    let exact = 0n;
    for (let i = this.at - 1; i >= start; i--) exact = (exact << 7n) | BigInt(this.bytes[i]! & 0x7f);
    return narrowed((exact >> 1n) ^ -(exact & 1n));
  }

  int(): number {
    const value = this.zigzag();
    if (typeof value === "bigint" || (value | 0) !== value) throw new Mismatch("an int has more than 32 bits");
    return value;
  }
}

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

  /** After its length. */
  text(text: string): void {
    const length = Buffer.byteLength(text);
    this.zigzag(length);
    this.length += this.withRoom(length).write(text, this.length);
  }

  float(value: number): void {
    this.length = this.withRoom(4).writeFloatLE(value, this.length);
  }

  double(value: number): void {
    this.length = this.withRoom(8).writeDoubleLE(value, this.length);
  }

  zigzag(value: number | bigint): void {
    if (typeof value === "number" && Math.abs(value) < 2 ** 52) {
      let rest = value < 0 ? -2 * value - 1 : 2 * value;
      for (; rest > 0x7f; rest = Math.floor(rest / 128)) this.byte((rest & 0x7f) | 0x80);
      return this.byte(rest);
    }
    let rest = (BigInt(value) << 1n) ^ (BigInt(value) >> 63n);
    for (; rest > 0x7fn; rest >>= 7n) this.byte(Number(rest & 0x7fn) | 0x80);
    this.byte(Number(rest));
  }

  private withRoom(more: number): Buffer {
    if (this.length + more > this.bytes.length) this.bytes = Buffer.concat([this.bytes], 2 * this.length + more);
    return this.bytes;
  }
}
