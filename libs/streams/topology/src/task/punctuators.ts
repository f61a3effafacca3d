import type { Cancellable } from "../graph/step";
import { Heap } from "./collections";

interface Schedule {
  dueMs: number;
  isCancelled: boolean;
  readonly intervalMs: number;
  readonly punctuate: (timestampMs: number) => void;
}

/** The punctuators of one clock. Missed intervals are skipped. Source: PunctuationQueue. */
export class Punctuators {
  private readonly schedules = new Heap<Schedule>((a, b) => a.dueMs < b.dueMs);
  dueMs = Infinity;

  add(dueMs: number, intervalMs: number, punctuate: (timestampMs: number) => void): Cancellable {
    const schedule = { dueMs, intervalMs, punctuate, isCancelled: false };
    this.schedules.push(schedule);
    this.dueMs = Math.min(this.dueMs, dueMs);
    return { cancel: () => void (schedule.isCancelled = true) };
  }

  run(timeMs: number): void {
    const { schedules } = this;
    while ((schedules.peek()?.dueMs ?? Infinity) <= timeMs) {
      const schedule = schedules.pop()!;
      if (!schedule.isCancelled) schedule.punctuate(timeMs);
      if (schedule.isCancelled) continue;
      schedule.dueMs += (Math.floor((timeMs - schedule.dueMs) / schedule.intervalMs) + 1) * schedule.intervalMs;
      schedules.push(schedule);
    }
    this.dueMs = schedules.peek()?.dueMs ?? Infinity;
  }
}
