import type { Now } from "./settings";

/**
 * Holds new batches back until their timestamp plus the group's delay. Producers choose the timestamps, and one timestamp in the
 * future would stop the partition. So a batch is also due when it has been readable for the delay.
 */
export class DeliveryDelay {
  /** When the next new batch is due; Infinity if no batch is held back. Unit: monotonic ms. */
  dueMs = Infinity;
  /** The log was readable up to `offset` at `monotonicMs`. */
  #seen = { offset: -1, monotonicMs: 0 };

  get isHolding(): boolean {
    return this.dueMs !== Infinity;
  }

  /** Whether the batch at `offset` has to wait. If so, `dueMs` is set until `reset` is called. */
  holds(
    batch: { offset: number; timestampMs: number; readableOffset: number },
    delayMs: number,
    { monotonicMs, wallMs }: Now,
  ): boolean {
    const byTimestampMs = monotonicMs + (batch.timestampMs + delayMs - wallMs);
    // A batch without a timestamp has -1.
    if (batch.timestampMs >= 0 && byTimestampMs <= monotonicMs) return false;
    if (batch.offset >= this.#seen.offset) this.#seen = { offset: batch.readableOffset, monotonicMs };
    const dueMs = Math.min(batch.timestampMs < 0 ? Infinity : byTimestampMs, this.#seen.monotonicMs + delayMs);
    if (dueMs <= monotonicMs) return false;
    this.dueMs = dueMs;
    return true;
  }

  reset(): void {
    this.dueMs = Infinity;
  }
}
