import { setTimeout as delay } from "node:timers/promises";

export interface Patience {
  readonly timeoutMs?: number;
  /** The pause between two attempts. */
  readonly intervalMs?: number;
}

/** Ends only what hangs: a busy machine may be many times slower than an idle one. */
export const TIMEOUT_MS = 240_000;

/** Polls until `look` returns something truthy, and returns it. An error of `look` ends the wait at once. */
export async function until<T>(
  what: string,
  look: () => Promise<T | false | undefined> | T | false | undefined,
  { timeoutMs = TIMEOUT_MS, intervalMs = 50 }: Patience = {},
): Promise<T> {
  for (const deadlineMs = performance.now() + timeoutMs; ; await delay(intervalMs)) {
    const found = await look();
    if (found) return found;
    if (performance.now() > deadlineMs) throw new Error(`timed out after ${timeoutMs / 1000} s waiting until ${what}`);
  }
}

/** Repeats `attempt` until it does not throw, and returns its result. @throws its last error */
export async function eventually<T>(
  attempt: () => Promise<T> | T,
  { timeoutMs = TIMEOUT_MS, intervalMs = 250 }: Patience = {},
): Promise<T> {
  for (const deadlineMs = performance.now() + timeoutMs; ; await delay(intervalMs)) {
    try {
      return await attempt();
    } catch (error) {
      if (performance.now() > deadlineMs) throw error;
    }
  }
}
