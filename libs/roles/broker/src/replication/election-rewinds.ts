import { type MetadataImage, rewindsOf } from "@moldau/metadata";
import type { HostedPartition } from "../partitions/hosted-partition";

/** A rewind is a point from which a partition reuses offsets for other records, here because of an unclean election. */
export interface ElectionRewind {
  readonly atMs: number;
  readonly leaderEpoch: number;
  /** The first offset that the partition has used, or will use, after the election. */
  readonly offset: number;
  /** Whether the controller knows the offset. */
  readonly isReported: boolean;
}

/** The unclean elections of a partition that this broker leads. Any later leader finds their offsets among its leader epochs. */
export function electionRewindsOf(image: MetadataImage, hosted: HostedPartition): ElectionRewind[] {
  const { topicId, partition, log } = hosted;
  return rewindsOf(image, { topicId, partition }).flatMap(({ atMs, leaderEpoch, offset }) => {
    if (leaderEpoch === undefined) return [];
    const startOffset = log.leaderEpochs.entries.find(({ epoch }) => epoch >= leaderEpoch)?.startOffset;
    return { atMs, leaderEpoch, offset: offset ?? startOffset ?? log.logEndOffset, isReported: offset !== undefined };
  });
}
