import type { SubtopologyPlan, Task } from "../ports";

/** How often the watermark of an idle input follows the clock. */
const IDLE_STEP_MS = 500;

/** Advances the watermarks of a task that runs a whole topology, and whose host passes on the records of its repartition topics. */
export class SingleTaskTime {
  private readonly lastInputMs: Map<string, number>;

  constructor(
    private readonly task: Task,
    { sourceTopics }: SubtopologyPlan,
    private readonly options: { readonly startMs: number; readonly closeWindowsAfterIdleMs: number | undefined },
  ) {
    this.lastInputMs = new Map(sourceTopics.map((topic) => [topic, options.startMs]));
    // The host adds each record as soon as it has it, so the task never has a lag.
    for (const topic of sourceTopics) task.advance(topic, { position: 0, lag: 0 });
  }

  onInput(topic: string, nowMs: number): void {
    this.lastInputMs.set(topic, nowMs);
  }

  /** Lets the time of idle inputs follow the clock. Call it only when the host has no input left. */
  onIdle(nowMs: number): void {
    const { task } = this;
    const timeMs = nowMs - (this.options.closeWindowsAfterIdleMs ?? Infinity);
    for (const [topic, lastMs] of this.lastInputMs) {
      if (lastMs <= timeMs)
        task.reportIdle!(topic, { followsClock: true, offset: task.input(topic).readOffset!, timeMs });
    }
  }

  /** When the clock alone can next move a watermark; Infinity if never. */
  deadlineMs(nowMs: number): number {
    const idleMs = this.options.closeWindowsAfterIdleMs === undefined ? Infinity : nowMs + IDLE_STEP_MS;
    return this.task.holdsResults ? Math.min(idleMs, this.task.nextDeadlineMs()) : Infinity;
  }
}
