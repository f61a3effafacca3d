// Heartbeats share their thread with the application's functions, so long synchronous work ends the session and the
// transaction. Long
// default timeouts would delay every failover. Instead, an instance that has lost work in this way repeats it with longer timeouts.
import { performance as thread } from "node:perf_hooks";
import { StreamsRuntimeError } from "../errors";
import type { RuntimeSettings } from "../settings";

export const SAMPLE_MS = 250;
/** The client's default of `timeoutMs`. */
const DELIVERY_MS = 30_000;
/** Brokers accept transactions of 15 minutes by default. */
const EXTENSION_MS_MAX = 600_000;
const EXTENDED_FOR_MS = 3_600_000;

export class Timeouts {
  private extensionMs = 0;
  /** The longest work that could not be interrupted, since the last commit or rollback. */
  private longestMs = 0;
  private neededAtMs = 0;
  private activeMs = thread.eventLoopUtilization().active;

  constructor(
    private readonly settings: Pick<RuntimeSettings, "sessionTimeoutMs" | "transactionTimeoutMs" | "client">,
  ) {}

  get sessionMs(): number {
    return this.settings.sessionTimeoutMs + this.extensionMs;
  }

  get transactionMs(): number {
    return this.settings.transactionTimeoutMs + this.extensionMs;
  }

  get deliveryMs(): number {
    return (this.settings.client.timeoutMs ?? DELIVERY_MS) + this.extensionMs;
  }

  /**
   * Measures how long the thread was blocked. A timer calls it, so a blocked thread shows as a long active time between two
   * calls. A process that is frozen while it is idle adds no active time.
   */
  sample(): void {
    const { active } = thread.eventLoopUtilization();
    if (active - this.activeMs > 2 * SAMPLE_MS) this.observe(active - this.activeMs);
    this.activeMs = active;
  }

  observe(workMs: number): void {
    this.longestMs = Math.max(this.longestMs, workMs);
  }

  /** Removes the extension once no work has needed it for `EXTENDED_FOR_MS`. */
  onCommitted(nowMs: number): void {
    if (this.longestMs > (this.shortestMs - this.extensionMs) / 2) this.neededAtMs = nowMs;
    else if (nowMs - this.neededAtMs > EXTENDED_FOR_MS) this.extensionMs = 0;
    this.longestMs = 0;
  }

  /** Returns a message if the timeouts were extended. @throws StreamsRuntimeError if the work would be repeated forever */
  onWorkLost(nowMs: number): string | undefined {
    this.sample();
    const workMs = Math.round(this.longestMs);
    this.longestMs = 0;
    if (workMs <= this.shortestMs / 2) return undefined;
    const cause = `Work that cannot be interrupted has taken ${workMs} ms`;
    const remedy =
      "Move it to a worker thread with an asynchronous step, or raise sessionTimeoutMs, transactionTimeoutMs and timeoutMs.";
    if (this.extensionMs === EXTENSION_MS_MAX) throw new StreamsRuntimeError("BLOCKED", `${cause}. ${remedy}`);
    this.extensionMs = Math.min(EXTENSION_MS_MAX, 2 * workMs);
    this.neededAtMs = nowMs;
    return `${cause}, and is repeated with timeouts that are ${this.extensionMs} ms longer. ${remedy}`;
  }

  private get shortestMs(): number {
    return Math.min(this.sessionMs, this.transactionMs, this.deliveryMs);
  }
}
