// Public types of client events.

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
  /**
   * Emitted every ten seconds while a consumer reads: the number of records in its partitions that it has not returned
   * yet.
   */
  | { type: "lag"; records: number }
  /**
   * Partitions were assigned to this consumer or revoked from it. After `lost`, another member may already own them.
   */
  | { type: "assigned" | "revoked" | "lost"; partitions: readonly { topic: string; partition: number }[] };
