import type { BufferPool } from "@moldau/base";

/**
 * Recently appended batches in memory, for readers that follow the end of a log: they need no thread of the pool.
 * Batches are copied into blocks of memory. Keeping the appended bytes would not work, since they are views of network frames, which are
 * reused. All logs together keep at most `limitBytes`; the oldest batch is dropped first, from any log. A block is reused when none of its
 * batches is kept or read any more. To save the copies, a log caches only while there are readers at its end.
 */
const BLOCK_BYTES = 256 * 1024;
/** Larger batches are read from the page cache: the copy would cost as much as the read. */
const LARGEST_BATCH_BYTES = BLOCK_BYTES;
/** How many appends are cached after a read at the end of the log. */
const INTEREST_APPENDS = 256;

interface Block {
  bytes: Uint8Array;
  used: number;
  /** The number of batches and reads that use it, plus one while it is being filled. */
  holders: number;
}

interface Cached {
  owner: TailOfLog;
  baseOffset: number;
  lastOffset: number;
  block: Block;
  bytes: Uint8Array;
  dropped: boolean;
}

/** Batches from memory. Their bytes do not change until `release`. If it is not called, the garbage collector frees the blocks. */
export interface TailRead {
  chunks: Uint8Array[];
  sizeBytes: number;
  baseOffset: number;
  nextOffset: number;
  release: () => void;
}

/** The memory of all logs, and its limit. */
export class TailCache {
  readonly #limitBytes: number;
  readonly #buffers: BufferPool;
  #block: Block | undefined;
  #bytes = 0;
  /** The cached batches of all logs, oldest first, from index `#first` on, so that removing one is cheap. */
  #queue: Cached[] = [];
  #first = 0;

  constructor(limitBytes: number, buffers: BufferPool) {
    this.#limitBytes = limitBytes;
    this.#buffers = buffers;
  }

  get sizeBytes(): number {
    return this.#bytes;
  }

  get isEnabled(): boolean {
    return this.#limitBytes > 0;
  }

  keep(owner: TailOfLog, baseOffset: number, lastOffset: number, bytes: Uint8Array): Cached {
    const block = this.#blockWith(bytes.length);
    block.bytes.set(bytes, block.used);
    const copy = block.bytes.subarray(block.used, block.used + bytes.length);
    block.used += bytes.length;
    block.holders += 1;
    this.#bytes += bytes.length;
    const cached: Cached = { owner, baseOffset, lastOffset, block, bytes: copy, dropped: false };
    this.#queue.push(cached);
    while (this.#bytes > this.#limitBytes && this.#first < this.#queue.length) this.#dropOldest();
    return cached;
  }

  /** A reader, or the cache itself, does not use the block any more. */
  release(block: Block): void {
    block.holders -= 1;
    if (block.holders === 0) this.#buffers.give(block.bytes);
  }

  #blockWith(roomBytes: number): Block {
    const filled = this.#block;
    if (filled && filled.used + roomBytes <= BLOCK_BYTES) return filled;
    if (filled) this.release(filled);
    return (this.#block = { bytes: this.#buffers.take(BLOCK_BYTES), used: 0, holders: 1 });
  }

  /** A batch that its log has already dropped still counts toward the limit until this method reaches it. */
  #dropOldest(): void {
    const oldest = this.#queue[this.#first]!;
    this.#first += 1;
    this.#bytes -= oldest.bytes.length;
    if (!oldest.dropped) oldest.owner.dropOldest(oldest);
    this.release(oldest.block);
    // The dropped entries are removed from the array only when they are many, and more than half of it.
    if (this.#first > 1024 && this.#first * 2 > this.#queue.length) {
      this.#queue = this.#queue.slice(this.#first);
      this.#first = 0;
    }
  }
}

/** The cached batches of one log, without gaps between them. */
export class TailOfLog {
  readonly #cache: TailCache;
  #entries: Cached[] = [];
  #first = 0;
  #appendsToCache = 0;

  constructor(cache: TailCache) {
    this.#cache = cache;
  }

  /** A reader reached the end of the log: caches the next appends. */
  noteTailRead(): void {
    if (this.#cache.isEnabled) this.#appendsToCache = INTEREST_APPENDS;
  }

  append(baseOffset: number, lastOffset: number, bytes: Uint8Array): void {
    if (this.#appendsToCache === 0 || bytes.length > LARGEST_BATCH_BYTES) return this.clear();
    this.#appendsToCache -= 1;
    // Call `keep` first: to make room it may drop this log's oldest batch, which replaces `#entries`.
    const cached = this.#cache.keep(this, baseOffset, lastOffset, bytes);
    this.#entries.push(cached);
  }

  clear(): void {
    if (this.#entries.length === 0) return;
    for (let i = this.#first; i < this.#entries.length; i++) this.#entries[i]!.dropped = true;
    this.#entries = [];
    this.#first = 0;
  }

  /** Drops the cached batches below `offset`, where the log has changed. */
  dropBelow(offset: number): void {
    for (;;) {
      const oldest = this.#entries[this.#first];
      if (oldest === undefined || oldest.baseOffset >= offset) return;
      oldest.dropped = true;
      this.dropOldest(oldest);
    }
  }

  /** Called by the cache for this log's oldest entry. */
  dropOldest(cached: Cached): void {
    if (this.#entries[this.#first] !== cached) return;
    this.#first += 1;
    if (this.#first > 256 && this.#first * 2 > this.#entries.length) {
      this.#entries = this.#entries.slice(this.#first);
      this.#first = 0;
    }
  }

  /** Whole batches from the one that contains `fetchOffset`; undefined if that is not cached. */
  read(fetchOffset: number, upToOffset: number, maxBytes: number, atLeastOne: boolean): TailRead | undefined {
    const entries = this.#entries;
    let low = this.#first;
    if (low >= entries.length || fetchOffset < entries[low]!.baseOffset) return undefined;
    let high = entries.length - 1;
    if (fetchOffset > entries[high]!.lastOffset) return undefined;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (entries[middle]!.lastOffset >= fetchOffset) high = middle;
      else low = middle + 1;
    }
    const chunks: Uint8Array[] = [];
    const blocks: Block[] = [];
    const baseOffset = entries[low]!.baseOffset;
    let sizeBytes = 0;
    let nextOffset = fetchOffset;
    for (let i = low; i < entries.length; i++) {
      const entry = entries[i]!;
      if (entry.lastOffset >= upToOffset) break;
      if (sizeBytes + entry.bytes.length > maxBytes && !(sizeBytes === 0 && atLeastOne)) break;
      if (blocks.at(-1) !== entry.block) {
        entry.block.holders += 1;
        blocks.push(entry.block);
      }
      const before = chunks.at(-1);
      // Batches that are adjacent in a block become one chunk.
      if (
        before &&
        before.buffer === entry.bytes.buffer &&
        before.byteOffset + before.length === entry.bytes.byteOffset
      ) {
        chunks[chunks.length - 1] = new Uint8Array(
          before.buffer,
          before.byteOffset,
          before.length + entry.bytes.length,
        );
      } else {
        chunks.push(entry.bytes);
      }
      sizeBytes += entry.bytes.length;
      nextOffset = entry.lastOffset + 1;
    }
    let released = false;
    const release = (): void => {
      if (released) return;
      released = true;
      for (const block of blocks) this.#cache.release(block);
    };
    return { chunks, sizeBytes, baseOffset, nextOffset, release };
  }
}
