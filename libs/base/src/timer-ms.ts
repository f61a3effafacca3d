/** The longest delay of Node's timers: nearly 25 days. */
export const TIMER_MS_MAX = 2 ** 31 - 1;

/**
 * Limits a delay for Node's timers: `setTimeout`, `setInterval` and `AbortSignal.timeout` fire at once if it exceeds
 * TIMER_MS_MAX, and a timer prints a warning if it is negative, as the time until a passed deadline is.
 * Apply it to every time that a client or a configuration chooses; longer ones end after 25 days.
 */
export function timerMs(delayMs: number): number {
  return Math.max(0, Math.min(delayMs, TIMER_MS_MAX));
}

/**
 * The delay for a timer that must not fire before `delayMs` is over, because a client can measure it. Node's timers
 * count from the last whole millisecond, so they fire up to one millisecond early.
 */
export function atLeastMs(delayMs: number): number {
  return delayMs > 0 ? Math.ceil(delayMs) + 1 : 0;
}
