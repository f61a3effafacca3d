import type { TaskContext } from "../graph/step";
import { advanceTime, type Mark } from "../stores/definition";
import type { GracePeriod } from "./windows";

interface Closing {
  readonly grace: GracePeriod;
  /** Windows close this much later than their grace period alone would have it. */
  readonly gapMs?: number | undefined;
  /** The close time of the last final results, or -1. */
  readonly emittedMs?: number | undefined;
}

/**
 * The time up to which the windows of a step have closed. It follows stream time, and is committed so that it never moves back.
 * A longer grace period would otherwise reopen windows that have expired or were emitted, and a late record would replace
 * their results with a part of them.
 */
export class CloseTime {
  private readonly committed: Mark;
  private readonly earliestMs: number;
  private readonly delayMs: number;

  constructor(
    private readonly task: TaskContext,
    name: string,
    private readonly streamTime: Mark,
    { grace, gapMs = 0, emittedMs = -1 }: Closing,
  ) {
    this.delayMs = grace.graceMs + gapMs;
    // The releases that committed no close time had no default grace period.
    this.committed = task.mark(name, streamTime.value - (grace.hasDefaultGrace ? gapMs : this.delayMs));
    // A negative mark is not committed, so 0 stands for a time at which no window has closed.
    this.committed.value = Math.max(this.committed.value, emittedMs, 0);
    this.earliestMs = this.committed.value || -Infinity;
  }

  /** Advances stream time by a record or a watermark, and returns the close time. */
  advance(timeMs: number): number {
    const closeMs = Math.max(advanceTime(this.streamTime, timeMs, this.task) - this.delayMs, this.earliestMs);
    if (closeMs > this.committed.value) this.committed.value = closeMs;
    return closeMs;
  }
}
