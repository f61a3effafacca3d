/** The length of version 00, which ends with the flags. Later versions may append fields. */
export const TRACEPARENT_BYTES = 55;

const KEY = Buffer.from("traceparent");
/** The lengths of key and value, as the zigzag varints that precede them. */
const KEY_LENGTH_BYTE = 2 * KEY.length;
const VALUE_LENGTH_BYTE = 2 * TRACEPARENT_BYTES;
const DASH = 0x2d;
/** A record with more headers is not searched: it may have half a million. */
const HEADERS_MAX = 64;

/**
 * Finds the `traceparent` header of each record in a batch. It runs for every Produce request, so unlike `RecordCursor` it validates
 * nothing and allocates nothing; malformed records end the search, and the broker rejects them.
 * Source: org.apache.kafka.common.record.DefaultRecord.
 */
export class ContextCursor {
  /** Where the value of the current record's `traceparent` begins in `bytes`; -1 if it has none. */
  contextAt = -1;
  private at = 0;
  /** How far from the end of its record the last context began. */
  private distance = 0;

  /** `bytes[recordEnd, end)` are the decompressed records. */
  constructor(
    readonly bytes: Uint8Array,
    private recordEnd: number,
    private readonly end: number,
  ) {}

  /** Moves to the next record; false if there is none. */
  next(): boolean {
    if (this.recordEnd >= this.end) return false;
    this.at = this.recordEnd;
    const length = this.varint();
    const recordEnd = this.at + length;
    if (length <= 0 || recordEnd > this.end) {
      this.recordEnd = this.end;
      return false;
    }
    this.recordEnd = recordEnd;
    // A producer usually gives all records the same headers, so the context is as far from the end as before.
    const expected = recordEnd - this.distance;
    if (this.distance > 0 && this.distance < length && this.looksLikeContext(expected)) this.contextAt = expected;
    else {
      this.contextAt = this.search(recordEnd);
      if (this.contextAt >= 0) this.distance = recordEnd - this.contextAt;
    }
    return true;
  }

  private looksLikeContext(at: number): boolean {
    const { bytes } = this;
    return (
      bytes[at - 1] === VALUE_LENGTH_BYTE &&
      bytes[at - 2] === KEY[KEY.length - 1] &&
      bytes[at - 2 - KEY.length] === KEY_LENGTH_BYTE &&
      bytes[at + TRACEPARENT_BYTES - 3] === DASH
    );
  }

  private search(recordEnd: number): number {
    const { bytes } = this;
    // Skip the attributes, timestamp delta, offset delta, key and value.
    this.at++;
    this.varint();
    this.varint();
    this.skipField();
    this.skipField();
    const headerCount = this.varint();
    if (headerCount > HEADERS_MAX) return -1;
    for (let i = 0; i < headerCount && this.at < recordEnd; i++) {
      const keyLength = this.skipField();
      const keyStart = this.at - keyLength;
      const valueLength = this.skipField();
      if (keyLength !== KEY.length || valueLength < TRACEPARENT_BYTES || this.at > recordEnd) continue;
      let same = 0;
      while (same < keyLength && bytes[keyStart + same] === KEY[same]) same++;
      if (same === keyLength) return this.at - valueLength;
    }
    return -1;
  }

  /** Returns the field's length; -1 for null. */
  private skipField(): number {
    const length = this.varint();
    if (length > 0) this.at = Math.min(this.end, this.at + length);
    return length;
  }

  /** Reads a zigzag varint. The value is meaningful up to 32 bits; longer ones are only skipped. */
  private varint(): number {
    const { bytes, end } = this;
    let value = 0;
    let at = this.at;
    for (let shift = 0; at < end && shift < 70; shift += 7) {
      const byte = bytes[at++]!;
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) break;
    }
    this.at = at;
    return (value >>> 1) ^ -(value & 1);
  }
}
