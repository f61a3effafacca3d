import { type Uuid, ZERO_UUID, nearestSafeInteger } from "@moldau/base";
import type { ErrorCounts } from "./error-counts";
import { BudgetError, ProtocolError } from "./protocol-error";
import { decodeUuid } from "./recent-uuids";
import { ARRAY_BYTES, LONG_STRING_BYTES, type ReadBudget, TAG_BYTES, UNLIMITED } from "./read-budget";

/** A tagged field that this build's schema does not know. It is kept and written back unchanged. */
export interface TaggedField {
  tag: number;
  data: Uint8Array;
}

/**
 * ASCII strings up to this length are decoded here, since a call of the runtime's decoder costs more. From 13 characters on, V8
 * would keep every step of the concatenation as an object.
 */
const SHORT_STRING_BYTES = 12;
/** Kafka's generated code has the same limit, for compact strings too. */
const STRING_BYTES_MAX = 0x7fff;

/**
 * Reads Kafka's primitive types from a frame. Every read is bounds-checked, and every length is compared with the rest of the
 * frame before anything is allocated. Malformed input throws ProtocolError. Byte fields are views of the frame.
 *
 * Arrays and unknown tagged fields are charged to the budget before they are created; a message that exceeds it throws a
 * BudgetError. Without a budget only the frame's size is a limit: for records on disk, and for messages that another role has
 * already read.
 */
export class Reader {
  /** Position of the next byte, relative to the start of the given bytes. */
  offset: number;
  /** The name of the message in error messages; generated code sets it. */
  what = "message";
  /** Elements of arrays and unknown tagged fields that were read so far. */
  elements = 0;
  /** Estimated memory of those, in addition to the bytes of the frame. */
  memoryBytes = 0;
  /** If set, it gets the error codes of a response that is read. */
  errors: ErrorCounts | undefined = undefined;
  private longStrings = 0;
  private readonly buffer: Buffer;
  private readonly end: number;

  constructor(
    bytes: Uint8Array,
    offset = 0,
    private readonly budget: ReadBudget = UNLIMITED,
  ) {
    this.buffer = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.end = bytes.byteLength;
    this.offset = offset;
  }

  /** Bytes that are not read yet. */
  get remaining(): number {
    return this.end - this.offset;
  }

  /** Creates an error with the current position. The caller throws it, so that its control flow is visible. */
  error(problem: string): ProtocolError {
    return new ProtocolError(`${this.what}: ${problem} (at byte ${this.offset} of ${this.end})`);
  }

  /** Charges the budget. Throws a BudgetError if it is exceeded. */
  private spend(elements: number, memoryBytes: number): void {
    this.elements += elements;
    this.memoryBytes += memoryBytes;
    if (this.elements > this.budget.elements || this.memoryBytes > this.budget.memoryBytes) throw this.overBudget();
  }

  private overBudget(): BudgetError {
    const { elements, memoryBytes } = this.budget;
    return this.elements > elements
      ? new BudgetError(
          "elements",
          `${this.what}: ${this.elements} elements, at most ${elements} may be in one message`,
        )
      : new BudgetError(
          "memoryBytes",
          `${this.what}: would take ${this.memoryBytes} bytes of memory, at most ${memoryBytes} may be taken by one message`,
        );
  }

  /** Advances by `length` bytes, and returns the position of the first. Throws if fewer are left. */
  private take(length: number): number {
    const at = this.offset;
    if (length > this.end - at) throw this.error(`${length} bytes wanted, ${this.end - at} left`);
    this.offset = at + length;
    return at;
  }

  int8(): number {
    return (this.buffer[this.take(1)]! << 24) >> 24;
  }

  bool(): boolean {
    return this.buffer[this.take(1)] !== 0;
  }

  int16(): number {
    const at = this.take(2);
    return ((this.buffer[at]! << 24) >> 16) | this.buffer[at + 1]!;
  }

  errorCode(): number {
    const code = this.int16();
    this.errors?.add(code);
    return code;
  }

  uint16(): number {
    const at = this.take(2);
    return (this.buffer[at]! << 8) | this.buffer[at + 1]!;
  }

  int32(): number {
    const at = this.take(4);
    const b = this.buffer;
    return (b[at]! << 24) | (b[at + 1]! << 16) | (b[at + 2]! << 8) | b[at + 3]!;
  }

  uint32(): number {
    return this.int32() >>> 0;
  }

  /** Throws outside the safe integers: no valid offset, time or producer id is there. */
  int64(): number {
    const high = this.int32();
    const low = this.uint32();
    const value = high * 0x1_0000_0000 + low;
    if (high >= 0x20_0000 || high < -0x20_0000 || value === -0x20_0000_0000_0000) {
      throw this.error("64-bit integer beyond 2^53 - 1");
    }
    return value;
  }

  /**
   * Returns the nearest safe integer. No real offset, time or producer id lies beyond, so every comparison with one has the same
   * result as in Java.
   */
  clampedInt64(): number {
    return nearestSafeInteger(this.int32() * 0x1_0000_0000 + this.uint32());
  }

  /** Reads a value that a client stores and reads back. It is a `bigint` only beyond the safe integers. */
  exactInt64(): number | bigint {
    const value = this.int32() * 0x1_0000_0000 + this.uint32();
    return Number.isSafeInteger(value) ? value : this.buffer.readBigInt64BE(this.offset - 8);
  }

  hash64(): bigint {
    return this.buffer.readBigInt64BE(this.take(8));
  }

  float64(): number {
    return this.buffer.readDoubleBE(this.take(8));
  }

  uuid(): Uuid {
    const at = this.take(16);
    const b = this.buffer;
    if (b[at] === 0 && b[at + 15] === 0 && isZero(b, at, at + 16)) return ZERO_UUID;
    return decodeUuid(b, at);
  }

  /** Unsigned LEB128 of at most 32 bits; a fifth byte may contain only four bits. */
  uvarint(): number {
    let value = 0;
    for (let shift = 0; shift < 28; shift += 7) {
      const byte = this.buffer[this.take(1)]!;
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
    const last = this.buffer[this.take(1)]!;
    if (last > 0x0f) throw this.error("varint longer than 32 bits");
    return (value | (last << 28)) >>> 0;
  }

  /** Zigzag varint of 32 bits, as records use it. */
  varint(): number {
    const raw = this.uvarint();
    return (raw >>> 1) ^ -(raw & 1);
  }

  /** Zigzag varint of 64 bits; throws outside the safe integers. */
  varlong(): number {
    let value = 0n;
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const byte = this.buffer[this.take(1)]!;
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) {
        const signed = Number(BigInt.asIntN(64, (value >> 1n) ^ -(value & 1n)));
        if (value >> 64n !== 0n || !Number.isSafeInteger(signed)) throw this.error("64-bit varint out of range");
        return signed;
      }
    }
    throw this.error("varint longer than 64 bits");
  }

  /**
   * Length of an array, or -1 for null. `elementBytes`: the smallest size of an element in the frame, which limits the length.
   * `memoryBytes`: the memory of an element, without its own strings and arrays.
   */
  arrayLength(elementBytes: number, memoryBytes = 0): number {
    return this.checkArray(this.int32(), elementBytes, memoryBytes);
  }

  compactArrayLength(elementBytes: number, memoryBytes = 0): number {
    return this.checkArray(this.uvarint() - 1, elementBytes, memoryBytes);
  }

  private checkArray(length: number, elementBytes: number, memoryBytes: number): number {
    if (length < -1) throw this.error(`negative array length ${length}`);
    if (length * elementBytes > this.end - this.offset) {
      throw this.error(`array of ${length} does not fit in the ${this.end - this.offset} bytes left`);
    }
    if (length > 0) this.spend(length, ARRAY_BYTES + length * memoryBytes);
    return length;
  }

  nullableString(): string | null {
    const length = this.int16();
    return length < 0 ? this.nullIf(length, "string") : this.text(length);
  }

  string(): string {
    const length = this.int16();
    if (length < 0) throw this.nullError("string");
    return this.text(length);
  }

  compactNullableString(): string | null {
    const length = this.uvarint() - 1;
    return length < 0 ? null : this.text(length);
  }

  compactString(): string {
    const length = this.uvarint() - 1;
    if (length < 0) throw this.nullError("string");
    return this.text(length);
  }

  private text(length: number): string {
    const at = this.take(length);
    const end = at + length;
    const b = this.buffer;
    if (length > SHORT_STRING_BYTES) {
      if (length > LONG_STRING_BYTES) this.checkLongString(length);
      return b.toString("utf8", at, end);
    }
    let text = "";
    let i = at;
    for (; i + 4 <= end; i += 4) {
      const first = b[i]!;
      const second = b[i + 1]!;
      const third = b[i + 2]!;
      const fourth = b[i + 3]!;
      if ((first | second | third | fourth) >= 0x80) return b.toString("utf8", at, end);
      text += String.fromCharCode(first, second, third, fourth);
    }
    for (; i < end; i++) {
      const byte = b[i]!;
      if (byte >= 0x80) return b.toString("utf8", at, end);
      text += String.fromCharCode(byte);
    }
    return text;
  }

  private checkLongString(length: number): void {
    if (length > STRING_BYTES_MAX) throw this.error(`string of ${length} bytes, at most ${STRING_BYTES_MAX} may be`);
    if (++this.longStrings <= this.budget.longStrings) return;
    throw new BudgetError(
      "longStrings",
      `${this.what}: more than ${this.budget.longStrings} strings above ${LONG_STRING_BYTES} bytes in one message`,
    );
  }

  nullableBytes(): Uint8Array | null {
    const length = this.int32();
    return length < 0 ? this.nullIf(length, "bytes") : this.view(length);
  }

  bytes(): Uint8Array {
    const length = this.int32();
    if (length < 0) throw this.nullError("bytes");
    return this.view(length);
  }

  compactNullableBytes(): Uint8Array | null {
    const length = this.uvarint() - 1;
    return length < 0 ? null : this.view(length);
  }

  compactBytes(): Uint8Array {
    const length = this.uvarint() - 1;
    if (length < 0) throw this.nullError("bytes");
    return this.view(length);
  }

  /** The next `length` bytes, as a view. */
  view(length: number): Uint8Array {
    const at = this.take(length);
    return this.buffer.subarray(at, at + length);
  }

  /** All remaining bytes, as a view. */
  rest(): Uint8Array {
    return this.view(this.remaining);
  }

  /** One unknown tagged field, after its tag was read. */
  unknownTag(tag: number): TaggedField {
    this.spend(1, TAG_BYTES);
    return { tag, data: this.view(this.uvarint()) };
  }

  /** The tagged section of a structure without known tags. Null if it is empty, as is usual. */
  unknownTags(): TaggedField[] | null {
    const count = this.uvarint();
    if (count === 0) return null;
    this.checkTags(count);
    const fields: TaggedField[] = [];
    let previous = -1;
    for (let i = 0; i < count; i++) {
      const tag = this.tag(previous);
      previous = tag;
      fields.push(this.unknownTag(tag));
    }
    return fields;
  }

  /** Rejects a number of tagged fields that exceeds the frame or the budget; `count` is above 0. */
  checkTags(count: number): void {
    // A tag and a size take at least a byte each.
    if (count * 2 > this.end - this.offset) {
      throw this.error(`${count} tagged fields do not fit in the ${this.end - this.offset} bytes left`);
    }
    if (count > this.budget.tags) {
      throw new BudgetError(
        "tags",
        `${this.what}: ${count} tagged fields in one structure, at most ${this.budget.tags} may be`,
      );
    }
  }

  /** Reads a tag; tags must be in ascending order. */
  tag(previous: number): number {
    const tag = this.uvarint();
    if (tag <= previous) throw this.error(`tag ${tag} after tag ${previous}`);
    return tag;
  }

  /** Checks after a known tagged field that its declared size is correct. */
  endTag(end: number, field: string): void {
    if (this.offset !== end) throw this.error(`tagged field ${field} has a wrong size`);
  }

  /** Reads the size of a known tagged field. Returns its end. */
  beginTag(): number {
    const size = this.uvarint();
    if (size > this.end - this.offset) throw this.error(`tagged field of ${size} bytes, ${this.remaining} left`);
    return this.offset + size;
  }

  /** The error for a null that the version does not allow. */
  nullError(field: string): ProtocolError {
    return this.error(`${field} must not be null`);
  }

  /** Returns null for the length -1. Throws for any other negative length. */
  private nullIf(length: number, what: string): null {
    if (length !== -1) throw this.error(`negative ${what} length ${length}`);
    return null;
  }
}

function isZero(bytes: Uint8Array, start: number, end: number): boolean {
  for (let i = start; i < end; i++) if (bytes[i] !== 0) return false;
  return true;
}
