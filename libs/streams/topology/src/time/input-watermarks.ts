// Computes the watermarks of a task's input partitions. The watermark of an input topic is the time of its own records. The
// watermark of a merged topic is the lowest watermark among the writers that are not idle. watermark.ts explains `timeMs`
// and `limitMs`.

import type { InputCut } from "../ports";
import type { InputPartition } from "../task/input-partition";
import type { InputQueue } from "../task/input-queue";
import { CLOCK_SKEW_MS } from "./source-time";

export interface InputRules {
  /** Whether a partition with unread records holds time back. */
  readonly waits: boolean;
  /** Whether a timestamp that is ahead of the clock may be wrong. */
  readonly doubtsClocks: boolean;
}

export class InputWatermarks {
  private nowMs = 0;
  /** The partitions of each lane, and those of the lanes that follow it. An idle input gives way to these. */
  private readonly others: readonly (readonly InputPartition[])[];

  constructor(
    private readonly lanes: readonly (readonly InputPartition[])[],
    private readonly rules: InputRules,
  ) {
    this.others = lanes.map((_, lane) => lanes.slice(0, lane + 1).flat());
  }

  /** Returns the highest watermark. A record that is about to be processed must still be the head of its queue. */
  update(nowMs: number): number {
    this.nowMs = nowMs;
    let highestMs = -1;
    for (let lane = 0; lane < this.lanes.length; lane++) {
      const partitions = this.lanes[lane]!;
      for (let i = 0; i < partitions.length; i++) {
        const partition = partitions[i]!;
        if (partition.followsWriters) this.followWriters(partition, this.others[lane]!);
        highestMs = Math.max(highestMs, partition.timeMs);
      }
      for (let i = 0; i < partitions.length; i++) {
        const partition = partitions[i]!;
        if (!partition.followsWriters)
          partition.watermark.set(partition.timeMs, this.limitOfSource(partition, highestMs));
      }
    }
    return highestMs;
  }

  /**
   * The time up to which the task has processed the partition's existing records, and those that are on their way to it. Unlike the
   * watermark, it does not wait for a quiet writer to become idle: like the merge of records, it only waits for unprocessed input.
   */
  processedUntilMs(partition: InputPartition): number {
    const others = this.others[this.lanes.findIndex((lane) => lane.includes(partition))];
    if (others === undefined) return Infinity;
    const isRead = !this.rules.waits || partition.awaitsWriters || partition.isAtConfirmedEnd;
    const untilMsOf = (queue: InputQueue): number => {
      if (queue.hasHead) return queue.headWatermarkMs;
      if (!queue.isEmpty || partition.hasSkipped(queue)) return -1;
      if (!queue.hasKnownWriter) return isRead ? Infinity : -1;
      return Math.max(...others.map((other) => this.timeAt(queue.progress?.passed, other)));
    };
    const times = partition.queues.map((queue) => Math.max(queue.watermarkMs, untilMsOf(queue)));
    return Math.max(partition.timeMs, Math.min(...times));
  }

  private limitOfSource(partition: InputPartition, highestMs: number): number {
    const { queues } = partition;
    if (queues.length === 1 && queues[0]!.hasHead) return queues[0]!.headWatermarkMs;
    const isRead = !this.rules.waits || partition.isAtConfirmedEnd;
    let limitMs = Infinity;
    for (const queue of queues) {
      if (queue.hasHead) limitMs = Math.min(limitMs, queue.headWatermarkMs);
      else if (!queue.isEmpty || partition.hasSkipped(queue)) return -1;
      else if (queue.hasKnownWriter && queue.progress?.passed === undefined) return -1;
    }
    if (limitMs < Infinity) return limitMs;
    return isRead ? highestMs : -1;
  }

  private followWriters(partition: InputPartition, others: readonly InputPartition[]): void {
    const { queues, watermark, sourceTime } = partition;
    let lowestMs = Infinity;
    let limitMs = Infinity;
    for (let i = 0; i < queues.length; i++) {
      const queue = queues[i]!;
      const { progress } = queue;
      const isDrained = queue.isEmpty && !partition.hasSkipped(queue);
      if (isDrained && !queue.hasKnownWriter) continue;
      if (progress !== undefined && queue.position >= progress.fromOffset)
        queue.watermarkMs = Math.max(queue.watermarkMs, progress.timeMs);
      const isIdle = isDrained && progress?.activity === "idle";
      const ownMs = Math.max(
        queue.watermarkMs,
        queue.hasHead ? queue.headWatermarkMs : -1,
        isIdle ? this.timeAt(progress.passed, partition) : -1,
      );
      partition.reachedMs = Math.max(partition.reachedMs, queue.watermarkMs);
      lowestMs = Math.min(lowestMs, ownMs);
      limitMs = Math.min(
        limitMs,
        isIdle && others.length > 1 ? Math.max(ownMs, this.timeOfOthers(queue, others)) : ownMs,
      );
    }
    watermark.set(Math.min(Math.max(partition.reachedMs, sourceTime.timeMs), lowestMs), limitMs);
  }

  private timeOfOthers({ progress }: InputQueue, others: readonly InputPartition[]): number {
    let highestMs = -1;
    for (const other of others) highestMs = Math.max(highestMs, this.timeAt(progress!.emptied, other));
    return highestMs;
  }

  /** The time that an input had reached before a cut. A writer that has passed the cut can only get later input. */
  private timeAt(cut: InputCut | undefined, { topic, taken, sourceTime, forgottenMs }: InputPartition): number {
    const at = cut?.get(topic);
    if (at === undefined) return -1;
    // A fast clock in one partition says nothing about the next records of the others.
    const credibleMs = this.rules.doubtsClocks ? Math.max(this.nowMs - CLOCK_SKEW_MS, taken.timestampMs) : Infinity;
    return Math.max(
      Math.min(Math.max(at.timeMs, forgottenMs), credibleMs),
      taken.offset < at.offset ? Math.max(taken.watermarkMs, sourceTime.timeMs) : -1,
    );
  }
}
