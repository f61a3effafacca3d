import { timerMs } from "@moldau/base";

/** Waits for `work` at most `timeoutMs`, and returns `otherwise` after that. The work itself continues. */
export async function within<T, U>(timeoutMs: number, work: Promise<T>, otherwise: U): Promise<T | U> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<U>((resolve) => (timer = setTimeout(() => resolve(otherwise), timerMs(timeoutMs))));
  try {
    return await Promise.race([work, timeout]);
  } finally {
    clearTimeout(timer);
  }
}
