import type { RetryOptions } from "./api";

/** Ten days: as good as unlimited, and within the 32 bits of Kafka's time limits. */
export const DURATION_MS_MAX = 10 * 86_400_000;
/** Delays after this many retries are taken to be equal. */
const GROWING_RETRIES_MAX = 100;

/** The exponential backoff that the option `retry` describes. */
export class RetryPolicy {
  readonly retries: number;
  /** The sum of all delays. */
  readonly totalMs: number = 0;

  constructor(readonly options: RetryOptions) {
    this.retries = options.retries ?? 5;
    const growing = Math.min(this.retries, GROWING_RETRIES_MAX);
    for (let retry = 0; retry < growing; retry++) this.totalMs += this.delayMs(retry);
    const restMs = (this.retries - growing) * Math.max(1, this.delayMs(growing));
    this.totalMs = Math.min(DURATION_MS_MAX, this.totalMs + restMs);
  }

  /** The delay before a retry, counted from 0. `random` is between 0 and 1. */
  delayMs(retry: number, random = 0.5): number {
    const { initialRetryTime = 300, maxRetryTime = 30_000, multiplier = 2, factor = 0.2 } = this.options;
    const meanMs = initialRetryTime * multiplier ** Math.min(retry, GROWING_RETRIES_MAX);
    return Math.ceil(Math.min(maxRetryTime, meanMs * Math.max(0, 1 + factor * (2 * random - 1))));
  }
}
