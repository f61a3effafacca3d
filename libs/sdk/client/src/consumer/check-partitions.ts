import { KafkaError } from "@moldau/base";
import { KafkaClientError } from "../client-error";
import type { Cluster } from "../cluster";
import type { TopicPartition } from "../topic-partition";

/** Attempts for a topic that a node does not know: it may just have been created. */
const UNKNOWN_TOPIC_ATTEMPTS = 4;

/** Rejects if one of these partitions does not exist. */
export async function checkPartitions(cluster: Cluster, partitions: readonly TopicPartition[]): Promise<void> {
  await Promise.all(
    [...Map.groupBy(partitions, ({ topic }) => topic)].map(async ([topic, list]) => {
      const info = await cluster.retry(() => cluster.topicMetadata(topic), {
        again: (error, number) =>
          error.retriable && (error.code !== KafkaError.UNKNOWN_TOPIC_OR_PARTITION || number < UNKNOWN_TOPIC_ATTEMPTS),
      });
      const missing = list.find(({ partition }) => info.partitions[partition] === undefined);
      if (missing === undefined) return;
      const what = `${topic} has no partition ${missing.partition}; it has 0 to ${info.partitions.length - 1}`;
      throw new KafkaClientError(what, KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
    }),
  );
}
