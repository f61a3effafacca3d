import type { GaugeReading } from "@moldau/telemetry";

const RECENT_MS = 15 * 60_000;

/** Remembers which series of a counter of rare events have grown in the last 15 minutes, by their first label. */
export class RecentIncreases {
  private totals = new Map<string, number>();
  private readonly increases = new Map<string, { amount: number; atMs: number }>();

  update(readings: Iterable<GaugeReading>, nowMs: number): void {
    const before = this.totals;
    this.totals = new Map();
    for (const [[key = ""], value] of readings)
      if (value > 0) this.totals.set(key, value + (this.totals.get(key) ?? 0));
    for (const [key, { atMs }] of this.increases) if (nowMs - atMs > RECENT_MS) this.increases.delete(key);
    for (const [key, total] of this.totals) {
      const added = total - (before.get(key) ?? 0);
      if (added > 0) this.increases.set(key, { amount: added + (this.increases.get(key)?.amount ?? 0), atMs: nowMs });
    }
  }

  recent(): [key: string, amount: number][] {
    return [...this.increases].map(([key, { amount }]) => [key, amount]);
  }
}
