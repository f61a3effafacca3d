import type { Clock } from "@moldau/base";

/** Smaller responses are cheap to allocate. */
const REUSED_BYTES_MIN = 256 * 1024;
/** A fetch's limit counts only the records. */
const HEADROOM_BYTES = 64 * 1024;
/** A loop that has caught up releases its buffers after this long. */
const IDLE_MS = 5_000;

/**
 * Reuses the memory of one fetch loop's large responses. New memory for each would cost more than the rest of the copy: page
 * faults, copies while a response grows, and full garbage collections.
 */
export class ResponseBuffers {
  #spare: Uint8Array[] = [];
  #sizeBytes = 0;
  #takenMs = -Infinity;

  constructor(private readonly clock: Pick<Clock, "monotonicMs">) {}

  /** Call it regularly, with the limit of the next fetch. */
  resize(fetchBytes: number): void {
    const sizeBytes = fetchBytes + HEADROOM_BYTES;
    if (sizeBytes !== this.#sizeBytes || this.clock.monotonicMs() - this.#takenMs > IDLE_MS) this.#spare = [];
    this.#sizeBytes = sizeBytes;
  }

  /** Returns undefined for a small response, and for one above the limit, whose announced length is not trusted. */
  take(responseBytes: number): Uint8Array | undefined {
    if (responseBytes < REUSED_BYTES_MIN || responseBytes > this.#sizeBytes) return undefined;
    this.#takenMs = this.clock.monotonicMs();
    return this.#spare.pop() ?? Buffer.allocUnsafeSlow(this.#sizeBytes);
  }

  /** Gives a buffer back for reuse, which is optional. Nothing may read the buffer afterwards. */
  give(buffer: Uint8Array | undefined): void {
    if (buffer?.length === this.#sizeBytes) this.#spare.push(buffer);
  }
}
