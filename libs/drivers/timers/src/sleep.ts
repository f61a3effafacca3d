import { offAbort, onAbort, type Timers } from "@moldau/base";
import { systemClock } from "./system-clock";

export interface SleepOptions {
  /** An abort ends the sleep early, without an error. */
  readonly signal?: AbortSignal | undefined;
  /** With false, the sleep does not keep the process alive. */
  readonly ref?: boolean;
  readonly clock?: Timers | undefined;
}

/** Resolves after the delay. Unlike Node's `timers/promises`, it uses a clock, which the simulation and tests replace. */
export function sleep(delayMs: number, { signal, ref = true, clock = systemClock }: SleepOptions = {}): Promise<void> {
  if (signal?.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const end = (): void => {
      timer.cancel();
      if (signal) offAbort(signal, end);
      resolve();
    };
    const timer = clock.after(delayMs, end);
    if (!ref) timer.unref();
    if (signal) onAbort(signal, end);
  });
}
