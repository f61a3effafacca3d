/** Unused rate is saved for this long, because a throttled follower tries again only after its fetch wait. */
const SAVED_SECONDS = 2;

/**
 * A token bucket. Unlike `ReplicationThrottle`, it does not forget a large read after a window, so the average rate stays below
 * any limit. A new limit also applies to the bytes that are still owed.
 */
export class StrictThrottle {
  /** Bytes per second. */
  limit = 1;
  #creditBytes = 0;
  #updatedMs: number | undefined;

  record(bytes: number, nowMs: number): void {
    this.#refill(nowMs);
    this.#creditBytes -= bytes;
  }

  isExceeded(nowMs: number): boolean {
    this.#refill(nowMs);
    return this.#creditBytes < 0;
  }

  #refill(nowMs: number): void {
    const seconds = (nowMs - (this.#updatedMs ?? nowMs)) / 1000;
    this.#creditBytes = Math.min(this.#creditBytes + seconds * this.limit, SAVED_SECONDS * this.limit);
    this.#updatedMs = nowMs;
  }
}
