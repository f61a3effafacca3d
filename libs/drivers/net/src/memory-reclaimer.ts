import type { ClientConnection } from "./client-connection";
import type { MemoryBudget } from "./memory-budget";
import { PROGRESS_CHECK_MS } from "./progress-check";

/** Connections are closed until this part of the budget is left in use, so that those that wait do not fill it again at once. */
const ENOUGH = 0.75;

export interface MemoryReclaimerOptions {
  readonly connections: ReadonlySet<
    Pick<ClientConnection<unknown>, "heldBytes" | "lastHeardMs" | "whyTooSlow" | "close">
  >;
  readonly budget: Pick<MemoryBudget, "waiting" | "usedBytes" | "maxBytes" | "wake">;
  nowMs(): number;
}

/**
 * While connections wait for memory, closes those that hold some and make hardly any progress, the least recently heard first,
 * until a quarter of the budget is free. Connections that make progress are left alone.
 */
export class MemoryReclaimer {
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly options: MemoryReclaimerOptions) {}

  begin(): void {
    if (this.timer !== undefined) return;
    // The check runs after the reads of the event-loop iteration: if the process was paused, it has not yet read what arrived
    // meanwhile.
    this.timer = setInterval(() => setImmediate(() => this.reclaim()), PROGRESS_CHECK_MS).unref();
    setImmediate(() => this.reclaim());
  }

  end(): void {
    clearInterval(this.timer);
    this.timer = undefined;
  }

  private reclaim(): void {
    const { connections, budget, nowMs } = this.options;
    if (this.timer === undefined || budget.waiting === 0) return this.end();
    budget.wake();
    const now = nowMs();
    const slow = [...connections]
      .filter(({ heldBytes }) => heldBytes > 0)
      .map((connection) => ({ connection, why: connection.whyTooSlow(now) }))
      .filter(({ why }) => why !== undefined)
      .sort((a, b) => a.connection.lastHeardMs - b.connection.lastHeardMs);
    for (const { connection, why } of slow) {
      if (budget.usedBytes < budget.maxBytes * ENOUGH) return;
      const full = `clients are using ${budget.usedBytes} of ${budget.maxBytes} bytes (queued.max.request.bytes), and other requests are waiting`;
      connection.close(`${full}: ${why}`, "memory");
    }
  }
}
