/**
 * Memory that is in use until something has ended: a response was sent, or bytes were written. Each registered function is called
 * exactly once, and at once if that end has already come.
 */
export class Lent {
  #giveBacks: (() => void)[] | undefined;
  #isOver = false;

  get isEmpty(): boolean {
    return this.#giveBacks === undefined;
  }

  /** Registers a function that returns a piece of memory to its owner. */
  lend(giveBack: () => void): void {
    if (this.#isOver) giveBack();
    else if (this.#giveBacks === undefined) this.#giveBacks = [giveBack];
    else this.#giveBacks.push(giveBack);
  }

  /** Declares that the memory is no longer used, and calls the registered functions. */
  giveBack(): void {
    this.#isOver = true;
    const giveBacks = this.#giveBacks;
    this.#giveBacks = undefined;
    if (giveBacks !== undefined) for (const each of giveBacks) each();
  }
}
