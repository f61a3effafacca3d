/** Limits how many calls run at a time. The others wait in their order. */
export class Semaphore {
  readonly #limit: () => number;
  #running = 0;
  /** The waiting calls are a queue of two stacks, because `shift` copies an array with tens of thousands of entries. */
  #arrived: (() => void)[] = [];
  #next: (() => void)[] = [];

  /** A function gives a limit that may change. It is read when a call arrives or ends. */
  constructor(limit: number | (() => number)) {
    this.#limit = typeof limit === "number" ? () => limit : limit;
  }

  get hasFreeSlot(): boolean {
    return this.#running < this.#limit();
  }

  /** Runs `work` when it is its turn, and lets the next call begin when it ends, successfully or not. */
  async run<T>(work: () => Promise<T>): Promise<T> {
    if (this.hasFreeSlot && !this.#hasWaiting()) this.#running++;
    else await new Promise<void>((resolve) => this.#arrived.push(resolve));
    try {
      return await work();
    } finally {
      this.#running--;
      this.#admitWaiting();
    }
  }

  #hasWaiting(): boolean {
    return this.#next.length > 0 || this.#arrived.length > 0;
  }

  /** A waiting call gets its slot before it resumes, so that no newer call can take the slot. */
  #admitWaiting(): void {
    while (this.hasFreeSlot && this.#hasWaiting()) {
      if (this.#next.length === 0) [this.#next, this.#arrived] = [this.#arrived.reverse(), this.#next];
      this.#running++;
      this.#next.pop()!();
    }
  }
}
