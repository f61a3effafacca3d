/** States in the log. Kafka calls an id without a record, or with a tombstone, Dead. */
export type TransactionStatus =
  | "Empty"
  | "Ongoing"
  | "PrepareCommit"
  | "PrepareAbort"
  | "CompleteCommit"
  | "CompleteAbort";

/** Some partitions of a topic, ascending and without duplicates. The topic is given by name, as in Kafka's records. */
export interface TopicPartitions {
  readonly topic: string;
  readonly partitions: readonly number[];
}

/** A record of `__transaction_state` for one transactional id. `null` is a tombstone. */
export interface TransactionRecord {
  readonly transactionalId: string;
  readonly value: TransactionValue | null;
}

/** Source: TransactionLogValue.json; `-1` is "none" in every number. */
export interface TransactionValue {
  /** Version of the log format: 0 until transaction.version 1 is finalized. Version 0 lacks the fields marked "v1". */
  readonly valueVersion: 0 | 1;
  readonly producerId: number;
  /** v1: the producer id before the last change of state, to recognize a retry of the call that replaced it. */
  readonly previousProducerId: number;
  /** v1: the producer id with which the producer continues (at epoch 0) once the prepared transaction is complete. */
  readonly nextProducerId: number;
  readonly producerEpoch: number;
  /**
   * v1: a retry of the call that led to `producerEpoch` has this epoch. Kafka keeps it only in memory; see transaction-log.ts.
   */
  readonly lastProducerEpoch: number;
  readonly timeoutMs: number;
  readonly status: TransactionStatus;
  /** Empty unless the transaction is ongoing or prepared. Sorted by topic. */
  readonly partitions: readonly TopicPartitions[];
  readonly lastUpdateMs: number;
  /** When the transaction was opened. */
  readonly startMs: number;
  /** v1: 2 if the transaction's markers have a higher epoch than its records, otherwise 0. */
  readonly clientTransactionVersion: number;
}

/** Approximate bytes of a record in the log. Strings count one byte per character. */
export function sizeOfTransactionRecord({ transactionalId, value }: TransactionRecord): number {
  let size = 24 + transactionalId.length;
  if (value === null) return size;
  size += 80;
  for (const { topic, partitions } of value.partitions) size += 8 + topic.length + 4 * partitions.length;
  return size;
}
