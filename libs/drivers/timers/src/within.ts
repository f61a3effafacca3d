import { timerMs } from "@moldau/base";

/** Waits for `work` at most `timeoutMs`, and returns `otherwise` after that. The work itself continues. */
export function within<T, U>(timeoutMs: number, work: Promise<T>, otherwise: U): Promise<T | U> {
  return race(timeoutMs, work, () => otherwise);
}

/** Like `within`, but rejects with the error that `late` returns. */
export function withinOrThrow<T>(timeoutMs: number, work: Promise<T>, late: () => Error): Promise<T> {
  return race<T, never>(timeoutMs, work, () => Promise.reject(late()));
}

async function race<T, U>(timeoutMs: number, work: Promise<T>, onTimeout: () => U | Promise<U>): Promise<T | U> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<U>((resolve) => {
    timer = setTimeout(() => resolve(onTimeout()), timerMs(Math.max(0, timeoutMs)));
  });
  try {
    return await Promise.race([work, timeout]);
  } finally {
    clearTimeout(timer);
  }
}
