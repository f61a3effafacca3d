import type { SampledSum } from "./sampled-sum";

/** The longest throttle time, which fits into the field of a response and into a timer. Unit: ms. */
export const THROTTLE_MS_MAX = 2 ** 31 - 1;

/**
 * How long nothing may be added until a rate is back at its limit: for rate O, limit T and window W it is the X with O * W / (W +
 * X) = T. 0 if the limit is not exceeded. Unit: ms. Source: Kafka's QuotaUtils.throttleTime.
 */
export function throttleTimeMs(rate: SampledSum, limit: number, nowMs: number): number {
  const measured = rate.rate(nowMs);
  if (measured <= limit) return 0;
  return Math.min(THROTTLE_MS_MAX, Math.round(((measured - limit) / limit) * rate.windowMs(nowMs)));
}
