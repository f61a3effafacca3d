import type { RecordDraft } from "@moldau/record-batch";

export interface PendingRecord {
  draft: RecordDraft;
  /** Bytes counted against the limits. */
  bytes: number;
  /** When `send` has to have ended, by the sender's clock. */
  deadlineMs: number;
  /** The trace that it was sent in. */
  traceparent?: string | undefined;
  /** Either is called at least once; only the first call counts. */
  resolve(at: { partition: number; offset: number }): void;
  reject(error: Error): void;
}
