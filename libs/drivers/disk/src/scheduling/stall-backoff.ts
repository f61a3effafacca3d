/** An operation in memory takes microseconds; one that took this long has waited for the disk. */
const SLOW_MS = 20;
/**
 * A thread also stands still while another process, a container's CPU limit or a virtual machine's host has its processor. A shorter
 * delay after `QUICK_IN_ROW` quick operations counts as such a preemption, because a slow disk would delay the next operations too.
 */
const PREEMPTED_MS = 100;
const QUICK_IN_ROW = 100;
const SHORTEST_REST_MS = 1_000;
const LONGEST_REST_MS = 60_000;
/** After this long without a slow operation, the pause starts at its minimum again. */
const FORGET_MS = 120_000;

/** Pauses synchronous disk operations after one that had to wait for the disk, longer each time. */
export class StallBackoff {
  #untilMs = 0;
  #restMs = SHORTEST_REST_MS;
  #slowAtMs = -Infinity;
  #quickInRow = 0;

  isOver(nowMs: number): boolean {
    return nowMs >= this.#untilMs;
  }

  /** Records a synchronous operation that ended at `nowMs`. */
  took(durationMs: number, nowMs: number): void {
    const isHarmless = durationMs < (this.#quickInRow >= QUICK_IN_ROW ? PREEMPTED_MS : SLOW_MS);
    this.#quickInRow = durationMs < SLOW_MS ? this.#quickInRow + 1 : 0;
    if (isHarmless) return;
    this.#restMs = nowMs - this.#slowAtMs > FORGET_MS ? SHORTEST_REST_MS : Math.min(LONGEST_REST_MS, 2 * this.#restMs);
    this.#slowAtMs = nowMs;
    this.#untilMs = nowMs + this.#restMs;
  }
}
