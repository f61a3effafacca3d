import type { TaskError, TaskStatistics } from "../api";
import { COUNTERS, type Report, zeroCounters } from "../messages";

const RATE_WINDOW_MS = 5_000;

/** Sums the reports of all threads that have run a task. */
export class TaskTotals {
  restarts = 0;
  lastError: TaskError | undefined;
  private readonly counters = zeroCounters();
  private recent: { readonly atMs: number; readonly records: number }[] = [];
  private lag: Pick<Report, "lagSeconds" | "lagRecords" | "outageMs"> = {};
  private lastRecordAtMs: number | undefined;

  constructor(private readonly startMs: number) {}

  add({ counters, lagSeconds, lagRecords, outageMs }: Report, atMs: number): void {
    for (const name of COUNTERS) this.counters[name] += counters[name];
    if (counters.records > 0) this.lastRecordAtMs = atMs;
    this.recent = [...this.since(atMs - RATE_WINDOW_MS), { atMs, records: counters.records }];
    this.lag = { lagSeconds, lagRecords, outageMs };
  }

  statistics(nowMs: number): TaskStatistics {
    const records = this.since(nowMs - RATE_WINDOW_MS).reduce((sum, each) => sum + each.records, 0);
    const seconds = Math.max(1, Math.floor(Math.min(RATE_WINDOW_MS, nowMs - this.startMs) / 1000));
    const { restarts, lastError, lastRecordAtMs } = this;
    return { ...this.counters, ...this.lag, recordsPerSecond: records / seconds, restarts, lastError, lastRecordAtMs };
  }

  private since(startMs: number) {
    return this.recent.filter(({ atMs }) => atMs > startMs);
  }
}
