/** Up to this length, a loop is faster than a native call. */
const LOOPED_LENGTH_MAX = 16;
/** UTF-8 needs at most three bytes for each UTF-16 unit. */
const BYTES_PER_UNIT_MAX = 3;
/** Output is written in chunks of about this size: few system calls, little memory. */
export const CHUNK_BYTES = 256 << 10;

/** Collects output in one buffer, so that a record's fields need no objects of their own. */
export class OutputBytes {
  length = 0;
  #buffer = Buffer.alloc(0);

  bytes(bytes: Uint8Array): void {
    const { length } = bytes;
    const buffer = this.#withRoom(length);
    const at = this.length;
    if (length > LOOPED_LENGTH_MAX) buffer.set(bytes, at);
    else for (let i = 0; i < length; i++) buffer[at + i] = bytes[i]!;
    this.length = at + length;
  }

  text(text: string): void {
    this.length += this.#withRoom(BYTES_PER_UNIT_MAX * text.length).write(text, this.length);
  }

  /** Writes a safe integer in decimal digits. */
  integer(value: number): void {
    if (value < 0) return this.text(String(value));
    let digits = 1;
    for (let limit = 10; limit <= value; limit *= 10) digits++;
    const buffer = this.#withRoom(digits);
    for (let at = this.length + digits - 1; at >= this.length; at--) {
      const rest = Math.floor(value / 10);
      buffer[at] = 0x30 + (value - rest * 10);
      value = rest;
    }
    this.length += digits;
  }

  /** Returns the collected bytes, which then belong to the caller. */
  take(): Uint8Array {
    const taken = this.#buffer.subarray(0, this.length);
    this.#buffer = this.#buffer.subarray(this.length);
    this.length = 0;
    return taken;
  }

  #withRoom(bytes: number): Buffer {
    const needed = this.length + bytes;
    if (needed > this.#buffer.length) {
      const larger = Buffer.allocUnsafe(needed + CHUNK_BYTES);
      this.#buffer.copy(larger, 0, 0, this.length);
      this.#buffer = larger;
    }
    return this.#buffer;
  }
}
