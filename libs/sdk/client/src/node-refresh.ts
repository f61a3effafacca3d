import { timerMs } from "@moldau/base";

const PAUSE_MS_MIN = 20;
const PAUSE_MS_MAX = 10_000;

/**
 * Requests the addresses of the nodes after a node has closed a connection, as the Java client does. A gateway that
 * stops closes its connections and then responds only briefly; an idle client that knew only its addresses would be
 * left without any. The pause doubles while connections keep closing.
 */
export class NodeRefresh {
  private timer: NodeJS.Timeout | undefined;
  private pauseMs = PAUSE_MS_MIN;
  private lastMs = -Infinity;

  constructor(private readonly refresh: () => Promise<unknown>) {}

  connectionLost(): void {
    if (this.timer !== undefined) return;
    const isRepeated = performance.now() - this.lastMs < 10 * this.pauseMs;
    this.pauseMs = isRepeated ? Math.min(2 * this.pauseMs, PAUSE_MS_MAX) : PAUSE_MS_MIN;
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
