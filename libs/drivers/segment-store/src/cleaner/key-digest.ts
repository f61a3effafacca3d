// The digests by which compaction tells keys apart. Each block of 16 bytes is added to a state of 128 bits, which is then
// permuted. The state begins with a secret, and no digest leaves the process, so a producer cannot choose keys that collide.
// Source: the permutation of Chaskey-12 (ISO/IEC 29192-6).
import { getRandomValues } from "node:crypto";

const BLOCK_BYTES = 16;
const ROUNDS = 12;
const secret = getRandomValues(new Int32Array(4));

/** Writes the digest of `bytes[start, start + length)` as four words, from index `to` on. */
export function digestInto(digest: Int32Array, to: number, bytes: Uint8Array, start: number, length: number): void {
  let a = secret[0]!;
  let b = secret[1]!;
  let c = secret[2]!;
  let d = secret[3]!;
  const end = start + length;
  for (let at = start; at <= end; at += BLOCK_BYTES) {
    a ^= wordAt(bytes, at, end);
    b ^= wordAt(bytes, at + 4, end);
    c ^= wordAt(bytes, at + 8, end);
    d ^= wordAt(bytes, at + 12, end);
    for (let round = 0; round < ROUNDS; round++) {
      a = (a + b) | 0;
      b = rotate(b, 5) ^ a;
      a = rotate(a, 16);
      c = (c + d) | 0;
      d = rotate(d, 8) ^ c;
      a = (a + d) | 0;
      d = rotate(d, 13) ^ a;
      c = (c + b) | 0;
      b = rotate(b, 7) ^ c;
      c = rotate(c, 16);
    }
  }
  digest[to] = a;
  digest[to + 1] = b;
  digest[to + 2] = c;
  digest[to + 3] = d;
}

/** Reads a little-endian word. The key is followed by a byte 1 and by zeros, so that keys of different lengths differ. */
function wordAt(bytes: Uint8Array, at: number, end: number): number {
  if (at + 4 <= end) return bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
  let word = at <= end ? 1 : 0;
  for (let i = end - 1; i >= at; i--) word = (word << 8) | bytes[i]!;
  return word;
}

function rotate(word: number, bits: number): number {
  return (word << bits) | (word >>> (32 - bits));
}
