/** The active segment, as far as the decision to begin a new one depends on it. */
export interface RollState {
  sizeBytes: number;
  /** Max timestamp of the first batch (ms), -1 for none; undefined while the segment is empty. */
  firstBatchTimestamp: number | undefined;
  createdMs: number;
  /** Subtracted from segment.ms, so that a thousand logs do not begin new segments at the same time. */
  jitterMs: number;
  offsetIndexFull: boolean;
  timeIndexFull: boolean;
  /** The transaction index of the active segment is in memory, so its size is limited. */
  transactionIndexFull: boolean;
}

export interface RollCandidate {
  sizeBytes: number;
  maxTimestamp: number;
  /** Whether the batch's last offset fits the 32 bits of the segment's indexes. */
  offsetFits: boolean;
}

export type RollReason =
  | "size"
  | "time"
  | "offsetIndexFull"
  | "timeIndexFull"
  | "transactionIndexFull"
  | "offsetOverflow";

/**
 * Why the batch has to begin a new segment; undefined if it need not. Age is measured by the timestamps of the batches if the first has
 * one, else by the clock. An empty segment is replaced only if the offset does not fit. Source: LogSegment.shouldRoll, which does not check
 * the transaction index.
 */
export function rollReason(
  segment: RollState,
  batch: RollCandidate,
  limits: { segmentBytes: number; segmentMs: number },
  nowMs: number,
): RollReason | undefined {
  if (!batch.offsetFits) return "offsetOverflow";
  if (segment.sizeBytes === 0) return undefined;
  if (segment.sizeBytes > limits.segmentBytes - batch.sizeBytes) return "size";
  const first = segment.firstBatchTimestamp ?? -1;
  const waitedMs = first >= 0 ? batch.maxTimestamp - first : nowMs - segment.createdMs;
  if (waitedMs > limits.segmentMs - segment.jitterMs) return "time";
  if (segment.offsetIndexFull) return "offsetIndexFull";
  if (segment.timeIndexFull) return "timeIndexFull";
  if (segment.transactionIndexFull) return "transactionIndexFull";
  return undefined;
}
