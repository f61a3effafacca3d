/** How often a worker looks at its jobs when nothing else happens. */
export const TICK_MS = 100;

/** Measures for how long handlers block the event loop. */
export class LoopWatch {
  /** The longest block so far. */
  longestMs = 0;
  /** The sum of the blocks at whose end a job has finished, and which were therefore probably its work. */
  ofEndedJobsMs = 0;
  #chargedAtMs = 0;
  #earlierMs = 0;
  #aliveAtMs = Infinity;

  /** Call it from a timer or after I/O, at least once in `TICK_MS`. */
  noteAlive(nowMs: number): void {
    this.longestMs = Math.max(this.longestMs, this.blockedMs(nowMs));
    this.#earlierMs = this.totalMs(nowMs);
    this.#aliveAtMs = nowMs;
  }

  noteJobEnded(nowMs: number): void {
    if (this.blockedMs(nowMs) === 0) return;
    this.ofEndedJobsMs += nowMs - Math.max(this.#aliveAtMs, this.#chargedAtMs);
    this.#chargedAtMs = nowMs;
  }

  /** The least duration of the present block. */
  blockedMs(nowMs: number): number {
    return Math.max(0, nowMs - this.#aliveAtMs - TICK_MS);
  }

  totalMs(nowMs: number): number {
    return this.#earlierMs + this.blockedMs(nowMs);
  }
}
