// The two ways in which a source's offsets are stored: after its records, or in one transaction with them (KIP-618). A source
// yields items. An item is a record, or, without a topic, only an offset. Changes of the source's internal state are stored
// like offsets, together with the next one.
import { assert, timerMs } from "@moldau/base";
import { createProducer, createTransactionalProducer } from "@moldau/client";
import {
  ConfigError,
  formatJson,
  type OffsetState,
  type Position,
  type SourceConnector,
  type SourceItem,
} from "@moldau/connect";
import { boundaryIntervalMs, type Connector } from "../connector/connector";
import type { Task } from "../connector/task";
import { isState, type OffsetStore, partitionId } from "./offset-store";
import { SourceWriter } from "./source-writer";

export interface SourceOffset {
  readonly partition: Position;
  /** Null deletes an entry of the source's state. */
  readonly offset: Position | null;
}

/** The caller awaits a promise that a method returns, before it writes another record. */
export interface Commits {
  readonly writer: SourceWriter;
  /** Whether the task may pause now. False while a transaction is open that cannot end before more records have been read. */
  readonly canRest: boolean;
  start(): Promise<void>;
  /** Call it before an item is written. */
  before(): Promise<void> | undefined;
  /** Call it when an item has been written. With `endsBatch`, no later item of its batch has an offset. */
  after(item: SourceItem, endsBatch: boolean): Promise<void> | undefined;
  /** The source has returned, so no offset will follow for its last records. */
  sourceEnded(): Promise<void> | undefined;
  /** Makes all records so far readable. Call it after an item that ends a transaction. */
  flush(): Promise<void>;
  /** Stores the offsets that are safe, also after a failure. */
  finish(): Promise<void>;
}

type OnCommitted = (offsets: readonly SourceOffset[]) => void;

const NO_PARTITION: Position = {};

/** The last offset of each source partition since the previous commit. */
class PendingOffsets {
  private offsets = new Map<string, SourceOffset>();
  private last: { readonly partition: Position; offset: Position } | undefined;

  constructor(private readonly state: OffsetState) {}

  add({ sourcePartition: partition = NO_PARTITION, sourceOffset: offset }: SourceItem): void {
    if (!offset) return;
    if (this.state.hasChanges)
      for (const change of this.state.takeChanges()) this.offsets.set(partitionId(change.partition), change);
    if (this.last?.partition === partition) this.last.offset = offset;
    else {
      this.last = { partition, offset };
      this.offsets.set(partitionId(partition), this.last);
    }
  }

  take(): SourceOffset[] {
    const taken = [...this.offsets.values()];
    this.offsets = new Map();
    this.last = undefined;
    return taken;
  }
}

/** Stores offsets at an interval, once the records before them are acknowledged. Reading continues meanwhile. */
export class PeriodicCommits implements Commits {
  readonly writer: SourceWriter;
  readonly canRest = true;
  private readonly pending;
  private readonly written = new Map<string, string>();
  private readonly producer;
  private loop: Promise<void> | undefined;
  private committed: Promise<void> = Promise.resolve();

  constructor(
    private readonly task: Task,
    private readonly store: OffsetStore,
    private readonly onCommitted: OnCommitted,
  ) {
    const { scope, clients } = task.connector;
    const onEvent = task.onClientEvent;
    this.pending = new PendingOffsets(store.state);
    this.writer = new SourceWriter(task, scope.own(createProducer({ ...clients.producer, onEvent })), false);
    this.producer = scope.own(createProducer({ ...store.writer, timeoutMs: clients.producer.timeoutMs, onEvent }));
  }

  start(): Promise<void> {
    const { scope } = this.task.connector;
    this.loop = (async () => {
      while (!scope.isStopping) {
        await scope.sleep(scope.worker.config["offset.flush.interval.ms"]);
        await this.commit();
      }
    })();
    this.loop.catch((error: unknown) => scope.fail(error));
    return Promise.resolve();
  }

  before(): undefined {}

  sourceEnded(): undefined {}

  flush(): Promise<void> {
    return this.writer.flush();
  }

  after(item: SourceItem): Promise<void> | undefined {
    this.pending.add(item);
    return item.topic === undefined && item.isBarrier ? this.commit() : undefined;
  }

  async finish(): Promise<void> {
    await this.loop;
    await this.commit();
  }

  /**
   * Stores the pending offsets after any commit in progress. A barrier can arrive during a periodic commit, whose older
   * offsets must not be written last.
   */
  private commit(): Promise<void> {
    return (this.committed = this.committed.then(() => this.storePending()));
  }

  private async storePending(): Promise<void> {
    const offsets = this.pending.take();
    await Promise.all([this.writer.flush(), this.task.incidents.flush()]);
    if (offsets.length === 0) return;
    // State entries are written first, because an offset, or the deletion of a signal, relies on them.
    const changed = offsets.filter((each) => this.isNew(each));
    const isEntry = (each: SourceOffset): boolean => isState(each) && each.offset !== null;
    for (const part of [changed.filter(isEntry), changed.filter((each) => !isEntry(each))]) {
      if (part.length > 0) await this.producer.sendAll(part.map((each) => this.store.recordOf(each)));
    }
    this.onCommitted(offsets);
  }

  /**
   * Whether an offset differs from the last one written, since an idle source may repeat its checkpoint. It notes the offset
   * as written at once, which is safe because a failed write ends the task.
   */
  private isNew({ partition, offset }: SourceOffset): boolean {
    const id = partitionId(partition);
    const text = formatJson(offset);
    if (this.written.get(id) === text) return false;
    this.written.set(id, text);
    return true;
  }
}

export function transactionalIdOf({ name, scope }: Connector, taskId: number): string {
  return `${scope.worker.groupId}-${name}-${taskId}`;
}

/** A commit stalls the source for two round trips, so a busy source commits several batches together. */
const POLL_INTERVAL_MS = 100;
/** The share of the transaction timeout for which a source may go without a boundary. */
const OPEN_SHARE_MAX = 0.9;

/**
 * Writes records and offsets in transactions.
 *   closed → open         the first item
 *   open → committing     the interval is over, and the last item is a boundary
 *   committing → closed   the commit has succeeded; after a failure, the state stays `committing`
 *
 * A transaction is committed only at a boundary, where its offsets describe exactly its records. So a successor that
 * reads the committed offsets neither skips nor repeats a record, if the source gives an offset for each boundary.
 * `start` fences the predecessor first, which aborts its open transaction. No record is written while a commit is in
 * progress, because `before` waits for it.
 */
export class TransactionalCommits implements Commits {
  readonly writer: SourceWriter;
  private readonly pending;
  private readonly producer;
  private readonly intervalMs: number;
  private readonly needsOffset: boolean;
  private readonly hasConnectorBoundaries: boolean;
  private state: "closed" | "open" | "committing" = "closed";
  private committed: Promise<void> = Promise.resolve();
  private committedMs = -Infinity;
  private begunMs = 0;
  private batchEndedMs = 0;
  private timer: NodeJS.Timeout | undefined;
  private isDue = false;
  /** The records in the transaction are exactly those before its offsets. */
  private isAtBoundary = true;
  /** A commit also requires that no item is being written, and that no later item of the current batch is a boundary. */
  private canCommit = true;

  constructor(
    private readonly task: Task<SourceConnector>,
    private readonly store: OffsetStore,
    private readonly onCommitted: OnCommitted,
  ) {
    const { scope, clients, common, plugin, context } = task.connector;
    const { acks: _acks, idempotent: _idempotent, ...options } = clients.producer;
    this.producer = scope.own(
      createTransactionalProducer({
        ...options,
        transactionalId: transactionalIdOf(task.connector, task.place.taskId),
        transactionTimeoutMs: clients.transactionTimeoutMs,
        onEvent: task.onClientEvent,
      }),
    );
    this.writer = new SourceWriter(task, this.producer, true);
    this.pending = new PendingOffsets(store.state);
    const boundary = common["transaction.boundary"];
    this.intervalMs = boundary === "interval" ? boundaryIntervalMs(common, scope) : POLL_INTERVAL_MS;
    this.hasConnectorBoundaries = boundary === "connector";
    // A source that does not declare exactly-once may never give an offset, so its transactions cannot wait for one.
    this.needsOffset = plugin.exactlyOnce?.(context.config) ?? false;
  }

  get canRest(): boolean {
    return this.isAtBoundary;
  }

  /** Fences the task's predecessor, whose last transaction must have ended before the offsets are read. */
  async start(): Promise<void> {
    await this.producer.initTransactions();
    await this.task.connector.scope.worker.confirmOwnership();
    // Only `interval` delays the first commit.
    if (this.task.connector.common["transaction.boundary"] === "interval") this.committedMs = performance.now();
  }

  before(): Promise<void> | undefined {
    this.canCommit = false;
    return this.state === "open" ? undefined : this.begin();
  }

  after(item: SourceItem, endsBatch: boolean): Promise<void> | undefined {
    this.pending.add(item);
    this.isAtBoundary = this.endsAtBoundary(item);
    if (endsBatch) this.checkAge();
    this.canCommit = this.isAtBoundary && (endsBatch || this.hasConnectorBoundaries);
    return this.isDue && this.canCommit ? this.commit() : undefined;
  }

  /**
   * Kafka aborts a transaction that is open for too long, so each restart would fail at the same records. A transaction that has
   * stood still, as in an outage, is left to that abort.
   */
  private checkAge(): void {
    const timeoutMs = this.task.connector.clients.transactionTimeoutMs;
    const [nowMs, previousMs] = [performance.now(), Math.max(this.batchEndedMs, this.begunMs)];
    this.batchEndedMs = nowMs;
    if (this.isAtBoundary || nowMs - this.begunMs < OPEN_SHARE_MAX * timeoutMs || nowMs - previousMs > timeoutMs / 2)
      return;
    const key = "producer.override.transaction.timeout.ms";
    throw new ConfigError(
      `The source has given no offset for almost ${timeoutMs} ms, as in the snapshot of a large table without a key, and Kafka would abort its transaction. Raise ${key}, and beyond 15 minutes also the cluster's transaction.max.timeout.ms, or give the table a key.`,
      { key },
    );
  }

  private endsAtBoundary(item: SourceItem): boolean {
    if (!this.hasConnectorBoundaries) return !this.needsOffset || Boolean(item.sourceOffset);
    // An item without a record does not move the task away from a boundary.
    return Boolean(item.endsTransaction) || (item.topic === undefined && this.isAtBoundary);
  }

  sourceEnded(): Promise<void> {
    this.isAtBoundary = true;
    return this.finish();
  }

  flush(): Promise<void> {
    return this.finish();
  }

  /** Closing the producer aborts a transaction that cannot be committed. */
  async finish(): Promise<void> {
    clearTimeout(this.timer);
    await this.committed;
    if (this.state === "open" && this.isAtBoundary) await this.commit();
  }

  private async begin(): Promise<void> {
    await this.committed;
    assert(this.state === "closed", "a transaction of a source begins before the previous one has ended");
    await this.producer.beginTransaction();
    this.state = "open";
    this.begunMs = performance.now();
    this.isDue = false;
    const leftMs = Math.max(0, this.committedMs + this.intervalMs - performance.now());
    this.timer = setTimeout(() => {
      this.isDue = true;
      if (this.canCommit) this.commit().catch((error: unknown) => this.task.connector.scope.fail(error));
    }, timerMs(leftMs));
  }

  private commit(): Promise<void> {
    assert(this.state === "open", "a source commits without an open transaction");
    assert(this.isAtBoundary, "a source commits records that its offsets do not cover");
    this.state = "committing";
    const offsets = this.pending.take();
    this.committed = (async () => {
      // The offsets are sent last, because the transaction blocks the readers of their topic from then on.
      await Promise.all([this.writer.flush(), this.task.incidents.flush()]);
      await this.producer.sendAll(offsets.map((each) => this.store.recordOf(each)));
      await this.producer.commitTransaction();
      this.state = "closed";
      this.committedMs = performance.now();
      this.onCommitted(offsets);
    })();
    return this.committed;
  }
}
