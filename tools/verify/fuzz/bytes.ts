/** A growing buffer with the primitive types that the wire formats share. */
export class Bytes {
  private buffer = Buffer.allocUnsafe(64 * 1024);
  length = 0;

  private room(bytes: number): number {
    const at = this.length;
    if (at + bytes > this.buffer.length) {
      const larger = Buffer.allocUnsafe(2 * (at + bytes));
      this.buffer.copy(larger, 0, 0, at);
      this.buffer = larger;
    }
    this.length = at + bytes;
    return at;
  }

  reset(): void {
    this.length = 0;
  }

  byte(value: number): void {
    const at = this.room(1);
    this.buffer[at] = value;
  }

  int16(value: number): void {
    const at = this.room(2);
    this.buffer[at] = value >> 8;
    this.buffer[at + 1] = value;
  }

  int32(value: number): void {
    const at = this.room(4);
    this.buffer.writeInt32BE(value | 0, at);
  }

  uvarint(value: number): void {
    let rest = value >>> 0;
    while (rest >= 0x80) {
      this.byte((rest & 0x7f) | 0x80);
      rest >>>= 7;
    }
    this.byte(rest);
  }

  /** Zigzag encoding, as in records. */
  varint(value: number): void {
    this.uvarint((value << 1) ^ (value >> 31));
  }

  fill(count: number, value: number): void {
    const at = this.room(count);
    this.buffer.fill(value, at, at + count);
  }

  /** Inserts the size of everything after `start` at `start`, as an unsigned varint; `change` may return a wrong size. */
  sized(start: number, change: (size: number) => number): void {
    const inside = Buffer.from(this.buffer.subarray(start, this.length));
    this.length = start;
    this.uvarint(change(inside.length));
    const at = this.room(inside.length);
    inside.copy(this.buffer, at);
  }

  /** A copy that stays valid after `reset`. */
  copy(): Buffer {
    return Buffer.from(this.buffer.subarray(0, this.length));
  }
}
