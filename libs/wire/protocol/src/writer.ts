import { FileRange, type Piece, type Uuid, ZERO_UUID } from "@moldau/base";
import type { ErrorCounts } from "./error-counts";
import { ProtocolError } from "./protocol-error";
import type { TaggedField } from "./reader";
import { encodeUuid } from "./recent-uuids";

/** The content of a byte field: one piece, or several consecutive ones. */
export type ByteSource = Piece | readonly Piece[];

/** Byte fields of at least this size become chunks of their own; copying smaller ones is cheaper. */
const SPLICE_BYTES = 2048;
const INITIAL_BYTES = 512;

/**
 * Writes Kafka's primitive types into a growing buffer. Large byte fields are referenced, not copied: they must not change until
 * the chunks have been sent.
 */
export class Writer {
  /** If set, it gets the error codes of a response that is written. */
  errors: ErrorCounts | undefined = undefined;
  private buffer: Buffer;
  private position = 0;
  /** Start of the part of `buffer` that belongs to no chunk yet. */
  private chunkStart = 0;
  private readonly done: Piece[] = [];
  private doneBytes = 0;
  /** Number of open tagged fields. Inside one, bytes are copied, because its size is inserted before it afterwards. */
  private tagDepth = 0;

  constructor(initialBytes = INITIAL_BYTES) {
    this.buffer = Buffer.allocUnsafe(Math.max(16, initialBytes));
  }

  /** Bytes written so far. */
  get length(): number {
    return this.doneBytes + this.position - this.chunkStart;
  }

  /** All written data, in order, without copying referenced fields. The writer must not be used afterwards. */
  pieces(): Piece[] {
    this.seal();
    return this.done;
  }

  /** Works like `pieces`, but requires that no part lies in a file. */
  chunks(): Uint8Array[] {
    this.seal();
    return chunksOf(this.done);
  }

  /** All written data as one array; copies if there are references. No part may lie in a file. */
  toBytes(): Uint8Array {
    if (this.done.length === 0) return this.buffer.subarray(this.chunkStart, this.position);
    const chunks = this.chunks();
    return chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks);
  }

  /** Adds the bytes that were written since the last chunk to `done`. */
  private seal(): void {
    if (this.position === this.chunkStart) return;
    this.done.push(this.buffer.subarray(this.chunkStart, this.position));
    this.doneBytes += this.position - this.chunkStart;
    this.chunkStart = this.position;
  }

  /** Reserves `length` bytes and returns their position. */
  private room(length: number): number {
    const at = this.position;
    if (at + length > this.buffer.length) return this.grow(length);
    this.position = at + length;
    return at;
  }

  private grow(length: number): number {
    const used = this.position - this.chunkStart;
    const larger = Buffer.allocUnsafe(Math.max(2 * used, used + length, INITIAL_BYTES));
    this.buffer.copy(larger, 0, this.chunkStart, this.position);
    this.buffer = larger;
    this.chunkStart = 0;
    this.position = used + length;
    return used;
  }

  int8(value: number): void {
    const at = this.room(1);
    this.buffer[at] = value;
  }

  errorCode(code: number): void {
    this.errors?.add(code);
    this.int16(code);
  }

  bool(value: boolean): void {
    const at = this.room(1);
    this.buffer[at] = value ? 1 : 0;
  }

  int16(value: number): void {
    const at = this.room(2);
    const b = this.buffer;
    b[at] = value >> 8;
    b[at + 1] = value;
  }

  uint16(value: number): void {
    this.int16(value);
  }

  int32(value: number): void {
    const at = this.room(4);
    const b = this.buffer;
    b[at] = value >> 24;
    b[at + 1] = value >> 16;
    b[at + 2] = value >> 8;
    b[at + 3] = value;
  }

  uint32(value: number): void {
    this.int32(value | 0);
  }

  int64(value: number): void {
    if (!Number.isSafeInteger(value)) throw new ProtocolError(`not a 64-bit integer within 2^53 - 1: ${value}`);
    this.int32(Math.floor(value / 0x1_0000_0000));
    this.int32(value | 0);
  }

  /** Writes a field in which the largest 64-bit integer means "none". Number.MAX_SAFE_INTEGER stands for it. */
  int64OrMax(value: number): void {
    if (value !== Number.MAX_SAFE_INTEGER) return this.int64(value);
    this.int32(0x7fff_ffff);
    this.int32(-1);
  }

  exactInt64(value: number | bigint): void {
    if (typeof value === "bigint") this.hash64(value);
    else this.int64(value);
  }

  hash64(value: bigint): void {
    const at = this.room(8);
    this.buffer.writeBigInt64BE(BigInt.asIntN(64, value), at);
  }

  float64(value: number): void {
    const at = this.room(8);
    this.buffer.writeDoubleBE(value, at);
  }

  uuid(value: Uuid): void {
    const at = this.room(16);
    if (value === ZERO_UUID) {
      this.buffer.fill(0, at, at + 16);
      return;
    }
    if (!encodeUuid(value, this.buffer, at)) {
      throw new ProtocolError(`not a uuid: ${JSON.stringify(value)}`);
    }
  }

  uvarint(value: number): void {
    let rest = value >>> 0;
    let at = this.room(5);
    const b = this.buffer;
    while (rest > 0x7f) {
      b[at++] = (rest & 0x7f) | 0x80;
      rest >>>= 7;
    }
    b[at++] = rest;
    this.position = at;
  }

  /** Zigzag varint of 32 bits. */
  varint(value: number): void {
    this.uvarint((value << 1) ^ (value >> 31));
  }

  /** Zigzag varint of 64 bits. */
  varlong(value: number): void {
    if (!Number.isSafeInteger(value)) throw new ProtocolError(`not a 64-bit integer within 2^53 - 1: ${value}`);
    if (value >= -0x4000_0000 && value < 0x4000_0000) return this.varint(value);
    let rest = BigInt.asUintN(64, (BigInt(value) << 1n) ^ (BigInt(value) >> 63n));
    while (rest > 0x7fn) {
      this.int8(Number(rest & 0x7fn) | 0x80);
      rest >>= 7n;
    }
    this.int8(Number(rest));
  }

  arrayLength(length: number): void {
    this.int32(length);
  }

  /** Length of compact arrays, strings and bytes: one more than the length, 0 for null. */
  compactLength(length: number): void {
    this.uvarint(length + 1);
  }

  string(value: string): void {
    const length = Buffer.byteLength(value);
    if (length > 0x7fff) throw new ProtocolError(`string of ${length} bytes; the limit is 32767`);
    this.int16(length);
    this.text(value, length);
  }

  nullableString(value: string | null): void {
    if (value === null) this.int16(-1);
    else this.string(value);
  }

  compactString(value: string): void {
    const length = Buffer.byteLength(value);
    if (length > 0x7fff) throw new ProtocolError(`string of ${length} bytes; the limit is 32767`);
    this.uvarint(length + 1);
    this.text(value, length);
  }

  compactNullableString(value: string | null): void {
    if (value === null) this.uvarint(0);
    else this.compactString(value);
  }

  private text(value: string, length: number): void {
    const at = this.room(length);
    if (length === value.length && length <= 32) {
      const b = this.buffer;
      for (let i = 0; i < length; i++) b[at + i] = value.charCodeAt(i);
    } else {
      this.buffer.write(value, at, length, "utf8");
    }
  }

  bytes(value: ByteSource): void {
    this.int32(byteLengthOf(value));
    this.source(value);
  }

  nullableBytes(value: ByteSource | null): void {
    if (value === null) this.int32(-1);
    else this.bytes(value);
  }

  compactBytes(value: ByteSource): void {
    this.uvarint(byteLengthOf(value) + 1);
    this.source(value);
  }

  compactNullableBytes(value: ByteSource | null): void {
    if (value === null) this.uvarint(0);
    else this.compactBytes(value);
  }

  private source(value: ByteSource): void {
    if (Array.isArray(value)) for (const piece of value as readonly Piece[]) this.raw(piece);
    else this.raw(value as Piece);
  }

  /** Bytes without a length. Parts of a file are referenced whatever their length, and are not allowed in tagged fields. */
  raw(piece: Piece): void {
    const isInFile = piece instanceof FileRange;
    if (isInFile || (piece.length >= SPLICE_BYTES && this.tagDepth === 0)) {
      if (isInFile && this.tagDepth > 0) throw new ProtocolError("bytes in a file inside a tagged field");
      this.seal();
      this.done.push(piece);
      this.doneBytes += piece.length;
      return;
    }
    const at = this.room(piece.length);
    this.buffer.set(piece, at);
  }

  /**
   * Starts a tagged field and returns a mark for endTag. One byte is reserved for its size; a field of 128 bytes or more is moved
   * when it ends.
   */
  beginTag(tag: number): number {
    this.uvarint(tag);
    this.tagDepth++;
    return this.room(1) - this.chunkStart;
  }

  endTag(mark: number): void {
    this.tagDepth--;
    const at = this.chunkStart + mark;
    const size = this.position - at - 1;
    if (size < 0x80) {
      this.buffer[at] = size;
      return;
    }
    // The size needs this many bytes more than the one that was reserved.
    let extra = 4;
    if (size < 0x4000) extra = 1;
    else if (size < 0x20_0000) extra = 2;
    else if (size < 0x1000_0000) extra = 3;
    this.room(extra);
    const start = this.chunkStart + mark;
    this.buffer.copyWithin(start + 1 + extra, start + 1, start + 1 + size);
    let rest = size;
    for (let i = start; i < start + extra; i++) {
      this.buffer[i] = (rest & 0x7f) | 0x80;
      rest >>>= 7;
    }
    this.buffer[start + extra] = rest;
  }

  /** The tagged section of a structure without known tags. */
  unknownTags(fields: readonly TaggedField[] | undefined): void {
    if (fields === undefined) {
      this.uvarint(0);
      return;
    }
    this.uvarint(fields.length);
    this.unknownTagsBelow(fields, 0, Infinity);
  }

  /** Writes the unknown fields from index `from` on whose tag is below `limit`; returns the next index. */
  unknownTagsBelow(fields: readonly TaggedField[], from: number, limit: number): number {
    let index = from;
    for (; index < fields.length && fields[index]!.tag < limit; index++) {
      const field = fields[index]!;
      this.uvarint(field.tag);
      this.uvarint(field.data.length);
      this.raw(field.data);
    }
    return index;
  }
}

function byteLengthOf(value: ByteSource): number {
  if (!Array.isArray(value)) return (value as Piece).length;
  let length = 0;
  for (const piece of value as readonly Piece[]) length += piece.length;
  return length;
}

/** The pieces, all of which must be in memory. Throws ProtocolError for one in a file. */
export function chunksOf(pieces: readonly Piece[]): Uint8Array[] {
  for (const piece of pieces) {
    if (piece instanceof FileRange) throw new ProtocolError("bytes in a file, where bytes in memory are required");
  }
  return pieces as Uint8Array[];
}
