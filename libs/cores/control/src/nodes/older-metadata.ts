import type { Uuid } from "@moldau/base";
import { type MetadataImage, type MetadataRecord, record } from "@moldau/metadata";
import type { Decision } from "../decision";
import { withLeaderEpoch } from "../replicas/leader-epoch";

/** Far more than the lost entries can have allocated. */
const SKIPPED_PRODUCER_IDS = 1_000_000_000;

/**
 * Skips the leader epochs and producer ids that a broker's logs may already contain, if the metadata is older than those
 * logs.
 */
export function continueAboveLogs(
  image: MetadataImage,
  logs: readonly { topicId: Uuid; partition: number; leaderEpoch: number }[],
): Decision<undefined> {
  const nextProducerId = image.producerIds.nextProducerId + SKIPPED_PRODUCER_IDS;
  const records: MetadataRecord[] = [record("ProducerIdsRecord", { brokerId: -1, brokerEpoch: -1, nextProducerId })];
  for (const { topicId, partition, leaderEpoch } of logs) {
    const state = image.partition(topicId, partition);
    if (state && state.leaderEpoch < leaderEpoch) records.push(withLeaderEpoch(topicId, state, leaderEpoch + 1));
  }
  return { records, reply: undefined };
}
