const LOGS_PER_ITERATION = 100;

/** Spreads work on thousands of logs over event-loop iterations, so that requests and heartbeats are served in between. */
export class LogPacer {
  #count = 0;
  #iteration: Promise<void> | undefined;

  /** Await this before the work on each log. Callers continue in their order. */
  next(): Promise<void> | undefined {
    if (++this.#count % LOGS_PER_ITERATION === 0) {
      const before = this.#iteration;
      this.#iteration = (async () => {
        await before;
        await new Promise((resolve) => setImmediate(resolve));
      })();
    }
    return this.#iteration;
  }
}
