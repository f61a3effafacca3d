/** JSON as text, or as its bytes in UTF-8. */
export type Json = string | Uint8Array;

/** UTF-8 takes at most this many bytes for one code unit of a string. */
const BYTES_PER_UNIT_MAX = 3;
const ZERO = 0x30;

/**
 * Collects the parts of a response as bytes, so that records which are JSON already are copied without becoming strings. Each string
 * costs a call into Node, so callers prepare their constant parts as bytes.
 */
export class JsonBody {
  private bytes: Buffer;
  length = 0;

  constructor(expectedBytes: number) {
    this.bytes = Buffer.allocUnsafe(expectedBytes);
  }

  add(part: Json): void {
    if (typeof part === "string")
      this.length += this.withRoom(BYTES_PER_UNIT_MAX * part.length).write(part, this.length);
    else {
      this.withRoom(part.length).set(part, this.length);
      this.length += part.length;
    }
  }

  addInteger(value: number): void {
    if (value < 0 || !Number.isSafeInteger(value)) return this.add(String(value));
    let digits = 1;
    for (let limit = 10; limit <= value; limit *= 10) digits++;
    const bytes = this.withRoom(digits);
    for (let at = this.length + digits - 1, rest = value; at >= this.length; at--) {
      const tens = Math.floor(rest / 10);
      bytes[at] = ZERO + (rest - 10 * tens);
      rest = tens;
    }
    this.length += digits;
  }

  written(): Buffer {
    return this.bytes.subarray(0, this.length);
  }

  private withRoom(more: number): Buffer {
    if (this.length + more > this.bytes.length) {
      const larger = Buffer.allocUnsafe(2 * this.length + more);
      this.bytes.copy(larger, 0, 0, this.length);
      this.bytes = larger;
    }
    return this.bytes;
  }
}
