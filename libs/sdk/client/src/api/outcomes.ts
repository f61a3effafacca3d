// Public types of errors and results.
import type { KafkaErrorCode } from "@moldau/base";

/** An error from the cluster. `name` is "KafkaClientError"; the message says what was requested and, where known, what to do. */
export interface KafkaClientErrorShape extends Error {
  readonly code: KafkaErrorCode;
  readonly retriable: boolean;
  /** The broker's own error text, null if it sent none. */
  readonly detail: string | null;
  /**
   * What to do after an error of a transactional producer (KIP-1050). "abort": call abortTransaction, then begin
   * another transaction. "again": repeat the same call, whose outcome is not known yet. "close": the producer can no
   * longer be used.
   */
  readonly remedy?: "abort" | "again" | "close";
}

export interface TopicPartitionName {
  topic: string;
  partition: number;
}

/** The result for one partition in a request that covers several partitions. */
export type PartitionOutcome = TopicPartitionName & { error: KafkaClientErrorShape | null };
