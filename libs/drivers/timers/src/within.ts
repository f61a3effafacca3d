import type { Timer, Timers } from "@moldau/base";
import { systemClock } from "./system-clock";

/** Waits for `work` at most `timeoutMs`, and returns `otherwise` after that. The work itself continues. */
export function within<T, U>(timeoutMs: number, work: Promise<T>, otherwise: U, clock?: Timers): Promise<T | U> {
  return race(timeoutMs, work, () => otherwise, clock);
}

/** Works like `within`, but rejects with the error that `late` returns. */
export function withinOrThrow<T>(timeoutMs: number, work: Promise<T>, late: () => Error, clock?: Timers): Promise<T> {
  return race<T, never>(timeoutMs, work, () => Promise.reject(late()), clock);
}

async function race<T, U>(
  timeoutMs: number,
  work: Promise<T>,
  onTimeout: () => U | Promise<U>,
  clock: Timers = systemClock,
): Promise<T | U> {
  let timer: Timer | undefined;
  const timeout = new Promise<U>((resolve) => {
    timer = clock.after(timeoutMs, () => resolve(onTimeout()));
  });
  try {
    return await Promise.race([work, timeout]);
  } finally {
    timer?.cancel();
  }
}
