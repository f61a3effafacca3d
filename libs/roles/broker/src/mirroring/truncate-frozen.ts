// In a failback, a cluster becomes a mirror of the cluster that took its topics over. It first freezes them and saves the
// records that the new source lacks. Each replica then removes those records, so that copying can continue at the same
// offsets.
import { KafkaError } from "@moldau/base";
import type { MirroredPartitionQuery } from "@moldau/contracts";
import type { BrokerCore } from "../broker-core";
import type { HostedPartition } from "../partitions/hosted-partition";
import { onlyStorageErrors } from "../tiering/tiering";

/**
 * Truncates one replica of a frozen topic to `offset`. The metadata must allow that with a truncation offset at or above it,
 * which they have only between the saving of the records and the next leader epoch. A leader resigns until that epoch.
 * `isTruncated` is false if the log cannot end there, because retention or compaction has already passed the offset.
 */
export async function truncateFrozen(
  core: BrokerCore,
  { topicId, partition }: MirroredPartitionQuery,
  offset: number,
): Promise<{ errorCode: number; isTruncated: boolean; logEndOffset: number }> {
  let outcome = { errorCode: KafkaError.NOT_LEADER_OR_FOLLOWER as number, isTruncated: false, logEndOffset: -1 };
  const hosted = core.partitions.get(topicId, partition);
  hosted?.step(async () => {
    const { mirror, replica } = hosted;
    if (hosted.isRemoved || !mirror || (mirror.topic.truncationOffsets?.[partition] ?? -1) < offset) return;
    if (replica.isLeader) replica.awaitLeadership(replica.leaderEpoch, core.clock.nowMs());
    hosted.settle();
    mirror.forgetLeadership();
    const isPrepared = await core.tiering.prepareTruncation(hosted, offset).catch(onlyStorageErrors);
    if (isPrepared === undefined) return;
    const isTruncated = isPrepared && offset >= hosted.log.logStartOffset && !mayBeCompactedFrom(hosted, offset);
    if (isTruncated) await hosted.truncate((log) => log.truncateTo(offset));
    outcome = { errorCode: KafkaError.NONE, isTruncated, logEndOffset: hosted.log.logEndOffset };
  });
  await hosted?.whenIdle();
  return outcome;
}

/** Whether the cleaner may have dropped older values for the records from `offset` on. It never reads the active segment. */
function mayBeCompactedFrom({ settings, log }: HostedPartition, offset: number): boolean {
  return (settings.compacted || log.cleanOffset !== undefined) && log.files().at(-1)!.baseOffset > offset;
}
