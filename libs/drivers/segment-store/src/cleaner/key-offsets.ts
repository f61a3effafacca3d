import { assert } from "@moldau/base";
import { digestInto } from "./key-digest";

/** A digest of four words and an offset. */
const BYTES_PER_ENTRY = 24;
const WORDS_PER_ENTRY = BYTES_PER_ENTRY / 4;
const DIGEST_WORDS = 4;
/** So many keys are inserted together. The processor then fetches their slots at the same time, instead of waiting for each. */
const QUEUE_KEYS = 64;
const MAX_SLOTS = Math.floor((2 ** 31 - 1) / BYTES_PER_ENTRY);

/**
 * How many keys fit into `memoryBytes` (`log.cleaner.dedupe.buffer.size`), filled up to `loadFactor`. As in Kafka, a key takes 24 bytes.
 */
export function keyCapacity(memoryBytes: number, loadFactor: number): number {
  return Math.floor(Math.min(MAX_SLOTS, Math.floor(memoryBytes / BYTES_PER_ENTRY)) * loadFactor);
}

/**
 * The newest offset of each key in the part of a log that is being compacted, in a table of fixed size. Keys are compared by
 * digests of 128 bits, as in Kafka; collisions of slots are resolved by probing. Entries are never deleted.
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
  /** The digests and offsets that `put` has queued. */
  readonly #queuedDigests = new Int32Array(QUEUE_KEYS * DIGEST_WORDS);
  readonly #queuedOffsets = new Float64Array(QUEUE_KEYS);
  /** Receives what is read in advance, so that the compiler does not remove those reads. */
  readonly #fetched = new Float64Array(QUEUE_KEYS);
  readonly #onReplaced: ((offset: number) => void) | undefined;
  #queued = 0;
  #size = 0;

  /**
   * The table is sized for `keys` keys, but takes at most `memoryBytes`. `onReplaced` gets each offset that a later one of its key
   * has replaced, at the latest in `flush`.
   */
  constructor(
    limits: { memoryBytes: number; loadFactor: number; keys?: number },
    onReplaced?: (offset: number) => void,
  ) {
    this.#onReplaced = onReplaced;
    const most = Math.min(MAX_SLOTS, Math.floor(limits.memoryBytes / BYTES_PER_ENTRY));
    const wanted = Math.ceil(Math.max(1, limits.keys ?? Infinity) / limits.loadFactor) + 1;
    this.#slots = Math.max(2, Math.min(most, wanted));
    this.capacity = Math.max(1, Math.min(this.#slots - 1, Math.floor(this.#slots * limits.loadFactor)));
    this.#digests = new Int32Array(this.#slots * WORDS_PER_ENTRY);
    this.#offsets = new Float64Array(this.#digests.buffer);
  }

  get size(): number {
    this.flush();
    return this.#size;
  }

  /** How full the table is, from 0 to 1. */
  get utilization(): number {
    return this.size / this.#slots;
  }

  get isFull(): boolean {
    return this.#size + this.#queued >= this.capacity && this.size >= this.capacity;
  }

  /** Sets the offset of the key `bytes[start, start + length)`. Check `isFull` before. */
  put(bytes: Uint8Array, start: number, length: number, offset: number): void {
    assert(!this.isFull, "the table of keys is full");
    digestInto(this.#queuedDigests, this.#queued * DIGEST_WORDS, bytes, start, length);
    this.#queuedOffsets[this.#queued++] = offset;
    this.latestOffset = offset;
    if (this.#queued === QUEUE_KEYS) this.flush();
  }

  /** The newest offset of the key; -1 if the table does not have it. */
  get(bytes: Uint8Array, start: number, length: number): number {
    this.flush();
    digestInto(this.#queuedDigests, 0, bytes, start, length);
    return this.#offsets[offsetIndex(this.#find(0))]! - 1;
  }

  /** Inserts the queued keys. */
  flush(): void {
    const count = this.#queued;
    const offsets = this.#offsets;
    this.#queued = 0;
    for (let key = 0; key < count; key++) this.#fetched[key] = offsets[offsetIndex(this.#firstSlot(key))]!;
    for (let key = 0; key < count; key++) {
      const slot = this.#find(key);
      const former = offsets[offsetIndex(slot)]! - 1;
      offsets[offsetIndex(slot)] = this.#queuedOffsets[key]! + 1;
      if (former >= 0) this.#onReplaced?.(former);
      else this.#occupy(slot, key);
    }
  }

  #occupy(slot: number, key: number): void {
    for (let i = 0; i < DIGEST_WORDS; i++)
      this.#digests[slot * WORDS_PER_ENTRY + i] = this.#queuedDigests[key * DIGEST_WORDS + i]!;
    this.#size += 1;
  }

  #firstSlot(key: number): number {
    return (this.#queuedDigests[key * DIGEST_WORDS]! & 0x7fff_ffff) % this.#slots;
  }

  /** The slot of the key at this place in the queue, or the free slot for it. At least one slot stays free. */
  #find(key: number): number {
    const queued = this.#queuedDigests;
    const digests = this.#digests;
    const a = queued[key * DIGEST_WORDS]!;
    const b = queued[key * DIGEST_WORDS + 1]!;
    const c = queued[key * DIGEST_WORDS + 2]!;
    const d = queued[key * DIGEST_WORDS + 3]!;
    let slot = this.#firstSlot(key);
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
