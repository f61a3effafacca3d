import type { Uuid } from "@moldau/base";
import { type MetadataRecord, type PartitionImage, record } from "@moldau/metadata";

/**
 * Returns the record that sets a partition's leader epoch. A PartitionChangeRecord can only add 1 to the epoch, so the
 * partition is written again.
 */
export function withLeaderEpoch(topicId: Uuid, partition: PartitionImage, leaderEpoch: number): MetadataRecord {
  const { replicas, isr, leader, leaderRecoveryState, directories } = partition;
  return record("PartitionRecord", {
    partitionId: partition.partition,
    topicId,
    replicas,
    isr,
    removingReplicas: partition.removing,
    addingReplicas: partition.adding,
    leader,
    leaderRecoveryState,
    leaderEpoch,
    partitionEpoch: partition.partitionEpoch + 1,
    directories,
    eligibleLeaderReplicas: partition.elr,
    lastKnownElr: partition.lastKnownElr,
  });
}
