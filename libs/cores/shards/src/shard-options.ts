import type { KafkaErrorCode } from "@moldau/base";

export interface ShardOptions<Entry> {
  /** Approximate bytes of an entry in the log, to limit batches. */
  sizeOf(entry: Entry): number;
  /** A batch has entries of one key only; all entries of a step must have the same. Undefined is a key like any other. */
  batchKeyOf?(entry: Entry): string | undefined;
  /**
   * An error if these entries of a step can never be written, for example because a record is too long. The step is rolled back, and
   * only the call that caused it fails.
   */
  rejectionOf?(entries: readonly Entry[]): KafkaErrorCode | undefined;
  /** Size limit of a batch. The entries of one step always stay together, even above the limit. */
  batchBytesMax: number;
  /** While more bytes than this wait for an append, requests are rejected with COORDINATOR_LOAD_IN_PROGRESS, which clients retry. */
  waitingBytesMax: number;
  /** No timer fires for this long after a rejected append. */
  refusedPauseMs: number;
}
