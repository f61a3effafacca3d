import type { SampleOptions } from "./sampled-sum";
import { THROTTLE_MS_MAX } from "./throttle-time";

/**
 * A token bucket that can be overdrawn. It starts full, refills at a constant rate, and holds the tokens of a whole window. While
 * it is above zero, a client may take any number of tokens; after that it has to wait until the bucket is above zero again.
 * Source: TokenBucket of kafka-clients, KIP-599.
 */
export class TokenBucket {
  /** Infinity until the first use, which fills the bucket. */
  private tokensLeft = Infinity;
  private refilledMs = 0;

  constructor(private readonly options: SampleOptions) {}

  /** Remaining tokens with a limit of `limit` per second; negative while overdrawn. */
  tokens(limit: number, nowMs: number): number {
    const { samples, sampleMs } = this.options;
    const capacity = (samples * sampleMs * limit) / 1000;
    const refill = this.tokensLeft === Infinity ? 0 : (limit * (nowMs - this.refilledMs)) / 1000;
    this.tokensLeft = Math.min(capacity, this.tokensLeft + refill);
    this.refilledMs = nowMs;
    return this.tokensLeft;
  }

  take(count: number, limit: number, nowMs: number): void {
    this.tokens(limit, nowMs);
    this.tokensLeft -= count;
  }

  /** Time until the bucket is no longer overdrawn. Unit: ms. */
  throttleTimeMs(limit: number, nowMs: number): number {
    const left = this.tokens(limit, nowMs);
    return left < 0 ? Math.min(THROTTLE_MS_MAX, Math.round((-left / limit) * 1000)) : 0;
  }
}
