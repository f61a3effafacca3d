// Public types of client events.

/** A log has lost records that a consumer has read, and other records may have their offsets now (KIP-320). */
export interface LogTruncation {
  topic: string;
  partition: number;
  /** The consumer's position, or its group's committed offset. */
  offset: number;
  /** The first offset whose record is lost. It is less than `offset`. */
  divergingOffset: number;
}

/** A consumer's position was outside the log, and `offsetReset` has moved it. */
export interface OffsetReset {
  topic: string;
  partition: number;
  /** The former position, or the group's committed offset. */
  offset: number;
  /** The new position. If it is greater than `offset`, the records between them were not read. */
  nextOffset: number;
}

/** An event that a client passes to `onEvent`. Later versions may add types, so ignore types that you do not know. */
export type ClientEvent =
  | { type: "connected"; address: string }
  /** `reason` is human-readable text. */
  | { type: "disconnected"; address: string; reason: string }
  /** A request failed, and will be retried after `pauseMs`. */
  | { type: "retry"; error: Error; attempt: number; pauseMs: number }
  /**
   * `each` or `for await` could not commit the handled records. The commit is retried; until it succeeds, these records
   * may be redelivered.
   */
  | { type: "commit-failed"; error: Error }
  /** A topic policy that only warns has found a violation in a change. `topic` is empty for a default of the cluster. */
  | { type: "policy-warning"; topic: string; message: string }
  /** See the consumer option `onTruncated`. */
  | ({ type: "truncated" } & LogTruncation)
  /** See the consumer option `onOutOfRange`. */
  | ({ type: "offset-reset" } & OffsetReset)
  /**
   * Emitted every ten seconds while a consumer reads: the number of records in its partitions that it has not returned
   * yet.
   */
  | { type: "lag"; records: number }
  /**
   * Partitions were assigned to this consumer or revoked from it. After `lost`, another member may already own them.
   */
  | { type: "assigned" | "revoked" | "lost"; partitions: readonly { topic: string; partition: number }[] };
