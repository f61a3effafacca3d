/**
 * Deleted topics whose objects stay in the bucket for a grace period. Brokers delete the objects once the controller has
 * removed the topic's entry.
 */
import type { NodeId, Uuid } from "@moldau/base";
import type { MetadataImage } from "./image";
import type { MetadataRecord } from "./records";
import { storedDocuments } from "./stored/stored-documents";

export interface RetainedTopic {
  readonly id: Uuid;
  readonly name: string;
  readonly deletedMs: number;
  /** The grace period at that time. It applies if none is configured, as after a restore without the former settings. */
  readonly retentionMs: number;
  /** The highest leader epoch of its partitions. */
  readonly leaderEpoch: number;
  /** The replicas of each partition. */
  readonly replicas: readonly (readonly NodeId[])[];
  readonly leaders: readonly NodeId[];
  readonly configs: ReadonlyMap<string, string>;
}

const stored = storedDocuments.retainedTopic;

export function isRetainedTopic(image: MetadataImage, topicId: Uuid): boolean {
  return stored.values(image, topicId).size > 0;
}

export function retainedTopicsOf(image: MetadataImage): RetainedTopic[] {
  return stored.ids(image).flatMap((id) => {
    const deletedMs = stored.deletedMs.read(image, id);
    if (deletedMs === undefined) return [];
    const length = stored.partitionCount.read(image, id)!;
    const partitions = Array.from({ length }, (_, partition) => stored.partition.read(image, id, partition)!);
    return {
      id,
      name: stored.name.read(image, id)!,
      deletedMs,
      retentionMs: stored.retentionMs.read(image, id)!,
      leaderEpoch: stored.leaderEpoch.read(image, id)!,
      replicas: partitions.map(({ replicas }) => replicas),
      leaders: partitions.map(({ leader }) => leader),
      configs: stored.config.all(image, id),
    };
  });
}

/**
 * Returns the records that store a retained topic. The length of a value is limited, so each partition and each setting has
 * its own record.
 */
export function retainTopicRecords(topic: RetainedTopic): MetadataRecord[] {
  const { id, leaders } = topic;
  return [
    stored.name.record(topic.name, id),
    stored.retentionMs.record(topic.retentionMs, id),
    stored.leaderEpoch.record(topic.leaderEpoch, id),
    stored.partitionCount.record(leaders.length, id),
    ...topic.replicas.map((replicas, at) => stored.partition.record({ leader: leaders[at]!, replicas }, id, at)),
    ...[...topic.configs].map(([key, value]) => stored.config.record(value, id, key)),
    stored.deletedMs.record(topic.deletedMs, id),
  ];
}

export function releaseTopicRecords(image: MetadataImage, topicId: Uuid): MetadataRecord[] {
  return stored.removal(image, topicId);
}
