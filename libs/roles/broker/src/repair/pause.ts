import { offAbort, onAbort, timerMs } from "@moldau/base";

/** Resolves after the delay, or as soon as the signal is aborted. It does not keep the process alive. */
export function pause(ms: number, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer);
      offAbort(signal, end);
      resolve();
    };
    const timer = setTimeout(end, timerMs(ms));
    timer.unref();
    onAbort(signal, end);
  });
}
