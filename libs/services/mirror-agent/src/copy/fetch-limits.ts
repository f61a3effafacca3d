import type { Clock } from "@moldau/base";

/** The number of connections for each broker of the source. One connection cannot fill a link with a long delay. */
export const FETCH_CONNECTIONS = 4;
const FETCH_BYTES_MIN = 16 * 1024;
const FETCH_BYTES_MAX = 32 * 1024 * 1024;
/** With a rate limit, the fetches of all loops together request the bytes for this much time. That is also the largest burst. */
const BURST_MS = 250;

/** The memory that the fetch loops of all mirrors in a gateway share. */
export class FetchMemory {
  loops = 0;

  constructor(private readonly totalBytes: () => number) {}

  /** A loop holds two responses: the one that it appends, and the next one. */
  get fetchBytes(): number {
    return Math.min(FETCH_BYTES_MAX, this.totalBytes() / (2 * Math.max(1, this.loops)));
  }
}

/** One gateway's part of a mirror's rate limit. */
export class RateLimit {
  bytesPerSecond = Infinity;
  #paidUntilMs = 0;

  constructor(private readonly clock: Clock) {}

  /** How long the next fetch has to wait. */
  get delayMs(): number {
    return this.bytesPerSecond === Infinity ? 0 : Math.max(0, this.#paidUntilMs - this.clock.monotonicMs());
  }

  /** The size of a fetch by one of `loops`, if the memory allows `allowedBytes`. */
  fetchBytes(allowedBytes: number, loops: number): number {
    const burstBytes = (this.bytesPerSecond * BURST_MS) / 1000 / loops;
    return Math.floor(Math.max(FETCH_BYTES_MIN, Math.min(allowedBytes, burstBytes)));
  }

  count(bytes: number): void {
    const fromMs = Math.max(this.#paidUntilMs, this.clock.monotonicMs() - BURST_MS);
    this.#paidUntilMs = fromMs + (1000 * bytes) / this.bytesPerSecond;
  }
}
