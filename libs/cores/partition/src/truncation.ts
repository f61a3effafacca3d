/** An epoch with the end of its records (exclusive), as in an epoch cache. */
export interface EpochEnd {
  epoch: number;
  endOffset: number;
}

/**
 * Where a follower truncates its log after the leader has reported a divergence. `diverging` is the leader's largest epoch not
 * above the follower's last one, `local` the follower's own end of the largest epoch not above that. It may take several rounds,
 * each with a response of the leader. No round truncates records that both have. Source: KIP-101, KIP-279, KIP-595;
 * AbstractFetcherThread.getOffsetTruncationState.
 */
export function truncationOffset(
  diverging: EpochEnd,
  local: EpochEnd | undefined,
  { logEndOffset, highWatermark }: { logEndOffset: number; highWatermark: number },
): number {
  if (diverging.endOffset < 0) return Math.min(highWatermark, logEndOffset);
  return Math.min(diverging.endOffset, local ? local.endOffset : Infinity, logEndOffset);
}

/**
 * Whether a reader whose log ends with `lastFetchedEpoch` at `fetchOffset` has other records there than the leader, whose response
 * for that epoch is `ours`. Source: Partition.readRecords.
 */
export function divergence(
  { lastFetchedEpoch, fetchOffset }: { lastFetchedEpoch: number; fetchOffset: number },
  ours: EpochEnd | undefined,
): EpochEnd | undefined {
  if (lastFetchedEpoch < 0) return undefined;
  if (!ours) return undefined;
  return ours.epoch < lastFetchedEpoch || ours.endOffset < fetchOffset ? ours : undefined;
}
