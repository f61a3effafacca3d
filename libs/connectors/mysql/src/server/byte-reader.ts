/** Reads the little-endian fields of the client protocol and of the binlog. It throws at the end of the buffer. */
export class ByteReader {
  constructor(
    readonly buffer: Buffer,
    public offset = 0,
  ) {}

  get remaining(): number {
    return this.buffer.length - this.offset;
  }

  /** Moves past `length` bytes, and returns the offset of the first one. */
  skip(length: number): number {
    const start = this.offset;
    this.offset += length;
    if (this.offset > this.buffer.length) throw new RangeError("The server sent a truncated packet or binlog event.");
    return start;
  }

  byte(): number {
    return this.buffer[this.skip(1)]!;
  }

  /** Reads an unsigned integer of up to 6 bytes. */
  uint(length: number): number {
    return this.buffer.readUIntLE(this.skip(length), length);
  }

  /** Up to 6 bytes, with the most significant one first. */
  uintBigEndian(length: number): number {
    return length === 0 ? 0 : this.buffer.readUIntBE(this.skip(length), length);
  }

  uint64(): bigint {
    return this.buffer.readBigUInt64LE(this.skip(8));
  }

  /** The protocol's length-encoded integer. */
  packed(): number {
    const first = this.byte();
    if (first < 0xfc) return first;
    return first === 0xfe ? Number(this.uint64()) : this.uint(first - 0xfa);
  }

  /** A view, not a copy. */
  bytes(length = this.remaining): Buffer {
    return this.buffer.subarray(this.skip(length), this.offset);
  }

  text(length = this.remaining): string {
    return this.buffer.toString("utf8", this.skip(length), this.offset);
  }
}
