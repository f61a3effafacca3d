export interface Backoff {
  readonly firstMs: number;
  readonly maxMs: number;
  /** Default: 2. */
  readonly factor?: number;
}

const JITTER = 0.2;

/**
 * The pause before a retry, which grows from `firstMs` to `maxMs`. Jitter shortens it by up to 20%, also at the maximum, so that
 * callers that failed together do not retry together (KIP-580).
 * @param retries 0 before the first retry
 * @param random in [0, 1). Drivers pass `Math.random()`, which the simulation seeds.
 */
export function backoffMs({ firstMs, maxMs, factor = 2 }: Backoff, retries: number, random: number): number {
  // The power becomes infinite in a long outage, and its product with 0 would be NaN.
  const fullMs = firstMs === 0 ? 0 : Math.min(maxMs, firstMs * factor ** retries);
  return Math.round(fullMs * (1 - JITTER * random));
}
