/**
 * How long calls wait for a loading shard. Most shards load in less time, even on a busy machine. Clients that are rejected try
 * again after 100 ms to a second.
 */
const LOAD_WAIT_MS = 1_500;

/**
 * Holds back the calls that come while a shard loads, but only for the first LOAD_WAIT_MS of the load. They therefore take little
 * memory, and a request with many calls waits once.
 */
export class LoadWait {
  /** Resolves when the calls may continue; undefined if they need not wait. */
  over: Promise<void> | undefined;
  private release: (() => void) | undefined;
  private timer: NodeJS.Timeout | undefined;

  begin(): void {
    this.end();
    this.over = new Promise((resolve) => (this.release = resolve));
    this.timer = setTimeout(() => this.end(), LOAD_WAIT_MS);
  }

  end(): void {
    clearTimeout(this.timer);
    this.release?.();
    this.over = this.release = undefined;
  }
}
