import { KafkaError } from "@moldau/base";
import type {
  ClientMetric,
  Consumer,
  ConsumerGroupMetadata,
  DeliveryListener,
  OffsetToCommit,
  ProducerHooks,
  ProducerQueue,
  RecordPlace,
  RecordToSend,
  Transaction,
  TransactionalProducer,
  TransactionalProducerOptions,
} from "../api";
import { trailingOptionsError } from "../check-options";
import { KafkaClientError } from "../client-error";
import { Cluster } from "../cluster";
import { activeTraceparent } from "../opentelemetry";
import { readOffsets } from "../read-offsets";
import { inTransactionSpan } from "../spans";
import { BufferedProducer } from "./buffered-producer";
import { runTransaction } from "./run-transaction";
import type { TransactionCore } from "./transaction-core";
import { TransactionDriver } from "./transaction-driver";

const TRANSACTION_TIMEOUT_MS = 60_000;

/** A buffered producer together with the driver of its transaction. */
export class TransactionalBufferedProducer implements TransactionalProducer, ProducerQueue {
  private readonly records: BufferedProducer;
  private readonly driver: TransactionDriver;
  private readonly core: TransactionCore;
  private closed: Promise<void> | undefined;
  /** The consumers whose positions `transaction()` has last committed. A failed transaction rewinds them. */
  private readonly sources = new Set<Consumer>();
  private readonly transactionalId: string;
  /** The trace context of the code that began the open transaction. Its requests are sent from other asynchronous contexts. */
  private traceparent: string | undefined;

  constructor(options: TransactionalProducerOptions, shared?: { cluster: Cluster; hooks: ProducerHooks }) {
    const { transactionalId, transactionTimeoutMs = TRANSACTION_TIMEOUT_MS } = options;
    if (transactionalId === "") {
      throw new KafkaClientError(
        "the transactionalId is empty; it must identify this producer",
        KafkaError.INVALID_REQUEST,
      );
    }
    this.transactionalId = transactionalId;
    const cluster = shared?.cluster ?? new Cluster({ traceparent: () => this.traceparent, ...options });
    const settings = { transactionalId, transactionTimeoutMs };
    this.driver = new TransactionDriver(cluster, settings, () => this.records.wake());
    this.records = new BufferedProducer(
      cluster,
      // Unlike a spread, this adds keys without leaving garbage in the old generation.
      Object.assign({}, options, { acks: -1, idempotent: true } as const),
      this.driver,
      shared?.hooks,
    );
    this.core = this.driver.core;
  }

  initTransactions(): Promise<void> {
    return this.driver.drive(this.core.init());
  }

  async beginTransaction(): Promise<void> {
    this.traceparent = activeTraceparent();
    if (this.core.stateName === "uninitialized" || this.core.stateName === "initializing")
      await this.initTransactions();
    await this.driver.drive(this.core.begin());
  }

  send(records: readonly RecordToSend[]): Promise<RecordPlace[]>;
  send(record: RecordToSend): Promise<RecordPlace>;
  send(given: RecordToSend | readonly RecordToSend[], trailing?: unknown): Promise<RecordPlace | RecordPlace[]> {
    const refusal = this.core.refusal ?? trailingOptionsError("send", trailing);
    return refusal === undefined ? this.records.send(given as RecordToSend) : Promise.reject(refusal);
  }

  sendAll(records: readonly RecordToSend[], trailing?: unknown): Promise<RecordPlace[]> {
    const refusal = this.core.refusal ?? trailingOptionsError("send", trailing);
    return refusal === undefined ? this.records.sendAll(records) : Promise.reject(refusal);
  }

  enqueue(record: RecordToSend, listener: DeliveryListener): void {
    const { refusal } = this.core;
    if (refusal !== undefined) throw refusal;
    this.records.enqueue(record, listener);
  }

  guard(objection: () => Error | undefined): void {
    this.records.guard(objection);
  }

  /** Does nothing, because the coordinator of the transactional id issues the producer id. */
  identifyWith(): void {}

  get pendingBytes(): number {
    return this.records.pendingBytes;
  }

  partitionCount(topic: string): Promise<number> {
    return this.records.partitionCount(topic);
  }

  transaction<T>(work: (transaction: Transaction) => Promise<T>): Promise<T> {
    return inTransactionSpan(this.transactionalId, () => runTransaction(this, work, this.sources));
  }

  flush(): Promise<void> {
    return this.records.flush();
  }

  metrics(): ClientMetric[] {
    return this.records.metrics();
  }

  async sendOffsetsToTransaction(offsets: readonly OffsetToCommit[], group: ConsumerGroupMetadata): Promise<void> {
    await this.driver.drive(this.core.sendOffsets(readOffsets("sendOffsetsToTransaction", offsets), group));
  }

  async commitTransaction(): Promise<void> {
    const operation = this.core.commit();
    if (operation.outcome === undefined) await this.settleRecords();
    await this.driver.drive(operation);
  }

  async abortTransaction(): Promise<void> {
    const operation = this.core.abort();
    if (operation.outcome === undefined) {
      this.records.wake();
      await this.settleRecords();
    }
    await this.driver.drive(operation);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  close(): Promise<void> {
    return this.shutDown("close");
  }

  /** Closes the producer, and leaves the connections open for their other users. */
  detach(): Promise<void> {
    return this.shutDown("detach");
  }

  private shutDown(method: "close" | "detach"): Promise<void> {
    this.closed ??= (async () => {
      const open = this.core.stateName === "open" || this.core.stateName === "abortable";
      // No other client would end it before its time limit, and read_committed consumers would have to wait until then.
      if (open) await this.abortTransaction().catch(() => undefined);
      // Records that are still in flight belong to a failed transaction, and each `send` reports its own failure.
      await this.records[method]().catch((error: unknown) => {
        if (this.core.stateName !== "lost") throw error;
      });
    })();
    return this.closed;
  }

  /** Failures are reported by each `send`, and have already failed the transaction. */
  private async settleRecords(): Promise<void> {
    await this.records.flush().catch(() => undefined);
    this.core.recordsSettled();
  }
}
