/** How long all queries together may work in one event-loop iteration. */
const SLICE_MS = 2;

/** Shares the event loop between queries, in order of arrival, and leaves the rest of the process its turn. */
export class TimeSlices {
  /** Undefined until a query works in this iteration. */
  private endMs: number | undefined;
  private readonly waiting = new Set<() => void>();

  get isOver(): boolean {
    if (this.endMs !== undefined) return performance.now() >= this.endMs;
    this.begin();
    return false;
  }

  /** Resolves in a later slice. Call it only if `isOver`. */
  next(): Promise<void> {
    return new Promise((resolve) => this.waiting.add(resolve));
  }

  private begin(): void {
    this.endMs = performance.now() + SLICE_MS;
    setImmediate(() => void this.resume());
  }

  private async resume(): Promise<void> {
    this.endMs = undefined;
    for (const resolve of this.waiting) {
      if (this.isOver) return;
      this.waiting.delete(resolve);
      resolve();
      // The query continues through a few nested awaits, and must do so before the time is read again.
      for (let depth = 0; depth < 4; depth++) await Promise.resolve();
    }
  }
}
