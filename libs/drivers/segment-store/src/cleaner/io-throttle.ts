/** Shorter waits are skipped, and added to the next one. */
const LEAST_WAIT_MS = 20;

/**
 * Limits how much all compaction rounds together read and write per second. At most one second of unused allowance is saved up. Source:
 * LogCleaner's Throttler.
 */
export class IoThrottle {
  bytesPerSecond: number;
  /** The time at which everything so far is within the limit (ms). */
  #paidUntilMs = 0;

  /** `bytesPerSecond` is Infinity if there is no limit. */
  constructor(bytesPerSecond: number) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /** Records bytes that were read or written; returns how many milliseconds to wait before the next ones. */
  spend(bytes: number, nowMs: number): number {
    if (!(this.bytesPerSecond > 0) || this.bytesPerSecond >= Number.MAX_SAFE_INTEGER) return 0;
    const from = Math.max(this.#paidUntilMs, nowMs - 1_000);
    this.#paidUntilMs = from + (bytes * 1_000) / this.bytesPerSecond;
    const aheadMs = this.#paidUntilMs - nowMs;
    return aheadMs < LEAST_WAIT_MS ? 0 : aheadMs;
  }
}
