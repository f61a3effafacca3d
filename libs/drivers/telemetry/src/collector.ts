import type { Logger } from "pino";
import type { PartialSuccess } from "./otlp-transport";
import { rateLimited } from "./rate-limited";
import type { Metrics } from "./telemetry";

export interface DeliveryOptions {
  /** The items in log messages: "traces". */
  what: string;
  url: string;
  log: Logger;
  metrics: Metrics;
  /** Name and help of the counter by outcome. */
  counter: readonly [name: string, help: string];
}

/** Counts the outcome of items for a collector. Logs once when they stop arriving, and once when they arrive again. */
export class Delivery {
  private readonly outcomes: Record<"sent" | "failed" | "dropped", { value: number }>;
  private readonly collector: string;
  /** The messages that were logged since the last item arrived. */
  private readonly loggedProblems = new Set<string>();
  private lost = 0;

  constructor(private readonly options: DeliveryOptions) {
    const family = options.metrics.counter(...options.counter, ["outcome"]);
    this.outcomes = { sent: family.cell("sent"), failed: family.cell("failed"), dropped: family.cell("dropped") };
    const { origin, pathname } = new URL(options.url);
    this.collector = origin + pathname;
  }

  /**
   * Counts a request that the collector has accepted, perhaps without some of its items. The rejected items must not be sent
   * again.
   */
  accepted(items: number, { rejected, message }: PartialSuccess): void {
    const { what, log } = this.options;
    if (rejected > 0) {
      const lost = Math.min(items, rejected);
      this.outcomes.sent.value += items - lost;
      this.outcomes.failed.value += lost;
      return this.lose(lost, "are rejected by the collector", message);
    }
    if (message !== "") {
      rateLimited(log).warn({ collector: this.collector, reason: message }, `the collector warns about ${what}`);
    }
    this.outcomes.sent.value += items;
    if (this.loggedProblems.size === 0) return;
    rateLimited(log).info({ collector: this.collector, lost: this.lost }, `${what} arrive at the collector again`);
    this.loggedProblems.clear();
    this.lost = 0;
  }

  failed(items: number, error: Error | undefined): void {
    this.outcomes.failed.value += items;
    this.lose(items, "do not arrive at the collector", reasonOf(error));
  }

  /** Items were dropped because too many were waiting. */
  dropped(items: number): void {
    this.outcomes.dropped.value += items;
    this.lose(items, "are dropped: too many are waiting for the collector");
  }

  private lose(items: number, how: string, reason?: string): void {
    this.lost += items;
    if (this.loggedProblems.has(how)) return;
    this.loggedProblems.add(how);
    const { what, log } = this.options;
    rateLimited(log).warn({ collector: this.collector, reason, lost: this.lost }, `${what} ${how}`);
  }
}

/** Returns the reason in one line, because the error itself may contain megabytes of a response. */
function reasonOf(error: (Error & { code?: unknown }) | undefined): string {
  if (error === undefined) return "unknown";
  if (typeof error.code === "number") return `HTTP ${error.code} ${error.message}`.trim();
  // A failed attempt at several addresses of a name has no message.
  return error.message || String(error.code ?? error.name);
}
