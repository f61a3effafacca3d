/** MD5 for cores, which cannot use `node:crypto`. Source: RFC 1321. */

const SHIFTS = Int32Array.of(7, 12, 17, 22, 5, 9, 14, 20, 4, 11, 16, 23, 6, 10, 15, 21);
const SINES = Int32Array.from({ length: 64 }, (_, i) => Math.floor(Math.abs(Math.sin(i + 1)) * 2 ** 32) | 0);
const BLOCK_BYTES = 64;

const words = new Int32Array(BLOCK_BYTES / 4);

/** Writes the digest of `bytes[start, start + length)` as four little-endian words. */
export function md5Into(digest: Int32Array, bytes: Uint8Array, start: number, length: number): void {
  digest[0] = 0x67452301;
  digest[1] = 0xefcdab89 | 0;
  digest[2] = 0x98badcfe | 0;
  digest[3] = 0x10325476;
  let at = start;
  const end = start + length;
  for (; end - at >= BLOCK_BYTES; at += BLOCK_BYTES) {
    for (let i = 0; i < 16; i++) {
      const byte = at + i * 4;
      words[i] = bytes[byte]! | (bytes[byte + 1]! << 8) | (bytes[byte + 2]! << 16) | (bytes[byte + 3]! << 24);
    }
    addBlock(digest);
  }
  words.fill(0);
  const rest = end - at;
  for (let i = 0; i < rest; i++) words[i >> 2]! |= bytes[at + i]! << ((i & 3) * 8);
  words[rest >> 2]! |= 0x80 << ((rest & 3) * 8);
  if (rest > 55) {
    addBlock(digest);
    words.fill(0);
  }
  words[14] = length << 3;
  words[15] = Math.floor(length / 0x2000_0000);
  addBlock(digest);
}

function addBlock(digest: Int32Array): void {
  let a = digest[0]!;
  let b = digest[1]!;
  let c = digest[2]!;
  let d = digest[3]!;
  for (let i = 0; i < 64; i++) {
    let mixed: number;
    let word: number;
    if (i < 16) {
      mixed = (b & c) | (~b & d);
      word = i;
    } else if (i < 32) {
      mixed = (d & b) | (~d & c);
      word = (5 * i + 1) & 15;
    } else if (i < 48) {
      mixed = b ^ c ^ d;
      word = (3 * i + 5) & 15;
    } else {
      mixed = c ^ (b | ~d);
      word = (7 * i) & 15;
    }
    const sum = (mixed + a + SINES[i]! + words[word]!) | 0;
    const shift = SHIFTS[((i >> 4) << 2) | (i & 3)]!;
    a = d;
    d = c;
    c = b;
    b = (b + ((sum << shift) | (sum >>> (32 - shift)))) | 0;
  }
  digest[0] = (digest[0]! + a) | 0;
  digest[1] = (digest[1]! + b) | 0;
  digest[2] = (digest[2]! + c) | 0;
  digest[3] = (digest[3]! + d) | 0;
}
