import { BoundedMap } from "@moldau/base";

const WINDOW_MS = 60_000;
const KEYS_MAX = 10_000;

/** Counts attempts by key, in windows of a minute. */
export class Attempts {
  private readonly windows = new BoundedMap<string, { count: number; endMs: number }>(KEYS_MAX);

  constructor(private readonly limit: number) {}

  /** How long the key has to wait for its next attempt; 0 if it need not. */
  waitMs(key: string, nowMs: number): number {
    const window = this.windows.get(key);
    return window !== undefined && window.count >= this.limit ? Math.max(0, window.endMs - nowMs) : 0;
  }

  /**
   * Counts an attempt before its outcome is known, so that parallel ones count too. Returns the function that takes it
   * back.
   */
  count(key: string, nowMs: number): () => void {
    if ((this.windows.get(key)?.endMs ?? 0) <= nowMs) {
      this.windows.set(key, { count: 0, endMs: nowMs + WINDOW_MS });
    }
    const window = this.windows.get(key)!;
    window.count++;
    return () => void window.count--;
  }
}
