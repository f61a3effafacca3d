/**
 * LZ4's high compression: a compressor that follows hash chains, for the levels of `compression.lz4.level`, because lz4-napi has
 * only the fast one. Any LZ4 decompressor reads its output; only the search for matches takes longer.
 *
 * Like Kafka's own writer, it writes independent blocks of 64 KB without checksums, and stores a block uncompressed if it would
 * not shrink. Each position is compared with 4 earlier ones at level 1 and twice as many at each further level, at most 1024.
 * Above that a megabyte would take seconds, on the thread that serves all clients, for a gain of a tenth of a percent.
 * Source: KIP-390; LZ4 block format 1.6.3 and frame format 1.6.
 */

const BLOCK_BYTES = 65_536;
/** Magic, version 1 with independent blocks, 64 KB, and the checksum of these two bytes. */
const HEADER = Uint8Array.of(0x04, 0x22, 0x4d, 0x18, 0x60, 0x40, 0x82);
/** This bit in a block's size marks the block as uncompressed. */
const STORED = 0x80000000;
const MATCH_MIN = 4;
/** A block ends with at least this many literals. */
const LAST_LITERALS = 5;
/** The last match of a block begins at least this far before its end. */
const LAST_MATCH_DISTANCE = 12;
const ATTEMPTS_MAX = 1024;
const HASH_BITS = 15;

/**
 * Working memory for one block: the latest position of each hash, plus one, and for each position the previous one with the same
 * hash.
 */
const heads = new Uint32Array(1 << HASH_BITS);
const previousInChain = new Uint32Array(BLOCK_BYTES);

/** Compresses `bytes` into one LZ4 frame; a higher `level` (1–17) searches longer. */
export function lz4CompressHigh(bytes: Uint8Array, level: number): Uint8Array {
  const attempts = Math.min(2 ** (level + 1), ATTEMPTS_MAX);
  const blocks = Math.ceil(bytes.length / BLOCK_BYTES);
  const out = Buffer.allocUnsafe(HEADER.length + bytes.length + 4 * (blocks + 1));
  out.set(HEADER);
  let at = HEADER.length;
  for (let start = 0; start < bytes.length; start += BLOCK_BYTES) {
    const block = bytes.subarray(start, start + BLOCK_BYTES);
    const target = out.subarray(at + 4, at + 4 + block.length);
    const size = compressBlock(block, target, attempts);
    if (size === undefined) target.set(block);
    out.writeUInt32LE(size ?? (block.length | STORED) >>> 0, at);
    at += 4 + (size ?? block.length);
  }
  out.writeUInt32LE(0, at);
  return out.subarray(0, at + 4);
}

/** Returns the size of the compressed block in `target`; undefined if it is not smaller than `target`. */
function compressBlock(block: Uint8Array, target: Uint8Array, attempts: number): number | undefined {
  heads.fill(0);
  const matchesEnd = block.length - LAST_LITERALS;
  const searchEnd = block.length - LAST_MATCH_DISTANCE;
  let literalsStart = 0;
  let at = 0;
  let written: number | undefined = 0;
  let found = { length: 0, from: 0 };
  let next = { length: 0, from: 0 };
  while (at <= searchEnd) {
    search(block, at, matchesEnd, attempts, found);
    if (found.length < MATCH_MIN) {
      at++;
      continue;
    }
    // A longer match that begins one byte later is worth the additional literal.
    while (at < searchEnd) {
      search(block, at + 1, matchesEnd, attempts, next, found.length);
      if (next.length <= found.length) break;
      [found, next] = [next, found];
      at++;
    }
    written = writeSequence(block, literalsStart, at, target, written, found);
    if (written === undefined) return undefined;
    for (let inside = at + 2; inside < at + found.length && inside <= searchEnd; inside++) remember(block, inside);
    at += found.length;
    literalsStart = at;
  }
  const size = writeSequence(block, literalsStart, block.length, target, written);
  return size !== undefined && size < block.length ? size : undefined;
}

/** Searches the longest match at `at` and puts it into `found` if it is longer than `atLeast`. Also adds `at` to its chain. */
function search(
  block: Uint8Array,
  at: number,
  end: number,
  attempts: number,
  found: { length: number; from: number },
  atLeast = 0,
): void {
  let length = Math.max(atLeast, MATCH_MIN - 1);
  found.length = 0;
  let candidate = remember(block, at);
  for (let left = attempts; candidate > 0 && left > 0; left--) {
    const from = candidate - 1;
    if (block[from + length] === block[at + length]) {
      let same = 0;
      while (at + same < end && block[from + same] === block[at + same]) same++;
      if (same > length) {
        length = found.length = same;
        found.from = from;
        if (at + same >= end) return;
      }
    }
    candidate = previousInChain[from]!;
  }
}

/** Adds `at` to its chain. Returns the previous position in the chain, plus one; 0 if there is none. */
function remember(block: Uint8Array, at: number): number {
  const word = block[at]! | (block[at + 1]! << 8) | (block[at + 2]! << 16) | (block[at + 3]! << 24);
  const hash = Math.imul(word, 0x9e3779b1) >>> (32 - HASH_BITS);
  const previous = heads[hash]!;
  heads[hash] = at + 1;
  previousInChain[at] = previous;
  return previous;
}

/**
 * Writes the literals from `start` to `end`, and then the match, if any. Returns the end of the output, or undefined if there is
 * no room.
 */
function writeSequence(
  block: Uint8Array,
  start: number,
  end: number,
  target: Uint8Array,
  at: number,
  match?: { length: number; from: number },
): number | undefined {
  const literalCount = end - start;
  const extraMatchLength = match ? match.length - MATCH_MIN : 0;
  const room = 1 + lengthBytes(literalCount) + literalCount + (match ? 2 + lengthBytes(extraMatchLength) : 0);
  if (at + room > target.length) return undefined;
  // The token has four bits for each length. The value 15 means that further bytes follow.
  target[at++] = (Math.min(literalCount, 15) << 4) | Math.min(extraMatchLength, 15);
  at = writeLength(target, at, literalCount);
  target.set(block.subarray(start, end), at);
  at += literalCount;
  if (!match) return at;
  const distance = end - match.from;
  target[at++] = distance & 0xff;
  target[at++] = distance >> 8;
  return writeLength(target, at, extraMatchLength);
}

/** How many bytes encode a length in addition to the four bits in the token. */
function lengthBytes(length: number): number {
  return length < 15 ? 0 : Math.floor((length - 15) / 255) + 1;
}

function writeLength(target: Uint8Array, at: number, length: number): number {
  if (length < 15) return at;
  for (length -= 15; length >= 255; length -= 255) target[at++] = 255;
  target[at++] = length;
  return at;
}
