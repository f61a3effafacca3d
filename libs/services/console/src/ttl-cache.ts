const KEEP_MS = 3_000;
const ENTRIES_MAX = 256;

/**
 * Caches results for a few seconds, so that the parts of a page and the keystrokes in a filter share one request to the
 * cluster.
 */
export class TtlCache {
  private readonly entries = new Map<string, Promise<unknown>>();

  get<T>(key: string, load: () => Promise<T>): Promise<T> {
    const known = this.entries.get(key);
    if (known !== undefined) return known as Promise<T>;
    const answer = load();
    if (this.entries.size >= ENTRIES_MAX) return answer;
    this.entries.set(key, answer);
    const forget = () => void (this.entries.get(key) === answer && this.entries.delete(key));
    answer.then(() => setTimeout(forget, KEEP_MS).unref(), forget);
    return answer;
  }

  clear(): void {
    this.entries.clear();
  }
}
