/** Smaller batches cost less to allocate than to keep, and larger ones are rare. */
const BYTES_MIN = 8 * 1024;
const BYTES_MAX = 1024 * 1024;
/** The maximum size of the unused memory that is kept. */
const FREE_BYTES_MAX = 4 * 1024 * 1024;

export const isRecycled = (bytes: number): boolean => bytes >= BYTES_MIN && bytes <= BYTES_MAX;

/**
 * Recycles the memory of acknowledged batches and values. New memory has to be cleared and mapped, and counts towards the next
 * full garbage collection: with large records that costs more than copying them.
 */
export class BatchMemory {
  /** The free buffers, by size, which is a power of two. */
  private readonly free = new Map<number, ArrayBufferLike[]>();
  private freeBytes = 0;

  /** Returns memory that may still hold earlier data. */
  readonly take = (bytes: number): Uint8Array => {
    if (!isRecycled(bytes)) return new Uint8Array(bytes);
    const size = 1 << (32 - Math.clz32(bytes - 1));
    const used = this.free.get(size)?.pop();
    if (used !== undefined) this.freeBytes -= size;
    return new Uint8Array(used ?? new ArrayBuffer(size), 0, bytes);
  };

  /** Recycles memory that `take` has returned. Nothing may read that memory afterwards. */
  giveBack({ buffer, length }: Uint8Array): void {
    const size = buffer.byteLength;
    if (!isRecycled(length) || this.freeBytes + size > FREE_BYTES_MAX) return;
    this.freeBytes += size;
    const list = this.free.get(size);
    if (list === undefined) this.free.set(size, [buffer]);
    else list.push(buffer);
  }
}
