// The parts of protobuf's encoding that the codecs need. A codec encodes in two passes: it computes the size, and then
// writes. The functions work on Buffers, whose native methods copy strings and bytes. A bytes field is decoded to a view of
// the input.
// Source: https://protobuf.dev/programming-guides/encoding/

import { decodeString, isShortAscii } from "./short-strings";

const TWO_32 = 4294967296;
const EMPTY = Buffer.alloc(0);

/** Malformed protobuf, or a message that cannot be encoded. */
export class WireError extends Error {
  override name = "WireError";
}

/** Size of a varint; a negative number is sign-extended to 64 bits and takes ten bytes. */
export function varintSize(value: number): number {
  if (value < 0) return 10;
  if (value < 0x80) return 1;
  if (value < 0x4000) return 2;
  if (value < 0x200000) return 3;
  if (value < 0x10000000) return 4;
  if (!(value <= Number.MAX_SAFE_INTEGER)) throw new WireError(`not an integer that can be encoded: ${value}`);
  let size = 5;
  for (let rest = Math.floor(value / 0x800000000); rest > 0; rest = Math.floor(rest / 0x80)) size++;
  return size;
}

/** Writes a safe integer like protobuf's int32 or int64. Returns the position after it. */
export function writeVarint(target: Buffer, position: number, value: number): number {
  if (value < 0) return writeNegative(target, position, value);
  while (value >= 0x80000000) {
    target[position++] = (value % 0x80) | 0x80;
    value = Math.floor(value / 0x80);
  }
  while (value >= 0x80) {
    target[position++] = (value & 0x7f) | 0x80;
    value >>>= 7;
  }
  target[position++] = value;
  return position;
}

function writeNegative(target: Buffer, position: number, value: number): number {
  let low = value >>> 0;
  let high = Math.floor(value / TWO_32) >>> 0;
  for (let i = 0; i < 9; i++) {
    target[position++] = (low & 0x7f) | 0x80;
    low = ((low >>> 7) | (high << 25)) >>> 0;
    high >>>= 7;
  }
  target[position++] = low;
  return position;
}

/** Size of a varint field with a tag of one byte; proto3 omits zero. */
export function numberFieldSize(value: number): number {
  return value === 0 ? 0 : 1 + varintSize(value);
}

export function writeNumberField(target: Buffer, position: number, tag: number, value: number): number {
  if (value === 0) return position;
  target[position] = tag;
  return writeVarint(target, position + 1, value);
}

/** Size of an `optional` varint field. It is encoded whenever it is set, even if it is zero. */
export function optionalFieldSize(value: number | undefined, tagBytes = 1): number {
  return value === undefined ? 0 : tagBytes + varintSize(value);
}

export function writeOptionalField(target: Buffer, position: number, tag: number, value: number | undefined): number {
  if (value === undefined) return position;
  return writeVarint(target, writeVarint(target, position, tag), value);
}

/** Size of a length-delimited field of `length` bytes with a tag of one byte, also if it is empty. */
export function delimitedSize(length: number): number {
  return 1 + varintSize(length) + length;
}

export function stringFieldSize(value: string): number {
  return value === "" ? 0 : delimitedSize(isShortAscii(value) ? value.length : Buffer.byteLength(value));
}

export function writeStringField(target: Buffer, position: number, tag: number, value: string): number {
  if (value === "") return position;
  target[position++] = tag;
  if (isShortAscii(value)) {
    target[position++] = value.length;
    for (let i = 0; i < value.length; i++) target[position++] = value.charCodeAt(i);
    return position;
  }
  position = writeVarint(target, position, Buffer.byteLength(value));
  return position + target.write(value, position);
}

export function bytesFieldSize(value: Uint8Array): number {
  return value.length === 0 ? 0 : delimitedSize(value.length);
}

/** Writes a bytes field even if it is empty, as repeated fields require. */
export function writeDelimited(target: Buffer, position: number, tag: number, value: Uint8Array): number {
  target[position] = tag;
  position = writeVarint(target, position + 1, value.length);
  target.set(value, position);
  return position + value.length;
}

export function writeBytesField(target: Buffer, position: number, tag: number, value: Uint8Array): number {
  return value.length === 0 ? position : writeDelimited(target, position, tag, value);
}

/** Reads one message. The codecs of embedded messages change `end`. */
export class WireReader {
  position = 0;
  end: number;
  private readonly bytes: Buffer;

  constructor(bytes: Uint8Array) {
    this.bytes = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.end = bytes.length;
  }

  /** The next field's tag, 0 at the end. */
  tag(): number {
    return this.position < this.end ? this.uint32() : 0;
  }

  uint32(): number {
    const bytes = this.bytes;
    let position = this.position;
    let value = 0;
    for (let shift = 0; shift < 70; shift += 7) {
      if (position >= this.end) throw new WireError("varint runs past the end of its message");
      const byte = bytes[position++]!;
      if (shift < 32) value |= (byte & 0x7f) << shift;
      if (byte < 0x80) {
        this.position = position;
        return value >>> 0;
      }
    }
    throw new WireError("varint of more than ten bytes");
  }

  int32(): number {
    return this.uint32() | 0;
  }

  /** A 64-bit integer; throws if it is not a safe one. */
  int64(): number {
    const bytes = this.bytes;
    let low = 0;
    let high = 0;
    for (let index = 0; index < 10; index++) {
      if (this.position >= this.end) throw new WireError("varint runs past the end of its message");
      const byte = bytes[this.position++]!;
      const bits = byte & 0x7f;
      if (index < 4) low |= bits << (7 * index);
      else if (index === 4) {
        low |= bits << 28;
        high |= bits >> 4;
      } else high |= bits << (7 * index - 32);
      if (byte < 0x80) {
        const value = (high | 0) * TWO_32 + (low >>> 0);
        if (!Number.isSafeInteger(value)) throw new WireError("64-bit integer is beyond 2^53");
        return value;
      }
    }
    throw new WireError("varint of more than ten bytes");
  }

  bool(): boolean {
    return this.uint32() !== 0;
  }

  string(): string {
    const length = this.length();
    const start = this.position;
    this.position = start + length;
    return decodeString(this.bytes, start, start + length);
  }

  /** A view: it keeps the message's memory alive, and is valid until that is reused. */
  view(): Uint8Array {
    const length = this.length();
    const start = this.position;
    this.position = start + length;
    return length === 0 ? EMPTY : this.bytes.subarray(start, start + length);
  }

  /** Enters an embedded message; returns the end to pass to `leave`. */
  enter(): number {
    const length = this.length();
    const outer = this.end;
    this.end = this.position + length;
    return outer;
  }

  leave(outer: number): void {
    this.position = this.end;
    this.end = outer;
  }

  /** Skips a field by its wire type: 0 is a varint, 1 has 64 bits, 2 is length-delimited, and 5 has 32 bits. */
  skip(tag: number): void {
    switch (tag & 7) {
      case 0:
        this.uint32();
        return;
      case 1:
        this.advance(8);
        return;
      case 2:
        this.advance(this.length());
        return;
      case 5:
        this.advance(4);
        return;
      default:
        throw new WireError(`field ${tag >>> 3} has wire type ${tag & 7}, which these contracts do not use`);
    }
  }

  private length(): number {
    const length = this.uint32();
    if (length > this.end - this.position) throw new WireError("field runs past the end of its message");
    return length;
  }

  private advance(length: number): void {
    if (length > this.end - this.position) throw new WireError("field runs past the end of its message");
    this.position += length;
  }
}
