import { isReadOnly, type MetadataImage, type TopicImage, type TopicOfMirror, topicsOfMirror } from "@moldau/metadata";
import type { PartitionRef } from "./local-cluster";
import type { SourcePartition } from "./source/source";

/** A partition with its local id, and the name that it has in both clusters. */
export type NamedPartition = PartitionRef & SourcePartition;

export function partitionsOf({ id, name, partitions }: TopicImage): NamedPartition[] {
  return partitions.map(({ partition }) => ({ topicId: id, topic: name, partition }));
}

export function nameOf({ topic, partition }: SourcePartition): string {
  return `${topic}-${partition}`;
}

/** The topics that follow a topic of the source, or will after a failback has saved their records. */
export function followingTopics(image: MetadataImage, name: string): TopicOfMirror[] {
  return topicsOfMirror(image, name).filter(({ mirrored }) => isReadOnly(mirrored) && mirrored.savedFrom === undefined);
}
