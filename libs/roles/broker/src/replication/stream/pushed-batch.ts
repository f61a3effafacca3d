import type { BatchRange } from "@moldau/partition";

/**
 * An appended batch that streams send from the producer's memory, at the end of the event-loop iteration. The append must not
 * complete before that, because its caller then reuses the memory.
 */
export class PushedBatch implements BatchRange {
  readonly sizeBytes: number;
  #borrowers = 0;
  #onFree: (() => void) | undefined;

  constructor(
    readonly bytes: Uint8Array,
    readonly fromOffset: number,
    readonly endOffset: number,
  ) {
    this.sizeBytes = bytes.length;
  }

  borrow(): void {
    this.#borrowers++;
  }

  giveBack(): void {
    if (--this.#borrowers === 0) this.#onFree?.();
  }

  /** Calls `done` when no stream reads the bytes any more; usually at once. */
  whenFree(done: () => void): void {
    if (this.#borrowers === 0) done();
    else this.#onFree = done;
  }
}
