// Decides which record a task processes next. The inputs of a task are divided into lanes (see time/lanes.ts), and each lane
// has one `Inputs`. An input partition has a queue for each writer, which is an upstream task that writes to it. The head of
// a queue is its first record (see input-queue.ts).

import type { TaskContext } from "../graph/step";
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
 * its partition has unread records (KIP-695), or while its upstream task has a backlog that may cause an earlier record.
 */
export class Inputs {
  /** When the task stops waiting for an empty partition. */
  deadlineMs = Infinity;
  /** The queue of the upstream task for which a record waits, or the record's own queue until it is confirmed. */
  awaitedWriter: InputQueue | undefined;
  /** The partition for whose unread records a record waits. */
  awaitedPartition: InputPartition | undefined;
  /** The queues whose head is decoded, earliest first. */
  private readonly ready: Heap<InputQueue>;
  /** Queues that have records, but no decoded head. */
  private readonly undecoded = new Fifo<InputQueue>();
  private readonly isMerging: boolean;
  /** The lane's queue, if it can have only one. There is nothing to choose then. */
  private readonly only: InputQueue | undefined;
  /** The backlog, by topic. Whatever was written before the records up to `dueOffset` has arrived by `endOffset`. */
  private readonly backlog = new Map<string, { dueOffset: number; endOffset: number }>();
  private isLookingUp = false;

  constructor(
    readonly partitions: readonly InputPartition[],
    private readonly idleMsMax: number,
    private readonly task: Pick<TaskContext, "wake" | "crowded">,
    private readonly lookUpEnds: TaskOptions["lookUpEnds"],
  ) {
    this.isMerging = partitions.some(({ merging }) => merging !== undefined);
    this.only = partitions.length === 1 && !this.isMerging ? partitions[0]!.queues[0] : undefined;
    this.ready = new Heap(partitions.some(({ awaitsWriters }) => awaitsWriters) ? byTimeAndRank : byTime);
  }

  /** Whether the task waits for a writer, and the reason for that wait may have ended. */
  get mayStopWaiting(): boolean {
    const { awaitedWriter } = this;
    if (awaitedWriter === undefined) return false;
    const first = this.firstHead();
    if (first === undefined) return true;
    return awaitedWriter.hasHead && (!awaitedWriter.isOpenEnded || awaitedWriter === first)
      ? first.isConfirmed
      : awaitedWriter.yieldsTo(first, this.task.crowded.size > 0);
  }

  add(partition: InputPartition, records: readonly InputRecord[], isShared: boolean): void {
    if (records.length === 0) return;
    if (this.only) return partition.add(records, isShared);
    const hadRecords = partition.queues.map(({ isEmpty }) => !isEmpty);
    partition.add(records, isShared);
    partition.queues.forEach((queue, index) => {
      if (queue.isOpenEnded) this.ready.remove(queue).reconsider();
      else if (queue.isEmpty || hadRecords[index]) return;
      this.undecoded.push(queue);
    });
  }

  /** The queue whose head is next, if the task need not wait. The caller passes it to `take`. */
  next(nowMs: number): InputQueue | undefined {
    const { only } = this;
    if (only) {
      only.decodeHead();
      if (only.hasHead) return only;
      return !only.isEmpty && only.needsRecords ? this.request(only) : undefined;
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
    const first = this.ready.peek();
    return first === undefined || this.mustWait(first, nowMs) ? undefined : this.ready.pop();
  }

  take(queue: InputQueue): InputRecord {
    const record = queue.take();
    if (!queue.isEmpty && !this.only) this.undecoded.push(queue);
    return record;
  }

  /** Call it after the writers were reported, and the partitions confirmed. */
  onConfirmed(): void {
    const writers = this.partitions.flatMap(({ queues }) => queues.filter(({ hasKnownWriter }) => hasKnownWriter));
    if (writers.length === 0 || this.partitions.some(({ queues }) => queues.some((queue) => this.isOverdue(queue))))
      return;
    for (const { topic, confirmedOffset } of this.partitions) {
      const dueOffset = Math.min(...writers.map(({ progress }) => progress?.passed?.get(topic)?.offset ?? 0));
      this.backlog.set(topic, { dueOffset, endOffset: confirmedOffset });
    }
  }

  private isOverdue({ position, partition }: InputQueue): boolean {
    return position < (this.backlog.get(partition.topic)?.dueOffset ?? 0);
  }

  private isInBacklog({ position, partition }: InputQueue): boolean {
    return position < (this.backlog.get(partition.topic)?.endOffset ?? Infinity);
  }

  /**
   * Returns the queue with the earliest head. While a record of the backlog is overdue, the backlog goes first. Otherwise a
   * steady flow of lower timestamps from one writer would keep back the records that were written before it.
   */
  private firstHead(): InputQueue | undefined {
    const first = this.ready.peek();
    if (first === undefined || this.ready.size === 1 || this.isInBacklog(first) || this.task.crowded.size > 0)
      return first;
    const older = this.partitions.flatMap(({ queues }) =>
      queues.filter((queue) => queue.hasHead && this.isInBacklog(queue)),
    );
    return older.some((queue) => this.isOverdue(queue)) ? older.reduce((a, b) => (byTimeAndRank(b, a) ? b : a)) : first;
  }

  /** Works like `next`, for a lane in which a partition has a queue for each writer. */
  private nextMerged(nowMs: number): InputQueue | undefined {
    const first = this.firstHead();
    const isPatient = this.task.crowded.size > 0;
    let missing: InputQueue | undefined;
    for (const partition of this.partitions) {
      for (const queue of partition.queues) {
        if (queue.hasHead && (!queue.isOpenEnded || queue === first)) continue;
        if (partition.hasSkipped(queue)) return this.request(queue);
        if (first && queue.hasKnownWriter && !queue.yieldsTo(first, isPatient)) missing ??= queue;
        // A writer whose progress is not reported can only have records that are already in the topic.
        if (first && !queue.hasKnownWriter && queue.writer >= 0 && !partition.isAtEnd) return this.request(queue);
      }
    }
    if (missing) {
      this.awaitedWriter = missing;
      return this.request(missing);
    }
    if (first === undefined || this.mustWait(first, nowMs)) return undefined;
    if (!first.isConfirmed) {
      this.awaitedWriter = first;
      return undefined;
    }
    const { queues } = first.partition;
    if (queues.length === 1 || !queues[0]!.hasHead) return this.ready.remove(first);
    // A record without a known writer may belong to any of them, so it neither overtakes nor is overtaken.
    return this.ready.remove(queues.reduce((a, b) => (b.hasHead && b.position < a.position ? b : a)));
  }

  /** Asks the host for the next records of a queue. It returns undefined, which `next` passes on to say that the task waits. */
  private request(queue: InputQueue): undefined {
    if (queue.partition.request(queue)) this.task.wake();
  }

  /**
   * Whether `first` must wait for an empty partition. That partition may have unread records, or may get some within
   * `idleMsMax`.
   */
  private mustWait(first: InputQueue, nowMs: number): boolean {
    if (this.idleMsMax < 0) return false;
    let untilMs = nowMs;
    let hasEmpty = false;
    for (const partition of this.partitions) {
      const queue = partition.queues[0]!;
      const isOpenEnded = queue.isOpenEnded && queue !== first;
      if (partition.awaitsWriters || (partition.bytes > 0 && !isOpenEnded)) continue;
      if (!partition.isAtEnd) {
        if (isOpenEnded) this.request(queue);
        partition.idleDeadlineMs = undefined;
        this.awaitedPartition = partition;
        return true;
      }
      hasEmpty = true;
      partition.idleDeadlineMs ??= nowMs + this.idleMsMax;
      untilMs = Math.max(untilMs, partition.idleDeadlineMs);
    }
    if (untilMs > nowMs) this.deadlineMs = untilMs;
    return untilMs > nowMs || (hasEmpty && !this.isSettled(first));
  }

  /**
   * Whether the task knows all records that were written to its inputs before this head. If not, it looks up the ends of the
   * inputs. One lookup covers all records that are known at its start.
   */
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
      this.task.wake();
    });
    return false;
  }
}
