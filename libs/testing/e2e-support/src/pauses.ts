// The two reasons for which a test may pause for a fixed time. In both cases the test must pass however much longer the pause
// takes, and however little other work gets done during it. To wait for something to happen, use `until`.
import { setTimeout as delay } from "node:timers/promises";

/** Gives something that must not happen the time to happen. Wait for what must happen first. */
export function quietPeriod(durationMs: number): Promise<void> {
  return delay(durationMs);
}

/** A delay that is the test's input: a slow handler, a late message, or the pace of a producer. */
export function simulateDelay<T = void>(durationMs: number, result?: T): Promise<T> {
  return delay(durationMs, result);
}
