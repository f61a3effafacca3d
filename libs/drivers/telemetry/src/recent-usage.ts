import { BoundedMap } from "@moldau/base";

const HALF_LIFE_MS = 5_000;
const NAMES_MAX = 10_000;
const NAME_LENGTH_MAX = 250;
const FORGOTTEN_BELOW = 0.1;

/**
 * Counts the traces that each caller has recently started, so that `ParentBudget` can favor light callers when its rate
 * limit is reached. The counts halve every five seconds.
 *
 * No single name identifies an application: it may have many client ids or topics, and share any of them with others. A
 * caller's usage is therefore the sum of the counts of its names, such as its principal, host, client id and topic. Each
 * position in that list is counted separately, so all callers must give their names in the same order.
 */
export class RecentUsage {
  readonly #counts = new BoundedMap<string, number>(NAMES_MAX);
  #heaviest = 0;
  #period = 0;

  /** Lets the counts decay up to this time. The owner calls it as time passes. Unit: monotonic ms. */
  advance(nowMs: number): void {
    const period = Math.floor(nowMs / HALF_LIFE_MS);
    if (period <= this.#period) return;
    const factor = 0.5 ** (period - this.#period);
    this.#period = period;
    this.#heaviest *= factor;
    for (const [key, count] of [...this.#counts]) {
      if (count * factor < FORGOTTEN_BELOW) this.#counts.delete(key);
      else this.#counts.set(key, count * factor);
    }
  }

  /**
   * The caller's usage divided by that of the heaviest caller: 0 for a new caller, and 1 for the heaviest. Without any
   * recent usage, every caller is as heavy as the heaviest, and gets 1.
   */
  relativeUsageOf(names: readonly string[]): number {
    return this.#heaviest < FORGOTTEN_BELOW ? 1 : Math.min(1, this.#usageOf(names) / this.#heaviest);
  }

  add(names: readonly string[]): void {
    for (const key of names.map(keyOf)) this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1);
    this.#heaviest = Math.max(this.#heaviest, this.#usageOf(names));
  }

  #usageOf(names: readonly string[]): number {
    return names.reduce((sum, name, i) => sum + (this.#counts.get(keyOf(name, i)) ?? 0), 0);
  }
}

function keyOf(name: string, index: number): string {
  return index + name.slice(0, NAME_LENGTH_MAX);
}
