// A parent is a trace context in which a caller has already decided to sample.
import { RecentUsage } from "./recent-usage";

/**
 * A token bucket for following the sampling decisions of callers, which would otherwise decide how much CPU time tracing takes.
 * The less a caller has recently taken, the more it may overdraw the bucket. The heaviest caller may not, and so waits until the debt
 * is repaid: the rate holds, and light callers lose nothing to it.
 */
export class ParentBudget {
  readonly #usage = new RecentUsage();
  #traces: number;
  #refilledMs = -Infinity;

  /** `limited` counts the requests that may have lost a trace to the limit. */
  constructor(
    readonly tracesPerSecond: number,
    readonly limited: { value: number },
    private readonly burstSeconds = 1,
  ) {
    this.#traces = tracesPerSecond * burstSeconds;
  }

  /** Unit: monotonic ms. */
  refill(nowMs: number): void {
    if (nowMs <= this.#refilledMs) return;
    const earned = ((nowMs - this.#refilledMs) / 1_000) * this.tracesPerSecond;
    this.#refilledMs = nowMs;
    this.#usage.advance(nowMs);
    this.#traces = Math.min(this.tracesPerSecond * this.burstSeconds, this.#traces + earned);
  }

  get hasTrace(): boolean {
    return this.#traces >= 1;
  }

  /** `caller`: its principal or service, its host, its client id or program, and its topic or path. */
  takeTrace(caller?: readonly string[]): boolean {
    const overdraft = caller ? (1 - this.#usage.relativeUsageOf(caller)) * this.tracesPerSecond * this.burstSeconds : 0;
    if (this.#traces + overdraft < 1) return false;
    if (caller) this.#usage.add(caller);
    this.#traces--;
    return true;
  }
}
