import type { BrokerCore } from "../broker-core";

/** The leader in this broker's metadata (KIP-951). */
export function leaderHint(
  core: Pick<BrokerCore, "observer">,
  { topicId, partition }: { topicId: string; partition: number },
): { currentLeaderId: number; currentLeaderEpoch: number } {
  const image = core.observer.image.partition(topicId, partition);
  return { currentLeaderId: image?.leader ?? -1, currentLeaderEpoch: image?.leaderEpoch ?? -1 };
}
