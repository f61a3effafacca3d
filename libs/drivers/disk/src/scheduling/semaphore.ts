/** Limits how many pieces of work run at a time; the others wait in their order. */
export class Semaphore {
  #free: number;
  /** A queue of two stacks, because `shift` copies an array with tens of thousands of entries. */
  #arrived: (() => void)[] = [];
  #next: (() => void)[] = [];

  constructor(atOnce: number) {
    this.#free = atOnce;
  }

  /** Runs `work` when it is its turn, and lets the next one begin when it ends, successfully or not. */
  async run<T>(work: () => Promise<T>): Promise<T> {
    if (this.#free > 0) this.#free--;
    else await new Promise<void>((resolve) => this.#arrived.push(resolve));
    try {
      return await work();
    } finally {
      // The slot passes directly to the next one, so that no newer call can take it.
      if (this.#next.length === 0) [this.#next, this.#arrived] = [this.#arrived.reverse(), this.#next];
      const next = this.#next.pop();
      if (next === undefined) this.#free++;
      else next();
    }
  }
}
