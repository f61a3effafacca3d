import type { RecordDraft } from "@moldau/record-batch";
import type { RecordPlace } from "../api";
import type { EncodedBatch } from "./encoded-batch";

/** See `ProducerHooks.callOf`. */
export interface SendCall {
  readonly codec: number;
  readonly replicationMsMax: number;
}

export function mayShareBatch(a: SendCall | undefined, b: SendCall | undefined): boolean {
  return a === b || (a?.codec === b?.codec && a?.replicationMsMax === b?.replicationMsMax);
}

export interface PendingRecord {
  draft: RecordDraft;
  /** Takes the place of `draft`. It shares its batch with no other record. */
  encoded?: EncodedBatch | undefined;
  /** Bytes counted against the limits. */
  bytes: number;
  /** The deadline of `send`, by the sender's clock. */
  deadlineMs: number;
  /** The trace that it was sent in. */
  traceparent?: string | undefined;
  call?: SendCall | undefined;
  /** `resolve` or `reject` is called at least once; only the first call counts. */
  resolve(at: RecordPlace): void;
  reject(error: Error): void;
}
