// The incidents of partitions that have lost committed records. An election stores them too; see `resolvedDoubts`.
import type { Uuid } from "@moldau/base";
import type { RecordLoss } from "@moldau/extensions";
import {
  clearRecordLosses,
  clearReplicaDoubts,
  type MetadataImage,
  type MetadataRecord,
  recordLossesOf,
  recordLossRecord,
  type TopicImage,
} from "@moldau/metadata";
import type { Decision } from "../decision";

/** A broker has found that the leader lacks committed records, or has aborted a transaction whose outcome is lost. */
export function reportRecordLoss(
  image: MetadataImage,
  loss: { topicId: Uuid; partition: number; from: number; to: number; isAborted?: boolean | undefined },
): Decision<undefined> {
  const isValid = image.partition(loss.topicId, loss.partition) !== undefined && loss.from < loss.to;
  const range = { from: loss.from, to: loss.to, ...(loss.isAborted === true && { isAborted: true as const }) };
  return { records: isValid ? [recordLossRecord(image, loss, range)] : [], reply: undefined };
}

/** Ends the incidents of these topics, or without topics all of them. Returns the losses. */
export function acknowledgeRecordLosses(image: MetadataImage, topics: readonly string[]): Decision<RecordLoss[]> {
  const named = new Set(topics);
  const reply = recordLossesOf(image).filter(({ topic }) => named.size === 0 || named.has(topic));
  const partitions = new Map(reply.map((loss) => [`${loss.topic}-${loss.partition}`, loss]));
  const records = [...partitions.values()].flatMap(({ topic, partition }) =>
    clearRecordLosses(image, { topicId: image.topicsByName.get(topic)!.id, partition }),
  );
  return { records, reply };
}

/** Accompanies the deletion of a topic. */
export function forgetRecordLosses(image: MetadataImage, { id: topicId, partitions }: TopicImage): MetadataRecord[] {
  return partitions.flatMap(({ partition }) => [
    ...clearReplicaDoubts(image, { topicId, partition }),
    ...clearRecordLosses(image, { topicId, partition }),
  ]);
}
