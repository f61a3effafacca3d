/** All that a topic's rules need to know about well-formed records, whatever those rules are. */
export interface RecordsSummary {
  /** The size of the records, without compression. */
  readonly sizeBytes: number;
  readonly leastTimestampDelta: number;
  readonly mostTimestampDelta: number;
  readonly hasAllKeys: boolean;
}

/**
 * More bytes than any skimmed batch has. `varintAt` sets `width` to it for a varint that it does not read, so that the check of
 * the record's end fails.
 */
const TOO_WIDE = 0x2000_0000;

/** The width of the varint that `varintAt` has read last. Unit: bytes. */
let width = 0;

/**
 * Quickly checks the decompressed records from `start` on for the usual case: `count` well-formed records with consecutive offset deltas from 0,
 * and no varint above four bytes. Returns undefined for any other batch. That is no error: `RecordCursor` must then examine it.
 * A batch of small records spends most of its time here, so the loop stores nothing, and checks bounds once per record.
 */
export function skimRecords(bytes: Uint8Array, start: number, count: number): RecordsSummary | undefined {
  const end = bytes.length;
  if (end >= TOO_WIDE) return undefined;
  let least = TOO_WIDE;
  let most = -TOO_WIDE;
  let hasAllKeys = true;
  let at = start;
  for (let index = 0; index < count; index++) {
    const length = varintAt(bytes, at);
    const recordEnd = at + width + length;
    // The extra byte holds the record's attributes.
    at += width + 1;
    const timestampDelta = varintAt(bytes, at);
    at += width;
    if (varintAt(bytes, at) !== index) return undefined;
    at += width;
    const keyLength = varintAt(bytes, at);
    at += keyLength > 0 ? width + keyLength : width;
    const valueLength = varintAt(bytes, at);
    at += valueLength > 0 ? width + valueLength : width;
    const headerCount = varintAt(bytes, at);
    at += width;
    if (headerCount !== 0) at = endOfHeaders(bytes, at, headerCount);
    if (at !== recordEnd || recordEnd > end) return undefined;
    if (keyLength < 0) hasAllKeys = false;
    if (timestampDelta < least) least = timestampDelta;
    if (timestampDelta > most) most = timestampDelta;
  }
  if (at !== end) return undefined;
  return { sizeBytes: end - start, leastTimestampDelta: least, mostTimestampDelta: most, hasAllKeys };
}

/** Returns the position after `count` headers, or `TOO_WIDE` if they are malformed. */
function endOfHeaders(bytes: Uint8Array, at: number, count: number): number {
  for (; count > 0 && at < bytes.length; count--) {
    const keyLength = varintAt(bytes, at);
    if (keyLength < 0) return TOO_WIDE;
    at += width + keyLength;
    const valueLength = varintAt(bytes, at);
    at += valueLength > 0 ? width + valueLength : width;
  }
  return count === 0 ? at : TOO_WIDE;
}

/**
 * Reads a zigzag varint, and sets `width`. The function is short, so that V8 inlines all its calls. Beyond the end of `bytes`
 * it reads `undefined`, which is not below 0x80.
 */
function varintAt(bytes: Uint8Array, at: number): number {
  let value = bytes[at]!;
  if (value < 0x80) width = 1;
  else if (bytes[at + 1]! < 0x80) {
    value = (value & 0x7f) | (bytes[at + 1]! << 7);
    width = 2;
  } else value = wideAt(bytes, at);
  return (value >> 1) ^ -(value & 1);
}

function wideAt(bytes: Uint8Array, at: number): number {
  let value = 0;
  for (width = 1; width <= 4; width++) {
    const byte = bytes[at + width - 1]!;
    value |= (byte & 0x7f) << (7 * (width - 1));
    if (byte < 0x80) return value;
  }
  width = TOO_WIDE;
  return 0;
}
