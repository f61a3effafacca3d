import { backoffMs, timerMs } from "@moldau/base";

const RETRY_MS_MIN = 250;
const RETRY_MS_MAX = 60_000;

/**
 * Runs a step that brings something in line with its desired state, one run at a time. A step that rejects is repeated
 * after growing pauses, and a step that resolves with a number is repeated after that many milliseconds.
 */
export class Reconciler {
  private isRunning = false;
  private isWanted = false;
  private isClosed = false;
  private failures = 0;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly step: () => Promise<number | undefined>,
    private readonly onError: (error: Error) => void,
    private readonly retryMsMax = RETRY_MS_MAX,
  ) {}

  /** Runs the step after the current synchronous work, or once more after the run in progress. */
  wake(): void {
    this.isWanted = true;
    if (this.isRunning) return;
    this.isRunning = true;
    queueMicrotask(() => void this.run());
  }

  close(): void {
    this.isClosed = true;
    clearTimeout(this.timer);
  }

  private async run(): Promise<void> {
    let nextMs: number | undefined;
    clearTimeout(this.timer);
    while (this.isWanted && !this.isClosed) {
      this.isWanted = false;
      try {
        nextMs = await this.step();
        this.failures = 0;
      } catch (error) {
        if (!this.isClosed) this.onError(error as Error);
        nextMs = backoffMs({ firstMs: RETRY_MS_MIN, maxMs: this.retryMsMax }, this.failures++, Math.random());
      }
    }
    this.isRunning = false;
    if (nextMs !== undefined && !this.isClosed) this.timer = setTimeout(() => this.wake(), timerMs(nextMs)).unref();
  }
}
