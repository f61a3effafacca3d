import { timerMs } from "@moldau/base";

/**
 * One timer for all shards of a topic, set to the earliest deadline. After it fires, the owner sets it to the next deadline, so
 * postponing a deadline costs nothing here.
 */
export class Alarm {
  private armedForMs = Infinity;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly nowMs: () => number,
    private readonly ring: () => void,
  ) {}

  /** Fires at `atMs` or earlier. */
  noLaterThan(atMs: number): void {
    if (atMs >= this.armedForMs) return;
    this.stop();
    this.armedForMs = atMs;
    const delayMs = timerMs(atMs - this.nowMs());
    this.timer = setTimeout(() => {
      this.armedForMs = Infinity;
      this.ring();
    }, delayMs);
  }

  stop(): void {
    clearTimeout(this.timer);
    this.armedForMs = Infinity;
  }
}
