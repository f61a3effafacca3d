import { setTimeout as delay } from "node:timers/promises";
import { forEachLimited } from "@moldau/timers";

/** How a caller follows and stops long work. */
export interface Watcher {
  /** Ends the work with the signal's reason. The same call continues from there. */
  signal?: AbortSignal;
  /** Unit: records, or offsets where records are not counted yet. */
  onProgress?(done: number, total: number): void;
  /** Something was left out, or needs attention. */
  onWarning?(text: string): void;
}

/** The number of partitions, files or requests that are handled at a time. With the size of a file, it bounds memory. */
const ITEMS_AT_ONCE = 4;

/** Handles a few items at a time. The first failure stops the others, and is thrown when all have ended. */
export async function forEachAbortable<T>(
  items: readonly T[],
  { signal: outer }: Watcher,
  handle: (item: T, signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const failure = new AbortController();
  const signal = outer ? AbortSignal.any([outer, failure.signal]) : failure.signal;
  await forEachLimited(items, ITEMS_AT_ONCE, async (item) => {
    if (!signal.aborted) await handle(item, signal).catch((error: unknown) => failure.abort(error));
  });
  signal.throwIfAborted();
}

/** Returns the function that counts work as done. */
export function progressOf(watcher: Watcher, total: number): (count: number) => void {
  let done = 0;
  return (count) => {
    done += count;
    watcher.onProgress?.(Math.min(total, done), total);
  };
}

const POLL_MS = 50;
const POLL_TIMEOUT_MS = 30_000;

/** Repeats a call until it returns something. Returns undefined after the timeout. */
export async function pollUntil<T>(
  look: () => Promise<T | false | undefined>,
  { timeoutMs = POLL_TIMEOUT_MS, signal }: { timeoutMs?: number; signal?: AbortSignal },
): Promise<T | undefined> {
  for (const deadlineMs = performance.now() + timeoutMs; ; await delay(POLL_MS)) {
    signal?.throwIfAborted();
    const found = await look();
    if (found) return found;
    if (performance.now() > deadlineMs) return undefined;
  }
}

export function sum<T>(items: readonly T[], of: (item: T) => number): number {
  return items.reduce((total, item) => total + of(item), 0);
}
