// Public types for what a client notices.

/** What a client tells `onEvent`. More kinds may follow: ignore those that you do not know. */
export type ClientEvent =
  | { type: "connected"; address: string }
  /** `reason` is for people. */
  | { type: "disconnected"; address: string; reason: string }
  /** A request has failed and is sent again after `pauseMs`. */
  | { type: "retry"; error: Error; attempt: number; pauseMs: number }
  /** `each` or `for await` could not commit what was handled. It tries again; until then these records may be delivered twice. */
  | { type: "commit-failed"; error: Error }
  /** Every ten seconds while a consumer reads: how many records of its partitions it has not returned yet. */
  | { type: "lag"; records: number }
  /** The group has given these partitions to this consumer, or takes them away; `lost`: another member may have them already. */
  | { type: "assigned" | "revoked" | "lost"; partitions: readonly { topic: string; partition: number }[] };
