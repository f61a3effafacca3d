import { timerMs } from "@moldau/base";

/** A condition variable with a timeout. */
export class Condition {
  private readonly checks = new Set<() => void>();

  /** Resolves when `holds` returns true, immediately or at a `notify`, or else after `timeoutMs`. */
  until(holds: () => boolean, timeoutMs: number): Promise<void> {
    if (holds()) return Promise.resolve();
    return new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(timer);
        this.checks.delete(check);
        resolve();
      };
      const check = (): void => void (holds() && end());
      const timer = setTimeout(end, timerMs(timeoutMs)).unref();
      this.checks.add(check);
    });
  }

  notify(): void {
    for (const check of this.checks) check();
  }
}
