// Public types for sending records.
import type { RecordPlace, RecordToSend } from "./records";
import type { ClientMetric, ClientOptions, ConsumerGroupMetadata, OffsetToCommit } from "./common";
import type { Consumer } from "./consuming";

export interface ProducerOptions extends ClientOptions {
  /** The acknowledgments to wait for: -1 for all in-sync replicas (the default), 1 for the leader, or 0 for none. */
  acks?: -1 | 0 | 1 | undefined;
  compression?: "none" | "gzip" | "snappy" | "lz4" | "zstd" | undefined;
  /** Enables the idempotent producer. Default: true. Requires acks=-1. */
  idempotent?: boolean | undefined;
  /** Whether a broker with `auto.create.topics.enable` may create a missing topic with its defaults. Default: true. */
  allowAutoTopicCreation?: boolean | undefined;
  /**
   * How long a record may wait to be batched with other records (`linger.ms`). By default it waits up to 5 ms, and only
   * while earlier records are in flight and less than 8 KB is buffered. A program that awaits each record therefore has
   * no delay.
   */
  lingerMs?: number | undefined;
  /** The maximum size of a batch. Default: 128 KiB, or 512 KiB for records of 4 KiB or more. */
  batchBytesMax?: number | undefined;
  /** The maximum number of buffered bytes (`buffer.memory`). `send` waits while the buffer is full. */
  bufferBytesMax?: number | undefined;
}

/** Receives the outcome of records from `enqueue`. One listener can serve any number of records. It must not throw. */
export interface DeliveryListener {
  onAcknowledged(at: RecordPlace, topic: string): void;
  /** `bytes` is an upper bound of the record's size in an uncompressed batch. `value` spares the listener a copy of its own. */
  onFailed(error: Error, topic: string, bytes?: number, value?: Uint8Array | null): void;
}

/** What `createProducer` and `createTransactionalProducer` offer in addition, for programs that send at a high rate. */
export interface ProducerQueue {
  /**
   * Works like `send`, but without a promise or a span for the record, which may have fields of your own. It never waits, so stop
   * calling it while `pendingBytes` is high.
   * @throws KafkaClientError if the record is invalid, or the producer accepts no records
   */
  enqueue(record: RecordToSend, listener: DeliveryListener): void;
  /**
   * Calls `objection` before requests are sent or retried. If it returns an error, the waiting records fail with it. A writer that
   * holds a lease uses this to send nothing after the lease has expired.
   */
  guard(objection: () => Error | undefined): void;
  /**
   * Makes an idempotent producer take its id and epoch from `next`, such as from `Admin.fenceProducer`, whenever it needs new ones.
   * `first` applies until then. It has no effect on a transactional producer.
   */
  identifyWith(
    next: () => Promise<{ producerId: number; producerEpoch: number }>,
    first?: { producerId: number; producerEpoch: number },
  ): void;
  /** The approximate memory of the records that have neither been acknowledged nor failed. */
  readonly pendingBytes: number;
  /** The number of partitions of a topic. Like `send`, it creates the topic if the cluster creates topics automatically. */
  partitionCount(topic: string): Promise<number>;
}

export interface Producer {
  /** Sends several records, like `sendAll`. */
  send(records: readonly RecordToSend[]): Promise<RecordPlace[]>;
  /** Resolves when the record is acknowledged (with acks=0: when it was written to the socket). */
  send(record: RecordToSend): Promise<RecordPlace>;
  /**
   * Sends several records. When all have completed, resolves with their locations in the same order, or rejects with
   * the first failure.
   */
  sendAll(records: readonly RecordToSend[]): Promise<RecordPlace[]>;
  /** Resolves when all records sent so far are acknowledged. */
  flush(): Promise<void>;
  /** Totals since the producer was created, and current values. */
  metrics(): ClientMetric[];
  close(): Promise<void>;
  /** Calls `close`; supports `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

export interface TransactionalProducerOptions extends Omit<ProducerOptions, "acks" | "idempotent"> {
  /**
   * Only the most recently started producer with this id may write, and a transaction left open by an earlier producer
   * is aborted. Use the same id after a restart.
   */
  transactionalId: string;
  /** The cluster aborts a transaction that stays open longer than this. Default: 60 s. */
  transactionTimeoutMs?: number | undefined;
}

/** The argument that `transaction` passes to its callback. */
export interface Transaction {
  send(records: readonly RecordToSend[]): Promise<RecordPlace[]>;
  /** Sends a record. The promise does not have to be awaited, because the commit waits for all records. */
  send(record: RecordToSend): Promise<RecordPlace>;
  sendAll(records: readonly RecordToSend[]): Promise<RecordPlace[]>;
  /**
   * Commits the positions after the records that this consumer's `poll` has returned, as part of the transaction. If
   * the transaction fails, the consumer seeks back to these records, so call this method before any code that may
   * throw.
   */
  commitPositionsOf(consumer: Consumer): Promise<void>;
}

/**
 * A producer whose records and committed offsets become visible together or not at all (KIP-98). Its errors have a
 * `remedy`. It runs one transaction at a time.
 */
export interface TransactionalProducer extends Producer {
  /** Acquires the transactional id, and fences earlier producers. `beginTransaction` calls it if necessary. */
  initTransactions(): Promise<void>;
  beginTransaction(): Promise<void>;
  /**
   * Runs `work` in a new transaction and commits it. If `work` or the commit fails, aborts the transaction, rewinds the
   * consumers whose positions were part of it, and rejects.
   */
  transaction<T>(work: (transaction: Transaction) => Promise<T>): Promise<T>;
  send(records: readonly RecordToSend[]): Promise<RecordPlace[]>;
  /** Sends a record within the open transaction. Resolves when the record is written; it becomes visible on commit. */
  send(record: RecordToSend): Promise<RecordPlace>;
  sendAll(records: readonly RecordToSend[]): Promise<RecordPlace[]>;
  /** Commits these offsets as part of the transaction (KIP-447). */
  sendOffsetsToTransaction(offsets: readonly OffsetToCommit[], group: ConsumerGroupMetadata): Promise<void>;
  /** Waits for all records, then commits. If a record failed, it rejects and nothing is committed. */
  commitTransaction(): Promise<void>;
  /** Discards the records and offsets of the transaction; records still in the buffer are not sent. */
  abortTransaction(): Promise<void>;
  /** Closes the producer, and aborts an open transaction. */
  close(): Promise<void>;
}
