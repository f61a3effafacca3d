// A streams application deletes the records of a repartition topic when it has processed them (KIP-204), so a copy that
// lacks them has lost nothing.
import { KafkaError } from "@moldau/base";
import { isRepartitionTopic } from "@moldau/extensions";
import { copiedConfigsOf, type MetadataImage } from "@moldau/metadata";
import { ApiKey, readDescribeProducersResponse, writeDescribeProducersRequest } from "@moldau/protocol";
import type { TransactionMarker } from "@moldau/record-batch";
import { callOf } from "../calls";
import type { LocalCluster } from "../local-cluster";
import type { NamedPartition } from "../mirrored-partitions";

const describeProducers = callOf(
  ApiKey.DescribeProducers,
  writeDescribeProducersRequest,
  readDescribeProducersResponse,
);

/**
 * Whether only the application deletes the topic's records. With a retention limit, the source may also delete unprocessed
 * ones.
 */
export function isPurged(image: MetadataImage, { topic, topicId }: NamedPartition): boolean {
  if (!isRepartitionTopic(topic)) return false;
  const retentionMs = Number(copiedConfigsOf(image, topicId)["retention.ms"]);
  return retentionMs < 0 || retentionMs >= Number.MAX_SAFE_INTEGER;
}

/** Returns undefined if the local leader does not respond. */
export async function openTransactionsOf(
  local: LocalCluster,
  { topic, partition }: NamedPartition,
): Promise<Omit<TransactionMarker, "kind">[] | undefined> {
  const { topics } = await local.request(describeProducers, {
    topics: [{ name: topic, partitionIndexes: [partition] }],
  });
  const { errorCode, activeProducers } = topics[0]!.partitions[0]!;
  if (errorCode !== KafkaError.NONE) return undefined;
  return activeProducers
    .filter(({ currentTxnStartOffset }) => currentTxnStartOffset >= 0)
    .map(({ producerId, producerEpoch, coordinatorEpoch }) => ({
      producerId,
      producerEpoch,
      coordinatorEpoch: Math.max(0, coordinatorEpoch),
    }));
}
