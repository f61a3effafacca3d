import type { StoreKey } from "@moldau/topology";

/** 512 KiB. With `KEYS_MAX` keys, it still rules out 85% of the absent ones. */
const BITS_LOG2 = 22;
const KEYS_MAX = 1_000_000;

/** A Bloom filter with two bits for each key. */
export class KeyFilter {
  readonly #bits = new Uint8Array(2 ** (BITS_LOG2 - 3));
  #count = 0;

  get isFull(): boolean {
    return this.#count > KEYS_MAX;
  }

  add(key: StoreKey): void {
    const hash = hashOf(key);
    const [first, second] = [bitOf(hash, 0x9e3779b1), bitOf(hash, 0x85ebca6b)];
    this.#bits[first >>> 3]! |= 1 << (first & 7);
    this.#bits[second >>> 3]! |= 1 << (second & 7);
    this.#count++;
  }

  mayHave(key: StoreKey): boolean {
    const hash = hashOf(key);
    return this.#isSet(bitOf(hash, 0x9e3779b1)) && this.#isSet(bitOf(hash, 0x85ebca6b));
  }

  #isSet(bit: number): boolean {
    return (this.#bits[bit >>> 3]! & (1 << (bit & 7))) !== 0;
  }
}

/** FNV-1a. */
function hashOf(key: StoreKey): number {
  let hash = 0x811c9dc5;
  for (let index = 0; index < key.length; index++) hash = Math.imul(hash ^ key.charCodeAt(index), 0x01000193);
  return hash ^ (hash >>> 15);
}

function bitOf(hash: number, multiplier: number): number {
  return Math.imul(hash, multiplier) >>> (32 - BITS_LOG2);
}
