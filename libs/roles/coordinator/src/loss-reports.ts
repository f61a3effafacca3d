import type { ReportRecordLossRequest } from "@moldau/contracts";
import { repeatReport } from "@moldau/host";
import type { ShardsBase } from "./shards/owned-shards";

/** The offsets that a group had read, and that its partition uses again. */
export type GroupLoss = Pick<ReportRecordLossRequest, "topicId" | "partition" | "from" | "to"> & { groupId: string };

/** Logs the loss, and stores an incident. Resolves when it is stored or `signal` is aborted; never rejects. */
export function reportGroupLoss(
  { nodeId, peers, log, image }: ShardsBase,
  loss: GroupLoss,
  signal: AbortSignal,
): Promise<void> {
  const { groupId: group, topicId, partition, from, to } = loss;
  log.warn(
    { group, topic: image().topicsById.get(topicId)?.name, partition, committedOffset: to, firstLostOffset: from },
    "the partition has lost records that the group had read, and uses their offsets again",
  );
  return repeatReport({ nodeId, log, signal }, (call) => peers.controller().reportRecordLoss(loss, call));
}
