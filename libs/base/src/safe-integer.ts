/** The nearest integer that a `number` holds exactly. No real offset, time or producer id lies beyond. */
export function nearestSafeInteger(value: number | bigint): number {
  return Math.max(Number.MIN_SAFE_INTEGER, Math.min(Number(value), Number.MAX_SAFE_INTEGER));
}
