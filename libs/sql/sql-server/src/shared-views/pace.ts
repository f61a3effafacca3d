import { setImmediate as nextIteration } from "node:timers/promises";

const SLICE_MS = 10;

/** Lets requests and heartbeats run during long work, and ends that work when its owner stops. */
export class Pace {
  private endMs = 0;

  constructor(readonly signal: AbortSignal) {}

  get isDue(): boolean {
    return performance.now() > this.endMs;
  }

  /** @throws the reason of the signal */
  async pause(): Promise<void> {
    await nextIteration();
    this.signal.throwIfAborted();
    this.endMs = performance.now() + SLICE_MS;
  }

  async exhaust(work: Iterable<unknown> | undefined): Promise<void> {
    for (const _step of work ?? []) if (this.isDue) await this.pause();
  }
}
