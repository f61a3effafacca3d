import type { StoreKey } from "../ports";

const FIRST_WORDS = 512;
const GROWTH = 16;
/** 512 KiB. A filter of this size does not grow. It takes all further keys, so false matches become more frequent. */
const WORDS_MAX = FIRST_WORDS * GROWTH ** 2;
/** A store has three live segments, unless timestamps are scattered. */
const SEGMENTS_MAX = 8;

interface Filter {
  readonly segment: number;
  readonly words: Int32Array;
  keys: number;
  /** The segment's previous filter, which had become full. It still holds its keys. */
  readonly smaller: Filter | undefined;
}

/** Bloom filters of the keys in each segment. Most searches of a join find nothing, and a range scan is costly even then. */
export class SegmentFilters {
  private readonly filters = new Map<number, Filter>();
  private hashedKey = "";
  private hash = hashOf("");

  /** All keys of the segments from `firstSegment` on are passed to `add`. */
  constructor(public firstSegment: number) {}

  add(segment: number, key: StoreKey): void {
    const hash = this.hashOf(key);
    let filter = this.filters.get(segment);
    if (segment < this.firstSegment || contains(filter, hash)) return;
    if (filter === undefined || (filter.keys >= filter.words.length && filter.words.length < WORDS_MAX)) {
      filter = {
        segment,
        words: new Int32Array(filter ? GROWTH * filter.words.length : FIRST_WORDS),
        keys: 0,
        smaller: filter,
      };
      this.filters.set(segment, filter);
    }
    filter.words[indexOf(filter, hash)]! |= bitsOf(hash);
    filter.words[indexOf(filter, secondOf(hash))]! |= bitsOf(secondOf(hash));
    filter.keys++;
    if (this.filters.size > SEGMENTS_MAX) this.dropBefore(Math.min(...this.filters.keys()) + 1);
  }

  mayHave(segment: number, key: StoreKey): boolean {
    return segment < this.firstSegment || contains(this.filters.get(segment), this.hashOf(key));
  }

  /** Whether the key is known to be in no segment from `segment` on. */
  lacks(key: StoreKey, segment: number): boolean {
    if (segment < this.firstSegment) return false;
    const hash = this.hashOf(key);
    for (const filter of this.filters.values()) if (filter.segment >= segment && contains(filter, hash)) return false;
    return true;
  }

  dropBefore(segment: number): void {
    this.firstSegment = Math.max(this.firstSegment, segment);
    for (const each of this.filters.keys()) if (each < segment) this.filters.delete(each);
  }

  private hashOf(key: StoreKey): number {
    if (key !== this.hashedKey) {
      this.hashedKey = key;
      this.hash = hashOf(key);
    }
    return this.hash;
  }
}

function contains(largest: Filter | undefined, hash: number): boolean {
  for (let filter = largest; filter; filter = filter.smaller)
    if (hasBits(filter, hash) && hasBits(filter, secondOf(hash))) return true;
  return false;
}

function hasBits(filter: Filter, hash: number): boolean {
  const bits = bitsOf(hash);
  return (filter.words[indexOf(filter, hash)]! & bits) === bits;
}

/**
 * Derives a key's second hash. A key has bits in two words. One word alone is too often crowded by chance, and each false
 * match costs a scan.
 */
function secondOf(hash: number): number {
  return Math.imul(hash ^ (hash >>> 15), 0xc2b2ae35);
}

/** Five bits of a word. The hash is mixed again, because its high bits choose the word. */
function bitsOf(hash: number): number {
  const mix = Math.imul(hash, 0x9e3779b1);
  return (1 << (mix >>> 7)) | (1 << (mix >>> 12)) | (1 << (mix >>> 17)) | (1 << (mix >>> 22)) | (1 << (mix >>> 27));
}

function indexOf({ words }: Filter, hash: number): number {
  return (hash >>> 15) & (words.length - 1);
}

/** FNV-1a, with a final mix. */
function hashOf(key: StoreKey): number {
  let hash = 0x811c9dc5 | 0;
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ key.charCodeAt(i), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return hash ^ (hash >>> 13);
}
