import { KafkaError } from "@moldau/base";
import type { MirroredPartitionQuery } from "@moldau/contracts";
import type { BrokerCore } from "../broker-core";
import type { HostedPartition } from "../partitions/hosted-partition";
import { onlyStorageErrors } from "../tiering/tiering";

/**
 * Removes the records that the source lacks from one replica of a frozen topic. The metadata must name this offset or a later one,
 * which they do only between the saving of those records and the next leader epoch. A leader resigns until that epoch.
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
