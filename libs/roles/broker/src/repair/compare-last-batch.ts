import type { NodeId } from "@moldau/base";
import type { RoleContext } from "@moldau/host";
import { lastOffset, readBatchHeader } from "@moldau/record-batch";
import type { HostedPartition } from "../partitions/hosted-partition";
import { callOf } from "./peer-calls";

/**
 * Whether the log has a single batch from `offset` on, and the leader has the same one. No CRC covers a leader epoch, so a corrupt one in
 * the last batch looks like a divergence. The result is false if either batch cannot be read, so that a doubt is reported as a loss.
 */
export async function leaderHasLastBatch(
  context: RoleContext<"broker">,
  { log, name, topicId, partition }: HostedPartition,
  { leaderId, offset }: { leaderId: NodeId; offset: number },
): Promise<boolean> {
  const to = log.logEndOffset;
  try {
    const read = await log.read({ fetchOffset: offset, upToOffset: to, maxBytes: 1, atLeastOne: true, verify: true });
    const own = read.nextOffset === to ? Buffer.concat(read.chunks) : undefined;
    read.release();
    if (!own?.length) return false;
    const request = { topicId, partition, from: offset, to };
    const { records } = await context.peers.broker(leaderId).readForRepair(request, callOf(context));
    if (!records?.length) return false;
    const theirs = readBatchHeader(records, 0);
    return lastOffset(theirs) === to - 1 && theirs.crc === readBatchHeader(own, 0).crc;
  } catch (error) {
    context.telemetry.log.debug({ err: error, partition: name }, "cannot compare the last batch with the leader's");
    return false;
  }
}
