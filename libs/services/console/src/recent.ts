const KEEP_MS = 3_000;
const ENTRIES_MAX = 256;

/** Answers of the last seconds. The parts of a page, and the keystrokes of a filter, share one question to the cluster. */
export class Recent {
  private readonly answers = new Map<string, Promise<unknown>>();

  get<T>(key: string, ask: () => Promise<T>): Promise<T> {
    const known = this.answers.get(key);
    if (known !== undefined) return known as Promise<T>;
    const answer = ask();
    if (this.answers.size >= ENTRIES_MAX) return answer;
    this.answers.set(key, answer);
    const forget = () => void (this.answers.get(key) === answer && this.answers.delete(key));
    answer.then(() => setTimeout(forget, KEEP_MS).unref(), forget);
    return answer;
  }

  clear(): void {
    this.answers.clear();
  }
}
