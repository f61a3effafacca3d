import { assert, md5Into } from "@moldau/base";

/** A digest of four words and an offset. */
const BYTES_PER_ENTRY = 24;
const WORDS_PER_ENTRY = BYTES_PER_ENTRY / 4;
const MAX_SLOTS = Math.floor((2 ** 31 - 1) / BYTES_PER_ENTRY);

/**
 * How many keys fit into `memoryBytes` (`log.cleaner.dedupe.buffer.size`), filled up to `loadFactor`. As in Kafka, a key takes 24 bytes.
 */
export function keyCapacity(memoryBytes: number, loadFactor: number): number {
  return Math.floor(Math.min(MAX_SLOTS, Math.floor(memoryBytes / BYTES_PER_ENTRY)) * loadFactor);
}

/**
 * The newest offset of each key in the part of a log that is being compacted, in a table of fixed size. Keys are compared by their MD5
 * digests, as in Kafka; collisions of slots are resolved by probing. Entries are never deleted.
 * Source: org.apache.kafka.storage.internals.log.SkimpyOffsetMap.
 */
export class KeyOffsets {
  /** The maximum number of keys. */
  readonly capacity: number;
  /** The table is complete up to this offset (inclusive); -1 if it is empty. */
  latestOffset = -1;
  readonly #slots: number;
  /** Both arrays view the same entries, so that a lookup misses the processor's cache once. */
  readonly #digests: Int32Array;
  /** Offset + 1, so that the zeros of fresh memory mean "free". */
  readonly #offsets: Float64Array;
  readonly #digest = new Int32Array(4);
  #size = 0;

  /** The table is sized for `keys` keys, but takes at most `memoryBytes`. */
  constructor(limits: { memoryBytes: number; loadFactor: number; keys?: number }) {
    const most = Math.min(MAX_SLOTS, Math.floor(limits.memoryBytes / BYTES_PER_ENTRY));
    const wanted = Math.ceil(Math.max(1, limits.keys ?? Infinity) / limits.loadFactor) + 1;
    this.#slots = Math.max(2, Math.min(most, wanted));
    this.capacity = Math.max(1, Math.min(this.#slots - 1, Math.floor(this.#slots * limits.loadFactor)));
    this.#digests = new Int32Array(this.#slots * WORDS_PER_ENTRY);
    this.#offsets = new Float64Array(this.#digests.buffer);
  }

  get size(): number {
    return this.#size;
  }

  /** How full the table is, from 0 to 1. */
  get utilization(): number {
    return this.#size / this.#slots;
  }

  get isFull(): boolean {
    return this.#size >= this.capacity;
  }

  /** Sets the offset of the key `bytes[start, start + length)`, and returns its former one, or -1. Check `isFull` before. */
  put(bytes: Uint8Array, start: number, length: number, offset: number): number {
    assert(!this.isFull, "the table of keys is full");
    const slot = this.#find(bytes, start, length);
    const former = this.#offsets[offsetIndex(slot)]! - 1;
    if (former < 0) {
      const digests = this.#digests;
      const digest = this.#digest;
      const at = slot * WORDS_PER_ENTRY;
      for (let i = 0; i < 4; i++) digests[at + i] = digest[i]!;
      this.#size += 1;
    }
    this.#offsets[offsetIndex(slot)] = offset + 1;
    this.latestOffset = offset;
    return former;
  }

  /** The newest offset of the key; -1 if the table does not have it. */
  get(bytes: Uint8Array, start: number, length: number): number {
    return this.#offsets[offsetIndex(this.#find(bytes, start, length))]! - 1;
  }

  /** The slot of the key, or the free slot for it. There always is one, since at least one slot stays free. */
  #find(bytes: Uint8Array, start: number, length: number): number {
    const digest = this.#digest;
    md5Into(digest, bytes, start, length);
    const digests = this.#digests;
    const a = digest[0]!;
    const b = digest[1]!;
    const c = digest[2]!;
    const d = digest[3]!;
    let slot = (a >>> 0) % this.#slots;
    while (this.#offsets[offsetIndex(slot)] !== 0) {
      const at = slot * WORDS_PER_ENTRY;
      if (digests[at] === a && digests[at + 1] === b && digests[at + 2] === c && digests[at + 3] === d) return slot;
      slot += 1;
      if (slot === this.#slots) slot = 0;
    }
    return slot;
  }
}

/** An entry has the size of three doubles, and its offset is the last. */
function offsetIndex(slot: number): number {
  return 3 * slot + 2;
}
