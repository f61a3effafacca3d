import { LAST_CLIENT_EPOCH, MAX_EPOCH } from "./producer-epoch";
import type { TransactionConfig } from "./transaction-config";
import type { TopicPartitions, TransactionStatus, TransactionValue } from "./transaction-record";

/**
 * One transactional id: its producer and its transaction, if any. Immutable; each change of `value` is a record.
 *
 * Transitions:
 * - (none) → Empty: InitProducerId gives a new producer id at epoch 0.
 * - Empty, CompleteCommit, CompleteAbort → Empty: InitProducerId raises the epoch, which fences producers with the old one. After the
 *   last epoch of a producer id comes epoch 0 of a new one. A retry with the previous epoch gets the current one.
 * - Empty, CompleteCommit, CompleteAbort → Ongoing: the first partition is added, by AddPartitionsToTxn, by AddOffsetsToTxn or, in
 *   transactions v2, by the leader that received the first records. The timeout starts.
 * - Ongoing → Ongoing: more partitions are added.
 * - Ongoing → PrepareCommit, PrepareAbort: EndTxn. The outcome is final; markers are sent once this is committed. In transactions v2
 *   (EndTxn v5) the epoch rises: the markers have the new epoch, and the producer continues with it. At the last epoch the markers
 *   get the greatest one, and the producer continues with epoch 0 of the next producer id.
 * - Ongoing → PrepareAbort: a timeout, or InitProducerId. The epoch rises by one, which fences the producer. (Kafka 4.0.0 raised it
 *   by two, KAFKA-19367; 4.1.1 does not.)
 * - Empty, CompleteCommit, CompleteAbort → PrepareAbort → CompleteAbort in one step: EndTxn v5 aborts without an open transaction. A
 *   client of transactions v2 cannot know whether its records opened one.
 * - PrepareCommit → CompleteCommit, PrepareAbort → CompleteAbort: the last partition has its marker. The next producer id, if any,
 *   replaces the old one.
 * - Empty, CompleteCommit, CompleteAbort → (none), which Kafka calls Dead: the id expired.
 *
 * Source: org.apache.kafka.coordinator.transaction.TransactionMetadata, TransactionState; KIP-98, KIP-360, KIP-890.
 */
export interface Transaction {
  readonly transactionalId: string;
  readonly value: TransactionValue;
  /** Partitions of a prepared transaction that still lack its marker. */
  readonly unmarked: readonly TopicPartitions[];
}

/** A producer id and its epoch. */
export interface Producer {
  readonly producerId: number;
  readonly producerEpoch: number;
}

export function isPrepared({ status }: TransactionValue): boolean {
  return status === "PrepareCommit" || status === "PrepareAbort";
}

/** Whether no transaction is open or ending. */
export function isIdle({ status }: TransactionValue): boolean {
  return status !== "Ongoing" && status !== "PrepareCommit" && status !== "PrepareAbort";
}

/** The producer that owns the transactional id; for a prepared transaction, the one that will own it afterwards. */
export function currentProducer(value: TransactionValue): Producer {
  const { producerId, producerEpoch, nextProducerId } = value;
  return nextProducerId === -1 ? { producerId, producerEpoch } : { producerId: nextProducerId, producerEpoch: 0 };
}

/** Id and epoch that the current producer had before: a call with these is a retry. Undefined if none is accepted. */
export function previousProducer(value: TransactionValue): Producer | undefined {
  const { producerId, previousProducerId, producerEpoch, lastProducerEpoch } = value;
  if (lastProducerEpoch === -1) return undefined;
  // Before epoch 0 there was another producer id.
  return { producerId: producerEpoch === 0 ? previousProducerId : producerId, producerEpoch: lastProducerEpoch };
}

export function isSame(a: Producer, b: Producer | undefined): boolean {
  return a.producerId === b?.producerId && a.producerEpoch === b.producerEpoch;
}

/** Whether the next epoch needs a new producer id. */
export function isExhausted({ producerEpoch }: TransactionValue): boolean {
  return producerEpoch >= LAST_CLIENT_EPOCH;
}

/** The value after `change`. Other fields stay, and the time of the last update never goes back. */
export function nextValue(
  value: TransactionValue,
  config: TransactionConfig,
  nowMs: number,
  change: Partial<TransactionValue> & { readonly status: TransactionStatus },
): TransactionValue {
  return {
    ...value,
    valueVersion: valueVersionOf(config),
    previousProducerId: value.producerId,
    lastUpdateMs: Math.max(nowMs, value.lastUpdateMs),
    ...change,
  };
}

export function valueVersionOf(config: TransactionConfig): 0 | 1 {
  return config.transactionVersion() === 0 ? 0 : 1;
}

/**
 * Returns the next producer epoch. The greatest epoch is not raised: a log written by Kafka may have a producer there, and
 * its transaction still has to end.
 */
export function nextEpoch(producerEpoch: number): number {
  return Math.min(producerEpoch + 1, MAX_EPOCH);
}
