import type { AbortedTransaction, ReadRequest, ReadResult } from "@moldau/segment-store";

export interface LogReadRequest extends ReadRequest {
  /** False: remote records are returned only if they are in memory. */
  mayDownload?: boolean;
}

export interface LogRead {
  readonly read: ReadResult;
  /** The aborted transactions with records in the batches, for `read_committed`. */
  readonly skipped: readonly AbortedTransaction[];
  /** Set if the read is empty because its records are being downloaded. Read again when it resolves. */
  readonly loading?: Promise<void> | undefined;
}
