import type { ClientRates } from "@moldau/extensions";

const WINDOW_MS = 5_000;

/**
 * Counts in the current window and the one before it. All counts have the same windows, so their rates can be added, even those
 * of clients that were connected for a moment.
 */
export class RecentCounts implements ClientRates {
  bytesIn = 0;
  bytesOut = 0;
  requests = 0;
  errors = 0;
  throttleMs = 0;
  #window = -2;
  #earlier: ClientRates = NOTHING;

  /** Call it before adding to a count. */
  advance(nowMs: number): void {
    const window = windowOf(nowMs);
    if (window <= this.#window) return;
    const { bytesIn, bytesOut, requests, errors, throttleMs } = this;
    this.#earlier = window === this.#window + 1 ? { bytesIn, bytesOut, requests, errors, throttleMs } : NOTHING;
    this.#window = window;
    this.bytesIn = this.bytesOut = this.requests = this.errors = this.throttleMs = 0;
  }

  add(other: RecentCounts, nowMs: number): void {
    this.advance(nowMs);
    other.advance(nowMs);
    addRates(this, other);
    this.#earlier = addRates(addRates(noRates(), this.#earlier), other.#earlier);
  }

  idleMs(nowMs: number): number {
    return nowMs - (this.#window + 1) * WINDOW_MS;
  }

  /** `seconds` comes from `countedSeconds`. */
  rates(nowMs: number, seconds: number): ClientRates {
    const age = windowOf(nowMs) - this.#window;
    const rates = addRates(addRates(noRates(), age <= 1 ? this : NOTHING), age <= 0 ? this.#earlier : NOTHING);
    for (const key of RATES) rates[key] = rounded(rates[key] / seconds);
    return rates;
  }
}

const RATES = ["bytesIn", "bytesOut", "requests", "errors", "throttleMs"] as const;
const NOTHING: Readonly<ClientRates> = noRates();

/** The period that the two windows cover, for a gateway that began to count at `startedMs`. */
export function countedSeconds(nowMs: number, startedMs: number): number {
  return Math.max(1, (nowMs - Math.max(startedMs, (windowOf(nowMs) - 1) * WINDOW_MS)) / 1000);
}

export function noRates(): ClientRates {
  return { bytesIn: 0, bytesOut: 0, requests: 0, errors: 0, throttleMs: 0 };
}

/** Adds to `sum`, and returns it. */
export function addRates<Sum extends ClientRates>(sum: Sum, rates: Readonly<ClientRates>): Sum {
  sum.bytesIn = rounded(sum.bytesIn + rates.bytesIn);
  sum.bytesOut = rounded(sum.bytesOut + rates.bytesOut);
  sum.requests = rounded(sum.requests + rates.requests);
  sum.errors = rounded(sum.errors + rates.errors);
  sum.throttleMs = rounded(sum.throttleMs + rates.throttleMs);
  return sum;
}

/** Three decimals keep the JSON short, and one request in ten seconds within a percent. */
export function rounded(rate: number): number {
  return Math.round(rate * 1000) / 1000;
}

function windowOf(ms: number): number {
  return (ms / WINDOW_MS) | 0;
}
