// Hashes of keys and values. They only have to tell ordinary data apart, and SHA-256 would take most of a comparison's time.

function hashWith(text: string, seed: number, multiplier: number): number {
  let hash = seed ^ text.length;
  for (let index = 0; index < text.length; index++) {
    hash = Math.imul(hash ^ text.charCodeAt(index), multiplier);
    hash ^= hash >>> 15;
  }
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return (hash ^ (hash >>> 13)) >>> 0;
}

/** 32 bits. */
export function hashOf(text: string): number {
  return hashWith(text, 0x811c9dc5, 0x9e3779b1);
}

/** 64 bits. */
export function digestOf(text: string): readonly [number, number] {
  return [hashOf(text), hashWith(text, 0x27d4eb2f, 0xc2b2ae35)];
}

const FILTER_BITS = 1 << 25;

/** A Bloom filter of a fixed size. It may also contain keys that were not added, and more of them as it fills. */
export class KeyFilter {
  private bits: Uint8Array | undefined;

  add(key: string): void {
    this.bits ??= new Uint8Array(FILTER_BITS / 8);
    for (const hash of digestOf(key)) this.bits[(hash % FILTER_BITS) >>> 3]! |= 1 << (hash & 7);
  }

  has(key: string): boolean {
    const { bits } = this;
    return bits !== undefined && digestOf(key).every((hash) => bits[(hash % FILTER_BITS) >>> 3]! & (1 << (hash & 7)));
  }
}
