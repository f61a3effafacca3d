// Big-endian numbers, as Java's ByteBuffer writes them. 64-bit numbers are exact up to 2^53.
import type { StoreKey } from "../ports";

const TWO_32 = 2 ** 32;
/** Integer keys consist mostly of zeros, for each of which `replaceAll` would concatenate strings. */
const SHORT_KEY_MAX = 16;

export function writeInt32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >> 24;
  bytes[at + 1] = value >> 16;
  bytes[at + 2] = value >> 8;
  bytes[at + 3] = value;
}

export function readInt32(bytes: Uint8Array, at: number): number {
  return (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!;
}

export function writeInt64(bytes: Uint8Array, at: number, value: number): void {
  writeInt32(bytes, at, Math.floor(value / TWO_32));
  writeInt32(bytes, at + 4, value | 0);
}

export function readInt64(bytes: Uint8Array, at: number): number {
  return readInt32(bytes, at) * TWO_32 + (readInt32(bytes, at + 4) >>> 0);
}

export function int32Key(value: number): StoreKey {
  return String.fromCharCode(value >>> 24, (value >>> 16) & 255, (value >>> 8) & 255, value & 255);
}

/** Keys of numbers that are not negative sort as the numbers do. */
export function int64Key(value: number): StoreKey {
  const high = Math.floor(value / TWO_32);
  // One call, because a window store builds several of these keys for each record.
  // oxfmt-ignore
  return String.fromCharCode(
    high >>> 24, (high >>> 16) & 255, (high >>> 8) & 255, high & 255,
    value >>> 24, (value >>> 16) & 255, (value >>> 8) & 255, value & 255,
  );
}

export function int64OfKey(key: StoreKey, at: number): number {
  let value = (key.charCodeAt(at) << 24) >> 24;
  for (let i = 1; i < 8; i++) value = value * 256 + key.charCodeAt(at + i);
  return value;
}

/**
 * Ends a key with two zero bytes, and escapes each zero in it as 00 FF. Fields can then follow it, and the order of keys is
 * kept.
 */
export function delimited(key: StoreKey): StoreKey {
  if (!key.includes("\0")) return `${key}\0\0`;
  if (key.length > SHORT_KEY_MAX) return `${key.replaceAll("\0", "\0\xff")}\0\0`;
  const codes: number[] = [];
  for (let i = 0; i < key.length; i++) {
    const code = key.charCodeAt(i);
    codes.push(code);
    if (code === 0) codes.push(0xff);
  }
  codes.push(0, 0);
  return String.fromCharCode.apply(null, codes);
}

export function undelimited(key: StoreKey): StoreKey {
  return key.slice(0, -2).replaceAll("\0\xff", "\0");
}

/** The first key after all keys with this prefix; undefined if there is none. */
export function afterPrefix(prefix: StoreKey): StoreKey | undefined {
  let end = prefix.length;
  while (end > 0 && prefix.charCodeAt(end - 1) === 255) end--;
  return end === 0 ? undefined : prefix.slice(0, end - 1) + String.fromCharCode(prefix.charCodeAt(end - 1) + 1);
}

export function sameBytes(a: Uint8Array | null, b: Uint8Array | null): boolean {
  if (a === null || b === null) return a === b;
  return a.length === b.length && a.every((byte, i) => byte === b[i]);
}

export class ByteWriter {
  private buffer = new Uint8Array(64);
  private length = 0;

  int8(value: number): this {
    const at = this.reserve(1);
    this.buffer[at] = value;
    return this;
  }

  int32(value: number): this {
    const at = this.reserve(4);
    writeInt32(this.buffer, at, value);
    return this;
  }

  int64(value: number): this {
    const at = this.reserve(8);
    writeInt64(this.buffer, at, value);
    return this;
  }

  /** Zigzag-encoded, as in Kafka's records. The value must not be negative. */
  varint(value: number): this {
    let rest = value * 2;
    for (; rest > 0x7f; rest >>>= 7) this.int8(rest | 0x80);
    return this.int8(rest);
  }

  raw(bytes: Uint8Array | null): this {
    if (bytes === null) return this;
    const at = this.reserve(bytes.length);
    this.buffer.set(bytes, at);
    return this;
  }

  /** The length, which is -1 for null, and the bytes. */
  sized(bytes: Uint8Array | null): this {
    return this.int32(bytes?.length ?? -1).raw(bytes);
  }

  finish(): Uint8Array {
    return this.buffer.slice(0, this.length);
  }

  private reserve(count: number): number {
    const at = this.length;
    this.length += count;
    if (this.length > this.buffer.length) {
      const larger = new Uint8Array(this.length * 2);
      larger.set(this.buffer);
      this.buffer = larger;
    }
    return at;
  }
}

/** Throws a RangeError where the bytes end too early. */
export class ByteReader {
  private at = 0;

  constructor(private readonly bytes: Uint8Array) {}

  get remaining(): number {
    return this.bytes.length - this.at;
  }

  int8(): number {
    return this.bytes[this.take(1)]!;
  }

  int32(): number {
    return readInt32(this.bytes, this.take(4));
  }

  int64(): number {
    return readInt64(this.bytes, this.take(8));
  }

  varint(): number {
    let value = 0;
    for (let shift = 0; ; shift += 7) {
      const byte = this.int8();
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) return (value >>> 1) ^ -(value & 1);
    }
  }

  raw(length: number): Uint8Array {
    return this.bytes.slice(this.take(length), this.at);
  }

  sized(): Uint8Array | null {
    const length = this.int32();
    return length === -1 ? null : this.raw(length);
  }

  private take(count: number): number {
    if (count < 0 || count > this.remaining) {
      throw new RangeError(`a field of ${count} bytes does not fit into the remaining ${this.remaining}`);
    }
    this.at += count;
    return this.at - count;
  }
}
