import { timerMs } from "@moldau/base";
import { sleep } from "@moldau/timers";

export interface Schedule {
  /** The pause after a round, unless `wake` ends it. */
  readonly intervalMs: number;
  /** The part of that pause which `wake` does not end. */
  readonly gapMs?: number;
  readonly signal: AbortSignal;
  readonly onError: (error: unknown) => void;
}

/** Runs rounds of work one after another, beginning at once, until its signal is aborted. */
export class Periodic {
  #isDue = false;
  #endPause: (() => void) | undefined;

  constructor(round: () => Promise<void>, schedule: Schedule) {
    schedule.signal.addEventListener("abort", () => this.wake());
    // A round may use its owner, which is still being constructed.
    queueMicrotask(() => void this.#run(round, schedule));
  }

  /** Makes the next round due, also if one is running. */
  wake(): void {
    this.#isDue = true;
    this.#endPause?.();
  }

  async #run(round: () => Promise<void>, { intervalMs, gapMs = 0, signal, onError }: Schedule): Promise<void> {
    while (!signal.aborted) {
      this.#isDue = false;
      await round().catch((error: unknown) => signal.aborted || onError(error));
      if (gapMs > 0) await sleep(gapMs, { signal });
      if (this.#isDue || signal.aborted) continue;
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, timerMs(intervalMs - gapMs));
        this.#endPause = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
  }
}
