import type { InputRecord, TaskOptions } from "../ports";
import { Fifo, Heap } from "./collections";
import type { InputPartition } from "./input-partition";
import type { InputQueue } from "./input-queue";

const byTime = (a: InputQueue, b: InputQueue): boolean => a.orderMs < b.orderMs;

/** The order of equal timestamps must not depend on which upstream task was faster. */
const byTimeAndRank = (a: InputQueue, b: InputQueue): boolean =>
  (a.orderMs - b.orderMs || a.source.rank - b.source.rank || a.writer - b.writer) < 0;

/**
 * Chooses among the queues of a lane: the record with the lowest timestamp is next (KIP-353). An empty queue makes the task wait while
 * its partition has unread records (KIP-695), or while its upstream task may still write an earlier record.
 */
export class Inputs {
  /** When the task stops waiting for an empty partition. */
  deadlineMs = Infinity;
  /** The queue of the upstream task for which a record waits, or the record's own queue until it is confirmed. */
  awaitedWriter: InputQueue | undefined;
  /** The partition for whose unread records a record waits. */
  awaitedPartition: InputPartition | undefined;
  private readonly ready: Heap<InputQueue>;
  /** Queues that have records, but no decoded head. */
  private readonly undecoded = new Fifo<InputQueue>();
  private readonly isMerging: boolean;
  /** Set if there is nothing to choose. */
  private readonly only: InputQueue | undefined;
  private isLookingUp = false;

  constructor(
    readonly partitions: readonly InputPartition[],
    private readonly idleMsMax: number,
    private readonly wake: () => void,
    private readonly lookUpEnds: TaskOptions["lookUpEnds"],
  ) {
    this.isMerging = partitions.some(({ merging }) => merging !== undefined);
    this.only = partitions.length === 1 && !this.isMerging ? partitions[0]!.queues[0] : undefined;
    this.ready = new Heap(partitions.some(({ awaitsWriters }) => awaitsWriters) ? byTimeAndRank : byTime);
  }

  get mayStopWaiting(): boolean {
    const { awaitedWriter } = this;
    if (awaitedWriter === undefined) return false;
    return awaitedWriter.hasHead ? awaitedWriter.isConfirmed : awaitedWriter.yieldsTo(this.ready.peek()!);
  }

  add(partition: InputPartition, records: readonly InputRecord[], isShared: boolean): void {
    if (records.length === 0) return;
    if (this.only) return partition.add(records, isShared);
    const hadRecords = partition.queues.map(({ isEmpty }) => !isEmpty);
    partition.add(records, isShared);
    partition.queues.forEach((queue, index) => {
      if (!queue.isEmpty && !hadRecords[index]) this.undecoded.push(queue);
    });
  }

  /** The queue whose head is next, if the task need not wait. The caller passes it to `take`. */
  next(nowMs: number): InputQueue | undefined {
    const { only } = this;
    if (only) {
      only.decodeHead();
      return only.hasHead ? only : !only.isEmpty && only.needsRecords ? this.request(only) : undefined;
    }
    this.deadlineMs = Infinity;
    this.awaitedWriter = this.awaitedPartition = undefined;
    for (let queue = this.undecoded.at(0); queue; queue = this.undecoded.at(0)) {
      queue.decodeHead();
      if (queue.hasHead) this.ready.push(queue);
      else if (!queue.isEmpty) return queue.needsRecords ? this.request(queue) : undefined;
      this.undecoded.shift();
    }
    if (this.isMerging) return this.nextMerged(nowMs);
    const { size } = this.ready;
    return size === this.partitions.length || (size > 0 && !this.mustWait(nowMs)) ? this.ready.pop() : undefined;
  }

  take(queue: InputQueue): InputRecord {
    const record = queue.take();
    if (!queue.isEmpty && !this.only) this.undecoded.push(queue);
    return record;
  }

  /** The time that all inputs have reached, apart from idle ones; -1 if it is unknown. */
  watermarkMs(): number {
    let timeMs = Infinity;
    for (const partition of this.partitions) {
      if (!partition.awaitsWriters && partition.bytes === 0 && !partition.isAtConfirmedEnd) return -1;
      for (const queue of partition.queues) {
        if (queue.hasHead && !queue.isConfirmed) timeMs = Math.min(timeMs, queue.writerTimeMs);
        if (queue.hasHead) timeMs = Math.min(timeMs, queue.orderMs);
        else if (!queue.isEmpty || partition.hasSkipped(queue)) return -1;
        else if (queue.hasKnownWriter) timeMs = Math.min(timeMs, queue.writerTimeMs);
      }
    }
    return timeMs;
  }

  private nextMerged(nowMs: number): InputQueue | undefined {
    const first = this.ready.peek();
    let missing: InputQueue | undefined;
    for (const partition of this.partitions) {
      for (const queue of partition.queues) {
        if (queue.hasHead) continue;
        if (partition.hasSkipped(queue)) return this.request(queue);
        if (first && queue.hasKnownWriter && !queue.yieldsTo(first)) missing ??= queue;
        // A writer whose progress is not reported can only have records that are already in the topic.
        if (first && !queue.hasKnownWriter && queue.writer >= 0 && !partition.isAtEnd) return this.request(queue);
      }
    }
    if (missing) return this.request((this.awaitedWriter = missing));
    if (first === undefined || this.mustWait(nowMs)) return undefined;
    if (!first.isConfirmed) return void (this.awaitedWriter = first);
    const { queues } = first.partition;
    return queues.length > 1 && queues[0]!.hasHead ? this.popOldest(queues) : this.ready.pop();
  }

  /** A record without a known writer may belong to any of them, so it neither overtakes nor is overtaken. */
  private popOldest(queues: readonly InputQueue[]): InputQueue {
    const oldest = queues.reduce((a, b) => (b.hasHead && b.position < a.position ? b : a));
    const others: InputQueue[] = [];
    for (let queue = this.ready.pop()!; queue !== oldest; queue = this.ready.pop()!) others.push(queue);
    for (const queue of others) this.ready.push(queue);
    return oldest;
  }

  private request(queue: InputQueue): undefined {
    if (queue.partition.request(queue)) this.wake();
  }

  private mustWait(nowMs: number): boolean {
    if (this.idleMsMax < 0) return false;
    let untilMs = nowMs;
    let hasEmpty = false;
    for (const partition of this.partitions) {
      if (partition.awaitsWriters || partition.bytes > 0) continue;
      if (!partition.isAtEnd) {
        partition.idleDeadlineMs = undefined;
        this.awaitedPartition = partition;
        return true;
      }
      hasEmpty = true;
      untilMs = Math.max(untilMs, (partition.idleDeadlineMs ??= nowMs + this.idleMsMax));
    }
    if (untilMs > nowMs) this.deadlineMs = untilMs;
    return untilMs > nowMs || (hasEmpty && !this.isSettled(this.ready.peek()!));
  }

  /** Whether everything that was written before a record is known. One lookup settles a whole backlog. */
  private isSettled({ position, partition }: InputQueue): boolean {
    if (this.lookUpEnds === undefined || position < partition.settledOffset) return true;
    if (this.isLookingUp) return false;
    this.isLookingUp = true;
    const known = this.partitions.map(({ knownEnd }) => knownEnd);
    this.lookUpEnds((ends) => {
      this.partitions.forEach((each, index) => {
        each.settledOffset = known[index]!;
        each.lookedUpEnd = ends.get(each.topic) ?? 0;
      });
      this.isLookingUp = false;
      this.wake();
    });
    return false;
  }
}
