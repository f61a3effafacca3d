/** The batches of one replica of a partition from the requested offset on. */
export interface ReplicaAnswer {
  brokerId: number;
  /** -1 if the broker could not be reached. */
  highWatermark: number;
  batches: readonly { lastOffset: number; checksum: number }[];
}

export interface Comparison {
  /** All replicas have been compared up to here; the next round starts here. */
  nextOffset: number;
  /** Batches with the same last offset but different contents. */
  unmatched: {
    lastOffset: number;
    first: { brokerId: number; checksum: number };
    other: { brokerId: number; checksum: number };
  }[];
  /** Replicas whose batches have different offsets: later batches cannot be compared. */
  misplaced?: { first: { brokerId: number; lastOffset: number }; other: { brokerId: number; lastOffset: number } };
}

/**
 * Compares the replicas of a partition batch by batch, up to the lowest high watermark. Source:
 * org.apache.kafka.tools.ReplicaVerificationTool.
 */
export function compareReplicas(offset: number, replicas: readonly ReplicaAnswer[]): Comparison {
  const comparison: Comparison = { nextOffset: offset, unmatched: [] };
  for (let at = 0; ; at++) {
    let first: { brokerId: number; lastOffset: number; checksum: number } | undefined;
    let isEverywhere = replicas.length > 0;
    for (const { brokerId, highWatermark, batches } of replicas) {
      const batch = batches[at];
      if (batch === undefined || batch.lastOffset >= highWatermark) {
        isEverywhere = false;
        continue;
      }
      const { lastOffset, checksum } = batch;
      if (first === undefined) {
        first = { brokerId, lastOffset, checksum };
      } else if (first.lastOffset !== lastOffset) {
        return { ...comparison, misplaced: { first, other: { brokerId, lastOffset } } };
      } else if (first.checksum !== checksum) {
        comparison.unmatched.push({ lastOffset, first, other: { brokerId, checksum } });
      }
    }
    if (!isEverywhere) return comparison;
    comparison.nextOffset = first!.lastOffset + 1;
  }
}
