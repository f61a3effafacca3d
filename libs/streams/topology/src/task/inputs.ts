import type { InputRecord } from "../ports";
import { Fifo, Heap } from "./collections";
import type { InputQueue } from "./input-queue";

/** Chooses among the input partitions of a task: the record with the lowest timestamp is next (KIP-353, KIP-695). */
export class Inputs {
  /** When the task stops waiting for an empty queue. */
  deadlineMs = Infinity;
  private readonly ready = new Heap<InputQueue>((a, b) => a.timestampMs < b.timestampMs);
  /** Queues that have records, but no decoded head. */
  private readonly undecoded = new Fifo<InputQueue>();
  private readonly all: readonly InputQueue[];

  constructor(
    readonly queues: ReadonlyMap<string, InputQueue>,
    private readonly idleMsMax: number,
  ) {
    this.all = [...queues.values()];
  }

  queue(topic: string): InputQueue {
    const queue = this.queues.get(topic);
    if (!queue) throw new Error(`The task does not read topic ${topic}.`);
    return queue;
  }

  add(topic: string, records: readonly InputRecord[], isShared: boolean): void {
    if (records.length === 0) return;
    const queue = this.queue(topic);
    if (queue.isEmpty) this.undecoded.push(queue);
    queue.add(records, isShared);
  }

  /** The queue whose head is next, if the task need not wait. The caller passes it to `take`. */
  next(nowMs: number): InputQueue | undefined {
    this.deadlineMs = Infinity;
    for (let queue = this.undecoded.at(0); queue; queue = this.undecoded.at(0)) {
      queue.decodeHead();
      if (queue.hasHead) this.ready.push(queue);
      else if (!queue.isEmpty) return undefined;
      this.undecoded.shift();
    }
    const { size } = this.ready;
    return size === this.all.length || (size > 0 && !this.mustWait(nowMs)) ? this.ready.pop() : undefined;
  }

  take(queue: InputQueue): InputRecord {
    const record = queue.take();
    if (!queue.isEmpty) this.undecoded.push(queue);
    return record;
  }

  private mustWait(nowMs: number): boolean {
    if (this.idleMsMax < 0) return false;
    let untilMs = nowMs;
    for (const queue of this.all) {
      if (queue.hasHead) continue;
      if (queue.lag !== 0) {
        queue.idleDeadlineMs = undefined;
        return true;
      }
      untilMs = Math.max(untilMs, (queue.idleDeadlineMs ??= nowMs + this.idleMsMax));
    }
    if (untilMs > nowMs) this.deadlineMs = untilMs;
    return untilMs > nowMs;
  }
}
