import { backoffMs, timerMs } from "@moldau/base";

const BACKOFF = { firstMs: 20, maxMs: 10_000 };

/**
 * Requests the addresses of the nodes after a node has closed a connection, as the Java client does. A gateway that
 * stops closes its connections and then responds only briefly; an idle client that knew only its addresses would be
 * left without any. The pause doubles while connections keep closing.
 */
export class NodeRefresh {
  private timer: NodeJS.Timeout | undefined;
  private repeats = 0;
  private pauseMs = BACKOFF.firstMs;
  private lastMs = -Infinity;

  constructor(private readonly refresh: () => Promise<unknown>) {}

  connectionLost(): void {
    if (this.timer !== undefined) return;
    const isRepeated = performance.now() - this.lastMs < 10 * this.pauseMs;
    this.repeats = isRepeated ? this.repeats + 1 : 0;
    this.pauseMs = backoffMs(BACKOFF, this.repeats, Math.random());
    this.timer = setTimeout(() => {
      this.timer = undefined;
      this.lastMs = performance.now();
      // The next call of the application repeats the request, and reports its failure.
      this.refresh().catch(() => undefined);
    }, timerMs(this.pauseMs)).unref();
  }

  stop(): void {
    clearTimeout(this.timer);
  }
}
