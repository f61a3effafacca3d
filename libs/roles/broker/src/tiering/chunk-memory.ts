/** There are as many spare buffers as downloads run at a time by default. */
const SPARES_MAX = 10;

/** A downloaded chunk. Its memory is used for another download when the cache and all readers have released it. */
export class CachedChunk {
  readonly bytes: Uint8Array;
  readonly #recycle: () => void;
  /** The cache is the first user. */
  #users = 1;

  constructor(bytes: Uint8Array, recycle: () => void = () => undefined) {
    this.bytes = bytes;
    this.#recycle = recycle;
  }

  /** The bytes must not be used any more. */
  get isReleased(): boolean {
    return this.#users === 0;
  }

  /** Keeps the bytes valid until the returned function is called. Without that call, they are garbage collected. */
  borrow(): () => void {
    this.#users++;
    let isReturned = false;
    return () => {
      if (!isReturned) this.release();
      isReturned = true;
    };
  }

  release(): void {
    if (--this.#users === 0) this.#recycle();
  }
}

/**
 * Reuses the memory of evicted chunks. V8 counts new buffers as growth of the heap, so they would cause a full garbage
 * collection every few chunks. `BufferPool` does not fit, because this memory moves to the store's thread and back.
 */
export class ChunkMemory {
  readonly #chunkBytes: number;
  readonly #spares: ArrayBuffer[] = [];

  constructor(chunkBytes: number) {
    this.#chunkBytes = chunkBytes;
  }

  /**
   * Downloads a chunk, into reusable memory if its size fits. A failed download may still write to its memory, which is
   * therefore not reused.
   */
  async fill(sizeBytes: number, download: (into?: ArrayBuffer) => Promise<Uint8Array>): Promise<CachedChunk> {
    if (!this.#fits(sizeBytes)) return new CachedChunk(await download());
    const bytes = await download(this.#spares.pop() ?? new ArrayBuffer(this.#chunkBytes));
    return new CachedChunk(bytes, () => {
      const isReusable = bytes.buffer.byteLength === this.#chunkBytes;
      if (isReusable && this.#spares.length < SPARES_MAX) this.#spares.push(bytes.buffer as ArrayBuffer);
    });
  }

  /** The memory that a chunk of this size occupies. */
  occupiedBy(sizeBytes: number): number {
    return this.#fits(sizeBytes) ? this.#chunkBytes : sizeBytes;
  }

  /** Whether a chunk's size suits the reusable memory. A smaller chunk would waste too much of the cache. */
  #fits(sizeBytes: number): boolean {
    return sizeBytes > this.#chunkBytes / 2 && sizeBytes <= this.#chunkBytes;
  }
}
