/** A fetch's limits for all its partitions together. */
export interface FetchLimits {
  readonly minBytes: number;
  readonly maxBytes: number;
}

/** The records that a response has so far. */
export interface ResponseContent {
  readonly sizeBytes: number;
  /** Whether a partition has further readable records, which a limit or the end of a segment has kept out. */
  readonly leavesRecords: boolean;
}

export interface ResponseNeeds {
  /** What the next partitions may add. Negative after a first batch above the limit. */
  readonly roomBytes: number;
  /** The next batch is added whatever its size, so that the reader makes progress (KIP-74). */
  readonly takesAnyBatch: boolean;
  /** What the response waits for until its deadline. It is ready at 0. */
  readonly missingBytes: number;
}

/**
 * Decides the size and the readiness of a Fetch response, for a broker and for a gateway's cache alike. `shareBytes` is the memory
 * that the response may take (`ResponseMemory.share`).
 *
 * A response that leaves records behind is ready, because its reader would only fall further behind during a wait. Apache Kafka
 * decides so for the records of older segments; this rule needs no segments, which a gateway does not know.
 */
export function responseNeeds(
  { minBytes, maxBytes }: FetchLimits,
  shareBytes: number,
  { sizeBytes, leavesRecords }: ResponseContent,
): ResponseNeeds {
  const limitBytes = Math.max(1, Math.min(maxBytes, shareBytes));
  const isBehind = leavesRecords && sizeBytes > 0;
  return {
    roomBytes: limitBytes - sizeBytes,
    takesAnyBatch: sizeBytes === 0,
    missingBytes: isBehind ? 0 : Math.max(0, Math.min(minBytes, limitBytes) - sizeBytes),
  };
}
