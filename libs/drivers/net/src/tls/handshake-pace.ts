/** The handshakes of this many seconds may begin at the same time. */
const BURST_SECONDS = 0.05;

/**
 * Spreads handshakes over time, since each takes about a millisecond of CPU that the requests of other connections wait for. Clients above
 * the rate wait without being read.
 */
export class HandshakePace {
  private nextMs = -Infinity;

  /** How long the next handshake has to wait. Each call takes one place. Unit: ms. */
  delayMs(nowMs: number, perSecond: number): number {
    const dueMs = Math.max(this.nextMs, nowMs - 1000 * BURST_SECONDS);
    this.nextMs = dueMs + 1000 / perSecond;
    return Math.max(0, dueMs - nowMs);
  }
}
