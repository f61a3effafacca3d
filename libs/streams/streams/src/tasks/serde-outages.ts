import { setTimeout as delay } from "node:timers/promises";
import { isOutage, OUTAGE_RETRY_MS } from "@moldau/extensions";

const WARNING_MS = 60_000;

/** The calls of a topology's serdes that wait for the end of an outage. */
export class SerdeOutages {
  private readonly waits = new Set<{ error: Error }>();
  private warnedMs = -Infinity;

  constructor(private readonly warn: (message: string) => void) {}

  /** The last error of the call that has waited longest. */
  get current(): Error | undefined {
    return this.waits.values().next().value?.error;
  }

  /** Repeats a call that has failed with `error`. Rejects with an error that is no outage, or when the result is no longer needed. */
  async outlast<T>(error: Error, call: () => T | Promise<T>, isNeeded: () => boolean): Promise<T> {
    const wait = { error };
    this.waits.add(wait);
    try {
      for (;;) {
        this.report(wait.error);
        await delay(OUTAGE_RETRY_MS);
        if (!isNeeded()) throw wait.error;
        try {
          return await call();
        } catch (next) {
          if (!isOutage(next)) throw next;
          wait.error = next;
        }
      }
    } finally {
      this.waits.delete(wait);
    }
  }

  private report({ message }: Error): void {
    if (performance.now() - this.warnedMs < WARNING_MS) return;
    this.warnedMs = performance.now();
    this.warn(`Processing waits until a serde works again: ${message}`);
  }
}
