export interface LagReport {
  readonly lagMs: number;
  readonly reportedMs: number;
  /** The longest time until the next report while the source is reading. */
  readonly nextReportMs: number;
}

/**
 * Returns the reported lag, plus the time since the report if the next one is overdue. A source that waits for a lock, for its
 * server or for Kafka reports nothing, although it falls further behind.
 */
export function lagSecondsAt(nowMs: number, { lagMs, reportedMs, nextReportMs }: LagReport): number {
  const silenceMs = nowMs - reportedMs;
  return (Math.max(0, lagMs) + (silenceMs > nextReportMs ? silenceMs : 0)) / 1000;
}
