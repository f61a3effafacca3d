// Public types of errors and results.
import type { KafkaErrorCode } from "@moldau/base";

/** An error from the cluster. `name` is "KafkaClientError"; the message says what was requested and, where known, what to do. */
export interface KafkaClientErrorShape extends Error {
  readonly code: KafkaErrorCode;
  readonly retriable: boolean;
  /** The broker's own error text, null if it sent none. */
  readonly detail: string | null;
  /**
   * For errors of a transactional producer: what to do next. "abort": call abortTransaction, then begin another transaction.
   * "again": repeat the same call; its outcome is not known yet. "close": this producer cannot be used any more. Source:
   * KIP-1050.
   */
  readonly remedy?: "abort" | "again" | "close";
}

export interface TopicPartitionName {
  topic: string;
  partition: number;
}

/** The result for one partition of a request for several. */
export type PartitionOutcome = TopicPartitionName & { error: KafkaClientErrorShape | null };
