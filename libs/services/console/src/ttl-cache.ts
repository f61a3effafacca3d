import { timerMs } from "@moldau/base";

const KEEP_MS = 3_000;
const COSTLY_KEEP_MS_MAX = 60_000;
const ENTRIES_MAX = 256;

/**
 * Caches results for a few seconds, so that the parts of a page and the keystrokes in a filter share one request to the
 * cluster.
 */
export class TtlCache {
  private readonly entries = new Map<string, Promise<unknown>>();

  /** A result that `isCostly` is kept for ten times as long as it took to load, up to a minute. */
  get<T>(key: string, load: () => Promise<T>, { isCostly = false } = {}): Promise<T> {
    const known = this.entries.get(key);
    if (known !== undefined) return known as Promise<T>;
    const startMs = performance.now();
    const answer = load();
    if (this.entries.size >= ENTRIES_MAX) return answer;
    this.entries.set(key, answer);
    const forget = () => void (this.entries.get(key) === answer && this.entries.delete(key));
    const extraMs = () => (isCostly ? Math.min(COSTLY_KEEP_MS_MAX, 10 * (performance.now() - startMs)) : 0);
    answer.then(() => setTimeout(forget, timerMs(Math.max(KEEP_MS, extraMs()))).unref(), forget);
    return answer;
  }

  clear(): void {
    this.entries.clear();
  }
}
