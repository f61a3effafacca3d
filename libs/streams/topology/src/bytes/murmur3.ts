const C1 = 0x87c37b91114253d5n;
const C2 = 0x4cf5ad432745937fn;
const KAFKA_STREAMS_SEED = 104729n;

const wrap = (value: bigint) => BigInt.asUintN(64, value);
const rotate = (value: bigint, bits: bigint) => wrap(value << bits) | (value >> (64n - bits));
const mixFirst = (word: bigint) => wrap(rotate(wrap(word * C1), 31n) * C2);
const mixSecond = (word: bigint) => wrap(rotate(wrap(word * C2), 33n) * C1);

function avalanche(value: bigint): bigint {
  const first = wrap((value ^ (value >> 33n)) * 0xff51afd7ed558ccdn);
  const second = wrap((first ^ (first >> 33n)) * 0xc4ceb9fe1a85ec53n);
  return second ^ (second >> 33n);
}

const block = new Uint8Array(16);
const words = new DataView(block.buffer);

/** MurmurHash3 (x64, 128 bits) as two big-endian longs. A foreign-key join recognizes the version of a value by it. */
export function murmur3(data: Uint8Array, seed = KAFKA_STREAMS_SEED): Uint8Array {
  let h1 = seed;
  let h2 = seed;
  for (let at = 0; at < data.length; at += 16) {
    for (let i = 0; i < 16; i++) block[i] = data[at + i] ?? 0;
    const isFull = at + 16 <= data.length;
    h1 ^= mixFirst(words.getBigUint64(0, true));
    if (isFull) h1 = wrap((rotate(h1, 27n) + h2) * 5n + 0x52dce729n);
    h2 ^= mixSecond(words.getBigUint64(8, true));
    if (isFull) h2 = wrap((rotate(h2, 31n) + h1) * 5n + 0x38495ab5n);
  }
  h1 ^= BigInt(data.length);
  h2 ^= BigInt(data.length);
  h1 = wrap(h1 + h2);
  h2 = avalanche(wrap(h2 + h1));
  h1 = wrap(avalanche(h1) + h2);
  words.setBigUint64(0, h1);
  words.setBigUint64(8, wrap(h2 + h1));
  return block.slice();
}
