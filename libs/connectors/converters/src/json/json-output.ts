/**
 * The buffer into which JSON is written as bytes. Joining strings and encoding them afterwards would copy each piece twice.
 * Numbers are printed digit by digit, because V8 caches the text of each converted number, which burdens garbage collection.
 */
import { endianness } from "node:os";
import type { Value } from "@moldau/connect";
import { quoted } from "../java-text";

/** @throws DataError */
export type Write = (out: JsonOutput, value: Value) => void;

/** Text that many records share. Both arrays view the same memory, which is padded to whole 32-bit words. */
export interface Piece {
  readonly bytes: Uint8Array;
  readonly words: Int32Array;
}

const IS_LITTLE_ENDIAN = endianness() === "LE";
const SLAB_BYTES = 256 * 1024;
/** Above these lengths, a native call is faster than a loop. */
const LOOPED_CHARACTERS_MAX = 96;
const LOOPED_BYTES_MAX = 40;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const MINUS = 0x2d;
const ZERO = 0x30;

/** Writes records into large shared buffers (slabs). Node's own pool has 8 KB, which is three records with their JSON schema. */
export class JsonOutput {
  private buffer = Buffer.alloc(0);
  /** Reading `buffer.buffer` is a call into V8's runtime. */
  private memory = this.buffer.buffer;
  private view = new DataView(this.memory);
  /** The current record lies between `start` and `end` in the buffer. */
  private start = 0;
  private end = 0;

  constructor(private readonly slabBytes = SLAB_BYTES) {}

  /** The prefix, followed by the value. Later records do not overwrite the result. */
  record(prefix: Uint8Array, write: Write, value: Value): Uint8Array {
    // This discards the part of a record that has failed.
    this.end = this.start;
    if (prefix.length > 0) this.bytes(prefix);
    write(this, value);
    const record = new Uint8Array(this.memory, this.start, this.end - this.start);
    this.start = this.end;
    // The memory of a large record must not outlive it.
    if (this.buffer.length > this.slabBytes) this.moveTo(0);
    return record;
  }

  /** Returns a copy of what `write` appends, and removes those bytes from the record. */
  copyOf(write: () => void): Piece {
    const length = this.end - this.start;
    write();
    const written = this.buffer.subarray(this.start + length, this.end);
    const words = new Int32Array(Math.ceil(written.length / 4));
    const bytes = new Uint8Array(words.buffer, 0, written.length);
    bytes.set(written);
    this.end = this.start + length;
    return { bytes, words };
  }

  piece({ bytes, words }: Piece): void {
    if (bytes.length > LOOPED_BYTES_MAX) return this.bytes(bytes);
    this.reserve(4 * words.length);
    const { view, end } = this;
    for (let index = 0; index < words.length; index++) view.setInt32(end + 4 * index, words[index]!, IS_LITTLE_ENDIAN);
    this.end = end + bytes.length;
  }

  private bytes(bytes: Uint8Array): void {
    this.reserve(bytes.length).set(bytes, this.end);
    this.end += bytes.length;
  }

  /** Appends text that is already JSON. */
  text(text: string): void {
    const { length } = text;
    if (length > LOOPED_CHARACTERS_MAX) return this.encode(text);
    const buffer = this.reserve(length);
    const { end } = this;
    for (let index = 0; index < length; index++) {
      const code = text.charCodeAt(index);
      if (code > 0x7f) return this.encode(text);
      buffer[end + index] = code;
    }
    this.end = end + length;
  }

  string(text: string): void {
    const { length } = text;
    if (length > LOOPED_CHARACTERS_MAX) return this.encode(quoted(text));
    const buffer = this.reserve(2 * length + 2);
    let { end } = this;
    buffer[end++] = QUOTE;
    for (let index = 0; index < length; index++) {
      const code = text.charCodeAt(index);
      if (code < 0x20 || code > 0x7f) return this.encode(quoted(text));
      if (code === QUOTE || code === BACKSLASH) buffer[end++] = BACKSLASH;
      buffer[end++] = code;
    }
    buffer[end++] = QUOTE;
    this.end = end;
  }

  /** Writes a safe integer. A large one is split before its last eight digits, so that both parts allow fast 32-bit division. */
  integer(value: number): void {
    const buffer = this.reserve(17);
    if (value < 0) buffer[this.end++] = MINUS;
    const size = Math.abs(value);
    if (size < 1e8) return this.digits(size | 0, 1);
    const high = Math.floor(size / 1e8);
    this.digits(high | 0, 1);
    this.digits((size - high * 1e8) | 0, 8);
  }

  private digits(value: number, countMin: number): void {
    let count = 1;
    for (let limit = 10; limit <= value; limit *= 10) count++;
    const { buffer, end: first } = this;
    this.end += Math.max(count, countMin);
    for (let at = this.end - 1, rest = value; at >= first; at--) {
      const next = (rest / 10) | 0;
      buffer[at] = ZERO + rest - 10 * next;
      rest = next;
    }
  }

  private encode(text: string): void {
    const sizeMax = 3 * text.length;
    const buffer = this.reserve(sizeMax > this.slabBytes / 4 ? Buffer.byteLength(text) : sizeMax);
    this.end += buffer.write(text, this.end);
  }

  private reserve(bytes: number): Buffer {
    if (this.end + bytes > this.buffer.length)
      this.moveTo(Math.max(this.slabBytes, Math.ceil(1.25 * (this.end - this.start + bytes))));
    return this.buffer;
  }

  /** Continues in a new buffer, to which the unfinished record is copied. Earlier records keep the old one. */
  private moveTo(size: number): void {
    const buffer = Buffer.allocUnsafeSlow(size);
    buffer.set(this.buffer.subarray(this.start, this.end));
    this.end -= this.start;
    this.start = 0;
    this.buffer = buffer;
    this.memory = buffer.buffer;
    this.view = new DataView(this.memory);
  }
}

export const NO_PREFIX: Uint8Array = new Uint8Array(0);

/** Formats a single value, such as the default of a schema. */
export function jsonText(write: Write, value: Value): string {
  return Buffer.from(new JsonOutput(256).record(NO_PREFIX, write, value)).toString();
}
