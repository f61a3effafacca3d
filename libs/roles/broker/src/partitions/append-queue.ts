/** Finished entries are removed from the waiting list once there are this many of them. */
const COMPACT_FROM = 1_000;

/**
 * Keeps a partition's appends in order. Nearly all of them run at once; if one takes time, the later ones queue behind it.
 */
export class AppendQueue {
  #isHeld = false;
  /** Waiting appends; `#next` is the index of the first that has not run. */
  #waiting: (() => void)[] | undefined;
  #next = 0;

  get isFree(): boolean {
    return !this.#isHeld;
  }

  /** Runs an append when all earlier ones are done. */
  enter(run: () => void): void {
    if (this.#isHeld) (this.#waiting ??= []).push(run);
    else run();
  }

  /** Reserves a place for an append that begins later; the returned function runs it there. */
  reserve(): (run: () => void) => void {
    let isDue = false;
    let begin: (() => void) | undefined;
    this.enter(() => {
      if (begin) return begin();
      this.hold();
      isDue = true;
    });
    return (run) => {
      if (isDue) this.release(run);
      else begin = run;
    };
  }

  /** Makes later appends wait until `release`. The running append calls this if it has to continue asynchronously. */
  hold(): void {
    this.#isHeld = true;
  }

  /** Runs `last`, the final step of the append that called `hold`, and then the appends that have been waiting. */
  release(last: () => void): void {
    this.#isHeld = false;
    last();
    while (!this.#isHeld && this.#waiting !== undefined) {
      const waiting = this.#waiting;
      const run = waiting[this.#next];
      // The closure may hold a request's bytes.
      waiting[this.#next++] = nothing;
      if (run === undefined) {
        this.#waiting = undefined;
        this.#next = 0;
        return;
      }
      if (this.#next >= COMPACT_FROM && this.#next * 2 >= waiting.length) {
        waiting.splice(0, this.#next);
        this.#next = 0;
      }
      run();
    }
  }
}

function nothing(): void {}
