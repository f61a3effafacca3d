// Asynchronous steps cut a task into stages. Everything that passes from one stage to the next waits in one queue, in the order in
// which a synchronous task would have done it. A slow call therefore changes no result, and makes no record late.
import type { Node } from "../graph/graph";
import type { OrderedQueue, Pending, Receiver, TaskContext } from "../graph/step";
import { usersOfStores } from "../graph/subtopologies";
import type { InputRecord } from "../ports";
import { Fifo } from "./collections";
import { heapBytesOf } from "./heap-bytes";
import { bytesOfRecord } from "./input-queue";
import { Overflow } from "./overflow";

/** The task takes no input while a queue holds this much behind an unfinished call. */
const QUEUED_BYTES_MAX = 4 * 1024 * 1024;
const SLOT_BYTES = 256;

/** A place in the queue. Its `action` is undefined until the call for that place has finished. */
interface Slot {
  action: (() => void) | undefined;
  readonly record: InputRecord | undefined;
  readonly streamTimeMs: number;
  readonly bytes: number;
  resultBytes: number;
}

export class StageQueue implements OrderedQueue, Pending {
  readonly deadlineMs = Infinity;
  private slots = new Fifo<Slot>();
  private bytes = 0;
  private resultBytes = 0;
  private readonly overflow: Overflow;

  constructor(private readonly task: TaskContext) {
    this.overflow = new Overflow(task.spill);
  }

  get isIdle(): boolean {
    return this.slots.length === 0 && this.overflow.isEmpty;
  }

  get isFull(): boolean {
    return this.bytes + this.resultBytes >= QUEUED_BYTES_MAX || !this.overflow.isEmpty;
  }

  get hasEnoughResults(): boolean {
    return this.resultBytes >= QUEUED_BYTES_MAX;
  }

  limited(label: string, receiver: Receiver): Receiver {
    const { task, overflow } = this;
    const later: Receiver = (...record) => {
      try {
        receiver(...record);
      } catch (error) {
        task.fail("processing", label, error);
      }
    };
    return (key, value, timestampMs, headers) => {
      // The task stops at the limit, so only a step with a large fan-out reaches twice as much.
      if (overflow.isEmpty && this.bytes < 2 * QUEUED_BYTES_MAX) return receiver(key, value, timestampMs, headers);
      const { record, streamTimeMs } = task;
      const route = { receiver: later, record, streamTimeMs };
      overflow.push(route, key, value, timestampMs, headers);
    };
  }

  reserve(value?: unknown): (action: () => void, result?: unknown) => void {
    const { record, streamTimeMs } = this.task;
    const slot: Slot = {
      action: undefined,
      resultBytes: 0,
      record,
      streamTimeMs,
      bytes: SLOT_BYTES + heapBytesOf(value) + (record ? bytesOfRecord(record) : 0),
    };
    this.slots.push(slot);
    this.bytes += slot.bytes;
    return (action, result) => {
      slot.action = action;
      slot.resultBytes = heapBytesOf(result);
      this.resultBytes += slot.resultBytes;
    };
  }

  /** Wraps a receiver so that its records do not overtake those in the queue. */
  behind(label: string, receiver: Receiver): Receiver {
    return this.limited(label, (key, value, timestampMs, headers) => {
      if (this.slots.length === 0) receiver(key, value, timestampMs, headers);
      else this.reserve(value)(() => receiver(key, value, timestampMs, headers));
    });
  }

  poll(): void {
    const { task } = this;
    const { streamTimeMs } = task;
    this.runFinished();
    while (!this.overflow.isEmpty && this.bytes + this.resultBytes < QUEUED_BYTES_MAX) {
      this.overflow.shift((route, record) => {
        task.record = route.record;
        task.streamTimeMs = route.streamTimeMs;
        route.receiver(...record);
      });
    }
    task.streamTimeMs = streamTimeMs;
  }

  close(): void {
    this.slots = new Fifo();
    this.overflow.clear();
  }

  private runFinished(): void {
    const { task } = this;
    for (let slot = this.slots.at(0); slot?.action; slot = this.slots.at(0)) {
      this.slots.shift();
      this.bytes -= slot.bytes;
      this.resultBytes -= slot.resultBytes;
      task.record = slot.record;
      task.streamTimeMs = slot.streamTimeMs;
      slot.action();
    }
  }
}

/**
 * The stage of each step: the number of asynchronous steps before it. Steps that share a store get the same stage, so that a lookup
 * does not see later updates. That is impossible if a store is used before and after one asynchronous step; stores are then ignored.
 */
export function stagesOf(nodes: readonly Node[]): ReadonlyMap<Node, number> {
  const asyncSteps = nodes.filter((node) => node.isAsync).length;
  const assign = (groups: readonly (readonly Node[])[]) => {
    const stages = new Map(nodes.map((node) => [node, 0]));
    for (let hasChanged = asyncSteps > 0; hasChanged;) {
      hasChanged = false;
      const raise = (node: Node, stage: number) => {
        if (stage <= stages.get(node)!) return;
        stages.set(node, stage);
        hasChanged = true;
      };
      for (const node of nodes)
        for (const child of node.children) raise(child, stages.get(node)! + (node.isAsync ? 1 : 0));
      for (const group of groups) {
        const highest = Math.max(...group.map((node) => stages.get(node)!));
        if (highest > asyncSteps) return undefined;
        for (const node of group) raise(node, highest);
      }
    }
    return stages;
  };
  return assign([...usersOfStores(nodes).values()]) ?? assign([])!;
}
