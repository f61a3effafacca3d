// Public types for sending records.
import type { RecordPlace, RecordToSend } from "./records";
import type { ClientMetric, ClientOptions, ConsumerGroupMetadata, OffsetToCommit } from "./common";
import type { Consumer } from "./consuming";

export interface ProducerOptions extends ClientOptions {
  /** -1 all in-sync replicas (the default), 0, 1. */
  acks?: -1 | 0 | 1 | undefined;
  compression?: "none" | "gzip" | "snappy" | "lz4" | "zstd" | undefined;
  /** Default true; needs acks=-1. */
  idempotent?: boolean | undefined;
  /**
   * How long a record may wait for others, to share a request with them. Default: up to 5 ms while others are on their way and there are less than
   * 8 KB, else not at all: a program that awaits each record waits for nobody.
   */
  lingerMs?: number | undefined;
  /** Default: 128 KiB, and 512 KiB for records from 4 KiB on. */
  batchBytesMax?: number | undefined;
  /** Bytes of records that may be buffered; `send` waits while the buffer is full. */
  bufferBytesMax?: number | undefined;
}

/** Receives the outcome of records from `enqueue`. One listener can serve any number of records. It must not throw. */
export interface DeliveryListener {
  onAcknowledged(at: RecordPlace, topic: string): void;
  onFailed(error: Error, topic: string): void;
}

/** What `createProducer` and `createTransactionalProducer` offer in addition, for programs that send at a high rate. */
export interface ProducerQueue {
  /**
   * Like `send`, but without a promise or a span for the record. It never waits, so stop calling it while `pendingBytes` is high.
   * @throws KafkaClientError if the record is invalid, or the producer accepts no records
   */
  enqueue(record: RecordToSend, listener: DeliveryListener): void;
  /** The size of the records that have neither been acknowledged nor failed. */
  readonly pendingBytes: number;
  /** The number of partitions of a topic. Like `send`, it creates the topic if the cluster creates topics automatically. */
  partitionCount(topic: string): Promise<number>;
}

export interface Producer {
  /** Several records, as with `sendAll`. */
  send(records: readonly RecordToSend[]): Promise<RecordPlace[]>;
  /** Resolves when the record is acknowledged (with acks=0: when it was written to the socket). */
  send(record: RecordToSend): Promise<RecordPlace>;
  /** Resolves when all have ended, with their places in the same order, or rejects with the first failure. */
  sendAll(records: readonly RecordToSend[]): Promise<RecordPlace[]>;
  /** Resolves when all records sent so far are acknowledged. */
  flush(): Promise<void>;
  /** Totals since the producer was created, and current values. */
  metrics(): ClientMetric[];
  close(): Promise<void>;
  /** For `await using`: closes. */
  [Symbol.asyncDispose](): Promise<void>;
}

export interface TransactionalProducerOptions extends Omit<ProducerOptions, "acks" | "idempotent"> {
  /**
   * Only the last producer that starts with this id may write; a transaction left open by an earlier one is aborted. Use the same
   * id after a restart.
   */
  transactionalId: string;
  /** The cluster aborts a transaction that is open for longer; 60 s. */
  transactionTimeoutMs?: number | undefined;
}

/** What `transaction` offers its function. */
export interface Transaction {
  send(records: readonly RecordToSend[]): Promise<RecordPlace[]>;
  /** Need not be awaited: the commit waits for all records. */
  send(record: RecordToSend): Promise<RecordPlace>;
  sendAll(records: readonly RecordToSend[]): Promise<RecordPlace[]>;
  /**
   * Commits the positions behind the records that this consumer's `poll` has returned, together with the transaction. If that fails, the
   * consumer goes back to them: call it before anything that may throw.
   */
  commitPositionsOf(consumer: Consumer): Promise<void>;
}

/**
 * A producer whose records and committed offsets become visible together or not at all (KIP-98). Its errors have a `remedy`. One
 * transaction at a time.
 */
export interface TransactionalProducer extends Producer {
  /** Takes over the transactional id. `beginTransaction` does it too if it was not called. */
  initTransactions(): Promise<void>;
  beginTransaction(): Promise<void>;
  /**
   * Runs `work` in a transaction of its own and commits it; if `work` or the commit fails, aborts it, lets the consumers whose positions were part
   * of it go back, and rejects.
   */
  transaction<T>(work: (transaction: Transaction) => Promise<T>): Promise<T>;
  send(records: readonly RecordToSend[]): Promise<RecordPlace[]>;
  /** Only within a transaction. Resolves when the record is written; it becomes visible with the commit. */
  send(record: RecordToSend): Promise<RecordPlace>;
  sendAll(records: readonly RecordToSend[]): Promise<RecordPlace[]>;
  /** These offsets are committed together with the transaction (KIP-447). */
  sendOffsetsToTransaction(offsets: readonly OffsetToCommit[], group: ConsumerGroupMetadata): Promise<void>;
  /** Waits for all records first; rejects if one of them failed, and then nothing is committed. */
  commitTransaction(): Promise<void>;
  /** Discards the records and offsets of the transaction; records still in the buffer are not sent. */
  abortTransaction(): Promise<void>;
  /** Aborts an open transaction. */
  close(): Promise<void>;
}
