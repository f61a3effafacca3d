/** A point in a task's input at which its results are consistent. A step can withhold its results until the task passes one. */
export interface Barrier {
  /** Whether the caches are being flushed because the task has reached a barrier. */
  isPassing: boolean;
  /** Each forwards a bounded part of what its step has withheld, and returns whether more remains. */
  readonly releases: (() => boolean)[];
}

/** Creates a task's barrier, for `TaskContext.shared`. */
export const barrierOfTask = (): Barrier => ({ isPassing: false, releases: [] });
