// Records and acknowledges the losses of committed records, which are incidents. An election can store a loss too; see
// `resolvedDoubts`.
import type { Uuid } from "@moldau/base";
import type { RecordLoss } from "@moldau/extensions";
import {
  clearRecordLosses,
  clearReplicaDoubts,
  type MetadataImage,
  type MetadataRecord,
  lossReaderRecords,
  recordLossesOf,
  recordLossRecord,
  rewindRemoval,
  rewindsOf,
  type TopicImage,
} from "@moldau/metadata";
import type { Decision } from "../decision";
import { rewindOfLoss } from "./rewinds";

interface ReportedLoss {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly from: number;
  readonly to: number;
  readonly isAborted?: boolean | undefined;
  readonly groupId?: string | undefined;
}

/**
 * Records a loss. Either a broker has found that the leader lacks committed records, or has aborted a transaction whose
 * outcome is lost, or a coordinator has found a group that had read lost records.
 */
export function reportRecordLoss(image: MetadataImage, loss: ReportedLoss, nowMs: number): Decision<undefined> {
  const { topicId, partition, from, to, isAborted = false, groupId } = loss;
  if (image.partition(topicId, partition) === undefined || from >= to) return { records: [], reply: undefined };
  const range = { from, to, ...(isAborted && { isAborted }) };
  const reader = groupId === undefined ? [] : lossReaderRecords(image, loss, { groupId, from });
  const rewind = isAborted || groupId !== undefined ? [] : rewindOfLoss(image, { topicId, partition, from, to }, nowMs);
  return { records: [recordLossRecord(image, loss, range), ...reader, ...rewind], reply: undefined };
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
    ...rewindsOf(image, { topicId, partition }).map((each) => rewindRemoval({ topicId, partition }, each)),
  ]);
}
