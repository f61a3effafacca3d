const QUIET_MS = 200;
const WAIT_MS_MAX = 2_000;

/** Lets views that are created together start together, so that their tables are read once. */
export class Gathering {
  /** When the first and the last waiting view arrived, and their number. */
  private waiting: { firstMs: number; lastMs: number; count: number } | undefined;

  /** How soon `isComplete` should be called again. Undefined if no view waits. */
  get checkMs(): number | undefined {
    return this.waiting && QUIET_MS / 4;
  }

  /** Whether the `count` waiting views should start now, because no more have arrived for a while, or the first has waited long enough. */
  isComplete({ count, expectsMore }: { count: number; expectsMore: boolean }, nowMs: number): boolean {
    const waiting = (this.waiting ??= { firstMs: nowMs, lastMs: nowMs, count });
    if (count > waiting.count || expectsMore) Object.assign(waiting, { lastMs: nowMs, count });
    const isDue = nowMs >= Math.min(waiting.lastMs + QUIET_MS, waiting.firstMs + WAIT_MS_MAX);
    if (isDue || count === 0) this.waiting = undefined;
    return isDue && count > 0;
  }
}
