import { TICK_MS } from "./liveness";

/** Pings and their responses are smaller: a tick with at least this many bytes brought data. */
const DATA_BYTES = 1024;

/** What has arrived on a connection since the last check. */
export type Received = "nothing" | "pings" | "data";

/**
 * Watches the bytes that arrive on one connection. Any byte is a sign of life. The response to a ping would prove less: it waits
 * behind data in transit, over a slow link for longer than a dead peer may go unnoticed.
 */
export class ReceiveActivity {
  private bytes = 0;
  private quietTicks = 0;

  constructor(
    private readonly connection: { readonly bytesRead: number },
    private readonly silenceMs: number,
  ) {}

  /** Call every TICK_MS. */
  tick(): Received {
    const came = this.connection.bytesRead - this.bytes;
    this.bytes += came;
    this.quietTicks = came > 0 ? 0 : this.quietTicks + 1;
    if (came === 0) return "nothing";
    return came < DATA_BYTES ? "pings" : "data";
  }

  /** Nothing has arrived for longer than a live peer is ever silent. */
  get ended(): boolean {
    return this.quietTicks * TICK_MS >= this.silenceMs;
  }
}
