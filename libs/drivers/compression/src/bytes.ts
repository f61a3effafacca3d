import { isMarkedAsUntransferable } from "node:worker_threads";

/** A Buffer on the same memory: some native modules accept nothing else. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/**
 * Frees the memory of a codec's output now, and empties all views of it. The next batch then gets the same memory, which is mapped
 * and in the processor's cache. Left to the garbage collector, new memory costs about as much as decompressing into it.
 */
export function free({ buffer, length }: Uint8Array): void {
  // Node shares one marked buffer among small allocations.
  const isShared = length < buffer.byteLength && isMarkedAsUntransferable(buffer);
  if (length > 0 && !isShared) (buffer as ArrayBuffer).transfer(0);
}
