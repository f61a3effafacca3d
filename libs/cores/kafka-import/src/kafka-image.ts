import { ImageBuilder, emptyImage, type MetadataImage, type MetadataRecord as ImageRecord } from "@moldau/metadata";
import type { MetadataRecord } from "@moldau/protocol";
import type { KafkaMetadata } from "./kafka-node";

/** The metadata of a Kafka cluster as a Moldau image. @throws InvariantError if they are inconsistent */
export function kafkaImageOf({ records, endOffset, epoch }: KafkaMetadata): MetadataImage {
  const builder = new ImageBuilder(emptyImage(), { offset: endOffset, epoch });
  const topicNames = new Map<string, string>();
  const partitionCounts = new Map<string, number>();
  for (const record of inPartitionOrder(records)) {
    switch (record.name) {
      case "RegisterControllerRecord":
      case "UnregisterControllerRecord":
      case "ZkMigrationStateRecord":
      case "BeginTransactionRecord":
      case "EndTransactionRecord":
      case "AbortTransactionRecord":
        // These are about Kafka's own controllers, or were already handled while reading the log.
        continue;
      case "ClearElrRecord": {
        // Moldau has no such record. It becomes a change of each partition of the topic, or of all topics if the name is empty.
        const { topicName } = record.value;
        for (const [topicId, name] of topicNames) {
          if (topicName !== "" && name !== topicName) continue;
          const value = { topicId, eligibleLeaderReplicas: [], lastKnownElr: [] };
          for (let partitionId = 0; partitionId < (partitionCounts.get(topicId) ?? 0); partitionId++) {
            builder.apply({ name: "PartitionChangeRecord", value: { ...value, partitionId } });
          }
        }
        continue;
      }
      case "TopicRecord":
        topicNames.set(record.value.topicId, record.value.name);
        break;
      case "RemoveTopicRecord":
        topicNames.delete(record.value.topicId);
        partitionCounts.delete(record.value.topicId);
        break;
      case "PartitionRecord": {
        const { topicId, partitionId } = record.value;
        partitionCounts.set(topicId, Math.max(partitionCounts.get(topicId) ?? 0, partitionId + 1));
        break;
      }
      default:
        break;
    }
    builder.apply(record as ImageRecord);
  }
  return builder.finish().image;
}

/**
 * Sorts each run of PartitionRecords of one topic. Kafka's snapshots list them in the order of a hash map, but `ImageBuilder`
 * allows no gaps.
 */
function* inPartitionOrder(records: readonly MetadataRecord[]): Generator<MetadataRecord, void> {
  let run: (MetadataRecord & { name: "PartitionRecord" })[] = [];
  const flush = () => run.sort((a, b) => a.value.partitionId - b.value.partitionId);
  for (const record of records) {
    if (record.name === "PartitionRecord" && (run.length === 0 || run[0]!.value.topicId === record.value.topicId)) {
      run.push(record);
      continue;
    }
    yield* flush();
    run = [];
    if (record.name === "PartitionRecord") run.push(record);
    else yield record;
  }
  yield* flush();
}
