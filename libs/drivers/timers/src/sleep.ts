import { offAbort, onAbort, timerMs } from "@moldau/base";

export interface SleepOptions {
  /** An abort ends the sleep early, without an error. */
  readonly signal?: AbortSignal | undefined;
  /** With false, the sleep does not keep the process alive. */
  readonly ref?: boolean;
}

/** Resolves after the delay. Unlike Node's `timers/promises`, it uses the global timer, which the simulation and tests replace. */
export function sleep(delayMs: number, { signal, ref = true }: SleepOptions = {}): Promise<void> {
  if (signal?.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      if (signal) offAbort(signal, end);
      resolve();
    };
    const timer = setTimeout(end, timerMs(delayMs));
    if (!ref) timer.unref();
    if (signal) onAbort(signal, end);
  });
}
