import type { TimeSource } from "@moldau/base";

/** How fast the clock approaches the wall clock, as a share of the time that passes. */
const SLEW = 0.1;

/**
 * Milliseconds since the epoch that never jump: monotonic time that slowly approaches the wall clock. It is used for sessions and
 * rebalances, so that setting the system clock does not remove all members from their groups.
 */
export function steadyClock(clock: TimeSource): () => number {
  let monotonicMs = clock.monotonicMs();
  let steadyMs = clock.nowMs();
  return () => {
    const passedMs = clock.monotonicMs() - monotonicMs;
    monotonicMs += passedMs;
    steadyMs += passedMs;
    const behindMs = clock.nowMs() - steadyMs;
    const mostMs = passedMs * SLEW;
    steadyMs += Math.max(-mostMs, Math.min(mostMs, behindMs));
    return Math.round(steadyMs);
  };
}
