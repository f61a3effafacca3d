import { assert } from "./assert";

const SMALLEST = 4 * 1024;
const LARGEST = 4 * 1024 * 1024;

interface Pooled {
  readonly bytes: Uint8Array;
  /** If a buffer were given back twice, it would get two users. */
  isLent: boolean;
}

/**
 * Reusable buffers for data in transit, with sizes in powers of two. A new buffer costs page faults, and V8 counts buffers as
 * growth of its heap, so that it would collect the whole heap every dozen megabytes. A buffer that is not given back is garbage
 * collected, so giving back is optional. At most `limitBytes` of idle memory are kept.
 */
export class BufferPool {
  readonly #limitBytes: number;
  readonly #idle = new Map<number, Pooled[]>();
  /** The pool's own buffers. */
  readonly #own = new WeakMap<ArrayBufferLike, Pooled>();
  #idleBytes = 0;

  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes;
  }

  /** Idle memory. Unit: bytes. */
  get idleBytes(): number {
    return this.#idleBytes;
  }

  /** Returns a buffer of at least `sizeBytes` with undefined content. */
  take(sizeBytes: number): Uint8Array {
    if (sizeBytes > LARGEST) return new Uint8Array(sizeBytes);
    let size = SMALLEST;
    while (size < sizeBytes) size *= 2;
    let pooled = this.#idle.get(size)?.pop();
    if (pooled) this.#idleBytes -= size;
    else {
      pooled = { bytes: new Uint8Array(size), isLent: false };
      this.#own.set(pooled.bytes.buffer, pooled);
    }
    pooled.isLent = true;
    return pooled.bytes;
  }

  /** Takes back the memory of `view`; the caller must keep no view of it. Memory that does not belong to the pool is ignored. */
  give(view: Uint8Array): void {
    const pooled = this.#own.get(view.buffer);
    if (pooled === undefined) return;
    assert(pooled.isLent, "a buffer was given back twice");
    pooled.isLent = false;
    const size = pooled.bytes.length;
    if (this.#idleBytes + size > this.#limitBytes) return;
    const same = this.#idle.get(size);
    if (same) same.push(pooled);
    else this.#idle.set(size, [pooled]);
    this.#idleBytes += size;
  }

  /** Releases half of the idle memory. Call it periodically, so that an idle process shrinks. */
  shrink(): void {
    for (const [size, idle] of this.#idle) {
      const gone = Math.ceil(idle.length / 2);
      idle.splice(0, gone);
      this.#idleBytes -= gone * size;
    }
  }
}
