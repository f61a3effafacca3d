/** Limits the number of pending promises, and waits for all of them at the end. */
export class PendingWork {
  private count = 0;
  private wake: (() => void) | undefined;

  /** `max` limits the promises. The client limits only bytes, but a small record's promise takes more memory than the record. */
  constructor(private readonly max = 20_000) {}

  /** Adds a promise that never rejects. Returns a promise to wait for if the limit is reached, else undefined. */
  add(work: Promise<void>): Promise<void> | undefined {
    this.count++;
    void work.then(() => {
      this.count--;
      if (this.count === 0 || this.count <= this.max / 2) this.wake?.();
    });
    return this.count < this.max ? undefined : this.changed();
  }

  async all(): Promise<void> {
    while (this.count > 0) await this.changed();
  }

  private async changed(): Promise<void> {
    await new Promise<void>((resolve) => (this.wake = resolve));
    this.wake = undefined;
  }
}
