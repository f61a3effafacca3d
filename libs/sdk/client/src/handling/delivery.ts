// Serves `each` and `for await`: prefetches a consumer's records, hands them to the handlers in the order that `WorkOrder`
// allows, and commits the offsets of the handled records.
import { setMaxListeners } from "node:events";
import { timerMs } from "@moldau/base";
import type { IncomingRecord } from "../api";
import type { Demand } from "../consumer/fair-share";
import { partitionName, type TopicPartition } from "../topic-partition";
import { type HandledOffset, type OffsetAt, type Order, type Work, WorkOrder } from "./work-order";

/** The part of a consumer that a delivery needs. */
export interface RecordSource {
  /** Works like the consumer's own `poll`. While `demand` allows no records, it only keeps the group membership going. */
  poll(timeoutMs: number, demand: () => Demand): Promise<IncomingRecord[]>;
  /** Makes a waiting `poll` call its `demand` again. */
  demandChanged(): void;
  /** Ends a `poll` that waits for records. */
  endPoll(): void;
  commit(offsets: readonly HandledOffset[]): Promise<void>;
  /** Seeks back to these offsets, and delays the next fetch by `restMs`. Partitions that are no longer assigned are ignored. */
  rewind(offsets: readonly OffsetAt[], restMs?: number): void;
  /** Called when a commit has failed. The next commit covers its records, or they are delivered again. */
  onCommitFailed(error: Error): void;
}

export interface DeliveryOptions {
  order: Order;
  commitEveryMs: number;
  /** The maximum number of records that are handled concurrently. */
  concurrency: number;
  /** How long a record has to wait before it may be handled; the later records of its partition wait, too. */
  restMs?(record: IncomingRecord): number;
}

/**
 * The number of records that are prefetched for each concurrent handler, so that there are enough keys or partitions to choose
 * from.
 */
const AHEAD = 16;
const AHEAD_MIN = 100;
/** Prefetching stops at this many unhandled bytes, so that a slow program does not fill its memory. */
const AHEAD_BYTES = 16 * 1024 * 1024;
const POLL_MS = 1_000;

export class Delivery {
  private readonly work: WorkOrder;
  private readonly idleHandlers: ((work: Work | undefined) => void)[] = [];
  private readonly committed = new Map<string, number>();
  private waitingBytes = 0;
  /** Records that one partition may have waiting, as of the last poll. */
  private partitionLimit = Infinity;
  private failure: { error: unknown } | undefined;
  private readonly ending = new AbortController();
  private endResult: Promise<void> | undefined;
  private readonly polling: Promise<void>;
  private readonly timer: NodeJS.Timeout;
  private committing: Promise<void> = Promise.resolve();
  private earlyCommit: Promise<void> | undefined;
  /** Callbacks that wait for the next record to be finished or dropped; see `nextChange`. */
  private watchers: (() => void)[] = [];

  constructor(
    private readonly source: RecordSource,
    private readonly options: DeliveryOptions,
  ) {
    this.work = new WorkOrder(options.order);
    // Every handler may add a listener.
    setMaxListeners(0, this.ending.signal);
    this.timer = setInterval(() => {
      this.commit().catch(() => undefined);
    }, timerMs(options.commitEveryMs));
    this.polling = this.poll();
  }

  /** Aborted when the delivery takes no further records, for any reason. */
  get signal(): AbortSignal {
    return this.ending.signal;
  }

  private get isEnding(): boolean {
    return this.ending.signal.aborted;
  }

  /** The next record to handle; undefined after the end. */
  next(): Promise<Work | undefined> {
    return new Promise((resolve) => {
      this.idleHandlers.push(resolve);
      this.handOut();
      if (this.idleHandlers.length > 0) this.source.demandChanged();
    });
  }

  /** Finishes a record. If it was not handled, this delivery commits no later offset of its partition. */
  done(work: Work, isHandled = true): void {
    this.waitingBytes -= bytesOf(work.record);
    this.work.done(work, isHandled);
    this.handOut();
    // Prefetching resumes when the partition has at most half of its limit left to handle.
    if (work.progress.left <= this.partitionLimit / 2) this.source.demandChanged();
    for (const notify of this.watchers.splice(0)) notify();
  }

  /** Prepares the revocation of these partitions: waits for their started records, and commits them. */
  async giveUp(partitions: readonly TopicPartition[]): Promise<void> {
    this.releaseDropped(this.work.trim(partitions));
    while (this.work.isBusy(partitions)) await this.nextChange();
    // Records that could not be committed are delivered again.
    await this.commit().catch(() => undefined);
    this.forget(partitions);
  }

  /** Drops partitions that may already have another owner, without committing their offsets. */
  lose(partitions: readonly TopicPartition[]): void {
    this.releaseDropped(this.work.drop(partitions));
    this.forget(partitions);
  }

  /** Drops the prefetched records of paused partitions, and rewinds the consumer to the first of them. */
  pause(partitions: readonly TopicPartition[]): void {
    const dropped = this.work.putBack(partitions);
    this.releaseDropped(dropped);
    const first = new Map<string, IncomingRecord>();
    for (const record of dropped) {
      const name = partitionName(record);
      if (record.offset < (first.get(name)?.offset ?? Infinity)) first.set(name, record);
    }
    this.source.rewind([...first.values()]);
  }

  /** Restarts the work of a partition in which the program has chosen another position. */
  moved(at: TopicPartition): void {
    this.releaseDropped(this.work.restart(at));
    this.committed.delete(partitionName(at));
  }

  /** Handles a log that has lost its records from this offset on. The consumer continues there. */
  truncated(at: HandledOffset): void {
    this.releaseDropped(this.work.truncate(at));
    this.committed.delete(partitionName(at));
  }

  /**
   * Stops prefetching, waits for the started records and for earlier records of their partitions, and commits. The consumer is
   * rewound to the first unhandled record of each partition. With `isFailed`, no further record is started. Rejects if `poll`
   * has failed.
   */
  end({ isFailed = false } = {}): Promise<void> {
    if (isFailed) this.releaseDropped(this.work.drop());
    this.endResult ??= (async () => {
      this.stop();
      while (this.work.size > 0) await this.nextChange();
      await this.polling;
      clearInterval(this.timer);
      try {
        await this.commit();
      } finally {
        this.source.rewind(this.work.unhandled());
      }
      if (this.failure !== undefined) throw this.failure.error;
    })();
    return this.endResult;
  }

  private stop(): void {
    this.ending.abort();
    this.source.endPoll();
    this.releaseDropped(this.work.trim());
    this.handOut();
    for (const notify of this.watchers.splice(0)) notify();
  }

  private nextChange(): Promise<void> {
    return new Promise((resolve) => this.watchers.push(resolve));
  }

  private handOut(): void {
    while (this.idleHandlers.length > 0) {
      const work = this.work.take();
      if (work === undefined) break;
      this.idleHandlers.shift()!(work);
    }
    if (this.isEnding && this.work.size === 0) for (const notify of this.idleHandlers.splice(0)) notify(undefined);
  }

  /**
   * Returns how many records may be fetched. Each partition has its own limit, so that a slow one cannot use up the share of
   * the others.
   */
  private demand(): Demand {
    // Handlers that are idle get a record in any case, if a partition has none waiting.
    if (this.waitingBytes >= AHEAD_BYTES)
      return { total: this.idleHandlers.length, of: (at) => 1 - this.work.sizeOf(at) };
    const most = Math.max(AHEAD_MIN, AHEAD * this.options.concurrency);
    return {
      total: most,
      of: (at, among) => {
        this.partitionLimit = Math.ceil(most / among);
        return this.partitionLimit - this.work.sizeOf(at);
      },
    };
  }

  private async poll(): Promise<void> {
    try {
      while (!this.isEnding) {
        const records = this.withoutDelayed(await this.source.poll(POLL_MS, () => this.demand()));
        for (const record of records) this.waitingBytes += bytesOf(record);
        this.work.add(records);
        if (this.isEnding) this.releaseDropped(this.work.trim());
        this.handOut();
      }
    } catch (error) {
      this.failure = { error };
      this.stop();
    }
  }

  /** Removes each record that is not due and the later records of its partition, and rewinds the consumer to it. */
  private withoutDelayed(records: readonly IncomingRecord[]): readonly IncomingRecord[] {
    const { restMs } = this.options;
    if (restMs === undefined) return records;
    const delayedPartitions = new Set<string>();
    return records.filter((record) => {
      const name = partitionName(record);
      if (delayedPartitions.has(name)) return false;
      const ms = restMs(record);
      if (!(ms > 0)) return true;
      delayedPartitions.add(name);
      this.source.rewind([record], ms);
      return false;
    });
  }

  private releaseDropped(dropped: readonly IncomingRecord[]): void {
    for (const record of dropped) this.waitingBytes -= bytesOf(record);
    for (const notify of this.watchers.splice(0)) notify();
  }

  private forget(partitions: readonly TopicPartition[]): void {
    this.work.forget(partitions);
    for (const each of partitions) this.committed.delete(partitionName(each));
  }

  /** Commits before the interval is over, unless such a commit is in progress. A failure is reported as for any other commit. */
  commitEarly(): void {
    this.earlyCommit ??= this.commit()
      .catch(() => undefined)
      .finally(() => (this.earlyCommit = undefined));
  }

  /** Commits what was handled since the last time, one commit after the other. */
  commit(): Promise<void> {
    const next = this.committing.then(async () => {
      const changed = this.work.handled().filter((at) => this.committed.get(partitionName(at)) !== at.offset);
      if (changed.length === 0) return;
      await this.source.commit(changed);
      for (const at of changed) this.committed.set(partitionName(at), at.offset);
    });
    this.committing = next.catch((error: Error) => this.source.onCommitFailed(error));
    return next;
  }
}

function bytesOf({ key, value }: IncomingRecord): number {
  return (key?.length ?? 0) + (value?.length ?? 0);
}
