// The producers of a runtime.
//
// With exactly-once, all records belong to one transaction. With at-least-once, results are sent at once, but only while the instance
// is certain to own its tasks. Changes of state are held until the results are acknowledged, and are then committed with the offsets
// in a short transaction. The state is therefore never ahead of the results or the offsets, and a replaced instance cannot change it.
// The results of a runtime with state have a producer id that its successors fence (`group/fence-departed.ts`).
import { join } from "node:path";
import { assert, hasCode, KafkaError } from "@moldau/base";
import {
  type Admin,
  createProducer,
  createTransactionalProducer,
  type DeliveryListener,
  KafkaClientError,
  type Producer,
  type ProducerQueue,
  type TransactionalProducer,
} from "@moldau/client";
import type { OutputRecord } from "@moldau/topology";
import type { StreamsWarning } from "../api/status";
import { asError } from "../errors";
import { resultsIdOf } from "../group/fence-departed";
import type { Timeouts } from "../runtime/timeouts";
import type { RuntimeSettings } from "../settings";
import { RecordSpool } from "./record-spool";
import { ValueSpool } from "./value-spool";

/** A commit sends all batches anyway, and with exactly-once no record is visible earlier. */
const LINGER_MS = { exactlyOnce: 100, atLeastOnce: 10 };

/** A cluster with fewer brokers than `transaction.state.log.replication.factor` never has a transaction coordinator. */
const NO_TRANSACTIONS = [
  KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  KafkaError.UNSUPPORTED_VERSION,
  KafkaError.INVALID_TRANSACTION_TIMEOUT,
  KafkaError.COORDINATOR_NOT_AVAILABLE,
];

type Queue = Producer & ProducerQueue;

export interface OutputServices {
  readonly settings: RuntimeSettings;
  readonly admin: Admin;
  readonly timeouts: Timeouts;
  readonly transactionalId: string;
  /** The directory for temporary files. */
  readonly directory: string;
  /** Whether no other instance can own this instance's tasks. */
  mayWrite(): boolean;
  readonly warn: (code: StreamsWarning["code"], message: string) => void;
}

export class Output {
  /**
   * With exactly-once, the producer of all records. With at-least-once, the producer of the held records, which the first
   * commit with such records creates.
   */
  transactions: (TransactionalProducer & ProducerQueue) | undefined;
  /** The values for the records that wait for asynchronous steps. */
  readonly values: ValueSpool;
  private producer: Queue;
  /** Records for which the producer has no space. */
  private readonly overflow: RecordSpool;
  private readonly held: RecordSpool;
  /** Whether the cluster permits the transactions in which an at-least-once application commits changes of state. */
  private stateTransactions: "untried" | "available" | "unavailable" = "untried";
  private isFenceable = false;
  private registration: Promise<void> | undefined;

  constructor(private readonly services: OutputServices) {
    const { directory, settings } = services;
    this.overflow = new RecordSpool(join(directory, "overflow.spool"), settings.bufferBytesMax);
    this.held = new RecordSpool(join(directory, "held.spool"), settings.uncommittedBytesMax);
    this.values = new ValueSpool(join(directory, "values.spool"));
    this.producer = this.create();
  }

  get transactionalId(): string {
    return this.services.transactionalId;
  }

  /** Whether changes of state must be passed to `hold` instead of `send`. */
  get holdsState(): boolean {
    return !this.services.settings.isExactlyOnce;
  }

  get heldBytes(): number {
    return this.held.bytes;
  }

  get isFull(): boolean {
    return this.overflow.bytes > 0 || !this.hasSpace(this.producer);
  }

  /** Sends or queues a record. Never throws, because the calling step would treat the error as its own failure. */
  send(record: OutputRecord, listener: DeliveryListener): void {
    // Tasks stop at the limit, so only a step with a large fan-out reaches twice as much.
    const fits = this.overflow.bytes === 0 && this.producer.pendingBytes < 2 * this.services.settings.bufferBytesMax;
    if (fits) enqueue(this.producer, record, listener);
    else enqueue(this.overflow, record, listener);
  }

  /** Keeps a record until `release`. Never throws. */
  hold(record: OutputRecord, listener: DeliveryListener): void {
    enqueue(this.held, record, listener);
  }

  /** Passes waiting records to the producer as far as it has space. */
  refill(): void {
    this.move(this.overflow, this.producer);
  }

  async partitionCount(topic: string): Promise<number> {
    const { producer } = this;
    try {
      return await producer.partitionCount(topic);
    } catch (error) {
      if (producer === this.producer) throw error;
      return this.partitionCount(topic);
    }
  }

  /** Resolves when all records that are not held have been acknowledged, or when one has failed, which its listener reports. */
  flush(): Promise<void> {
    return this.write(this.overflow, this.producer);
  }

  /** With at-least-once, begins the transaction of a commit, if the runtime has any state. */
  async beginRelease(): Promise<void> {
    if (this.stateTransactions === "unavailable" || (this.stateTransactions === "untried" && this.held.bytes === 0))
      return;
    const transactions = (this.transactions ??= this.createTransactional());
    try {
      await transactions.beginTransaction();
      this.stateTransactions = "available";
    } catch (error) {
      if (this.stateTransactions === "available" || !hasCode(error, ...NO_TRANSACTIONS)) throw error;
      this.transactions = undefined;
      this.onNoTransactions(error);
      await abandon(transactions);
    }
  }

  /** With at-least-once, begins a transaction in a commit that has none. All later commits have one too. */
  async requireTransaction(): Promise<TransactionalProducer> {
    const transactions = (this.transactions = this.createTransactional());
    try {
      await transactions.beginTransaction();
    } catch (error) {
      this.transactions = undefined;
      await abandon(transactions);
      throw error;
    }
    this.stateTransactions = "available";
    return transactions;
  }

  /** With at-least-once, gives the results a producer id that can be fenced, if the cluster permits it. */
  makeFenceable(): Promise<void> {
    return (this.registration ??= this.nextIdentity().then(
      (identity) => {
        this.isFenceable = true;
        this.producer.identifyWith(() => this.nextIdentity(), identity);
      },
      (error: unknown) => {
        if (hasCode(error, ...NO_TRANSACTIONS)) return this.onNoTransactions(error);
        this.registration = undefined;
        throw error;
      },
    ));
  }

  /**
   * Uses the transactional id of the results again. The cluster forgets an unused id, after which the producer cannot be
   * fenced.
   */
  renewIdentity(): void {
    if (this.isFenceable) this.producer.identifyWith(() => this.nextIdentity());
  }

  /** Sends the held records, and waits for them as `flush` does. */
  release(): Promise<void> {
    assert(this.overflow.bytes === 0 && this.producer.pendingBytes === 0, "state is written before its results");
    return this.write(this.held, this.transactions ?? this.producer);
  }

  /** Ends a transaction that an earlier producer with this id has left open. It may be repeated. */
  async open(): Promise<void> {
    try {
      if (this.stateTransactions === "available")
        await (this.transactions = this.createTransactional()).initTransactions();
      await this.begin();
    } catch (error) {
      await this.replace();
      throw this.holdsState ? error : withRemedy(error, this.services.settings);
    }
  }

  /** With exactly-once, a transaction is always open. After a commit, this sends no request. */
  async begin(): Promise<void> {
    if (!this.holdsState) await this.transactions!.beginTransaction();
  }

  /** Abandons the open transaction in any state, also one whose commit has an unknown outcome. `open` must follow. */
  async replace(): Promise<void> {
    const closing = this.close();
    this.transactions = undefined;
    this.producer = this.create();
    await closing;
  }

  /** Discards the records that have not been sent, and aborts the open transaction. */
  async close(): Promise<void> {
    this.overflow.clear();
    this.held.clear();
    await Promise.all([abandon(this.producer), this.transactions && abandon(this.transactions)]);
  }

  /**
   * Bumps the producer epoch. The producer id stays, so a partition that has seen the new epoch also rejects this instance's
   * delayed records.
   */
  private nextIdentity(): ReturnType<Admin["fenceProducer"]> {
    return this.services.admin.fenceProducer(resultsIdOf(this.transactionalId));
  }

  private onNoTransactions(error: unknown): void {
    this.stateTransactions = "unavailable";
    this.services.warn(
      "NO_TRANSACTIONS",
      "Changelogs are written without transactions, so a crash during a commit can leave stores inconsistent, and results that the network delays are not fenced: " +
        `${asError(error).message}. Allow transactional ids with the prefix ${this.services.settings.groupId}-, and restart the instance.`,
    );
  }

  private hasSpace({ pendingBytes }: Queue): boolean {
    return pendingBytes < this.services.settings.bufferBytesMax;
  }

  private move(spool: RecordSpool, producer: Queue): void {
    while (spool.bytes > 0 && this.hasSpace(producer))
      spool.shift((record, listener) => enqueue(producer, record, listener));
  }

  private async write(spool: RecordSpool, producer: Queue): Promise<void> {
    const startedMs = performance.now();
    for (;;) {
      this.move(spool, producer);
      const hasFailed = await producer.flush().then(
        () => false,
        () => true,
      );
      const isReplaced = producer !== this.producer && producer !== this.transactions;
      if (hasFailed || spool.bytes === 0 || isReplaced) return;
      // The results of one record cannot be divided among transactions.
      this.services.timeouts.observe(performance.now() - startedMs);
    }
  }

  private create(): Queue {
    if (!this.holdsState) return (this.transactions = this.createTransactional());
    const producer = createProducer({ ...this.options(), lingerMs: LINGER_MS.atLeastOnce });
    if (this.isFenceable) producer.identifyWith(() => this.nextIdentity());
    producer.guard(() =>
      this.services.mayWrite()
        ? undefined
        : unsent("the group has not confirmed this instance within sessionTimeoutMs"),
    );
    return producer;
  }

  private createTransactional(): TransactionalProducer & ProducerQueue {
    const { transactionalId, timeouts } = this.services;
    const transactionTimeoutMs = timeouts.transactionMs;
    return createTransactionalProducer({
      ...this.options(),
      lingerMs: LINGER_MS.exactlyOnce,
      transactionalId,
      transactionTimeoutMs,
    });
  }

  private options() {
    const { settings, timeouts } = this.services;
    // The runtime limits the buffer with `isFull`.
    const bufferBytesMax = Number.MAX_SAFE_INTEGER;
    const { client, compression, allowAutoTopicCreation } = settings;
    return { ...client, compression, allowAutoTopicCreation, timeoutMs: timeouts.deliveryMs, bufferBytesMax };
  }
}

/** An application that has chosen no guarantee does not know that it needs transactions. */
function withRemedy(error: unknown, { groupId }: RuntimeSettings): unknown {
  const isDenied = hasCode(error, KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
  if (!(error instanceof KafkaClientError) || !(isDenied || error.code === KafkaError.COORDINATOR_NOT_AVAILABLE))
    return error;
  const need = isDenied
    ? `the permission Write on the transactional ids with the prefix ${groupId}-`
    : "a transaction coordinator, and so as many brokers as transaction.state.log.replication.factor";
  return new KafkaClientError(`${error.message}. Exactly-once processing needs ${need}`, error.code, {
    cause: error,
    detail: error.detail,
  });
}

function enqueue(queue: Queue | RecordSpool, record: OutputRecord, listener: DeliveryListener): void {
  try {
    queue.enqueue(record, listener);
  } catch (error) {
    listener.onFailed(asError(error), record.topic);
  }
}

function abandon(producer: Queue): Promise<void> {
  producer.guard(() => unsent("its work was rolled back"));
  return producer.close().catch(() => undefined);
}

function unsent(reason: string): KafkaClientError {
  return new KafkaClientError(`a record was not sent, because ${reason}`, KafkaError.REQUEST_TIMED_OUT);
}
