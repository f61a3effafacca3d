import type { BatchRange } from "@moldau/partition";

/**
 * An appended batch that streams send from the producer's memory, later in the same event-loop iteration. The append must not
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

  /** Whether a stream still has to read the bytes. */
  get isBorrowed(): boolean {
    return this.#borrowers > 0;
  }

  /** Calls `done` when the last stream has given the batch back. Call it only while the batch is borrowed. */
  whenFree(done: () => void): void {
    this.#onFree = done;
  }
}
