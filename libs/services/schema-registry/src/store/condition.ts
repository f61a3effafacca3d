import { timerMs } from "@moldau/base";

/** Lets callers wait for a state, with a time limit. */
export class Condition {
  private readonly checks = new Set<() => void>();

  /** Resolves when `holds` does, now or at a `notify`, and at the latest after `ms`. */
  until(holds: () => boolean, ms: number): Promise<void> {
    if (holds()) return Promise.resolve();
    return new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(timer);
        this.checks.delete(check);
        resolve();
      };
      const check = (): void => void (holds() && end());
      const timer = setTimeout(end, timerMs(ms)).unref();
      this.checks.add(check);
    });
  }

  notify(): void {
    for (const check of this.checks) check();
  }
}
