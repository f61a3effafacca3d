// Reads and writes two kinds of documents in the metadata. A loss is a range of offsets that a partition has lost, which is
// kept until an administrator acknowledges it. A doubt notes why one replica may lack records, which matters when a leader is
// elected.

import type { NodeId, Uuid } from "@moldau/base";
import type { RecordLoss } from "@moldau/extensions";
import { partitionKey } from "./balancer-intent";
import type { MetadataImage } from "./image";
import type { MetadataRecord } from "./records";
import type { LossReader, LostRange, ReplicaDoubt } from "./stored/schemas";
import { storedDocuments } from "./stored/stored-documents";

type Image = Pick<MetadataImage, "configs">;
interface PartitionId {
  readonly topicId: Uuid;
  readonly partition: number;
}

const { replicaDoubts, recordLosses } = storedDocuments;
/** Further losses of a partition are merged with the last one of their kind. */
const RANGES_MAX = 16;
/** Bounds the metadata of a partition. The coordinators' logs name every group. */
const GROUPS_MAX = 1_000;
const GROUP_ID_LENGTH_MAX = 1_000;

export function replicaDoubtsOf(image: Image, id: PartitionId): Map<NodeId, ReplicaDoubt> {
  const doubts = replicaDoubts.doubt.all(image, partitionKey(id));
  return new Map(Array.from(doubts, ([nodeId, doubt]) => [Number(nodeId), doubt]));
}

/** Replaces the doubt about a replica. An empty one removes it. */
export function storeReplicaDoubt(
  image: Image,
  id: PartitionId,
  nodeId: NodeId,
  doubt: ReplicaDoubt,
): MetadataRecord[] {
  const key = partitionKey(id);
  const text = JSON.stringify(doubt);
  if (text === (replicaDoubts.values(image, key).get(String(nodeId)) ?? "{}")) return [];
  return [replicaDoubts.doubt.record(text === "{}" ? undefined : doubt, key, nodeId)];
}

export function clearReplicaDoubts(image: Image, id: PartitionId): MetadataRecord[] {
  return replicaDoubts.removal(image, partitionKey(id));
}

/** The losses that no administrator has acknowledged. The cost grows with all configured resources. */
export function recordLossesOf(image: MetadataImage): RecordLoss[] {
  return recordLosses.ids(image).flatMap((key) => {
    const [topicId, index] = key.split(":") as [Uuid, string];
    // The topic may be gone, in metadata where a controller of release 0.5 has deleted it without its losses.
    const topic = image.topicsById.get(topicId)?.name;
    if (topic === undefined) return [];
    const readers = [...recordLosses.reader.all(image, key).values()];
    return (recordLosses.ranges.read(image, key) ?? []).map((range) => {
      const own = readers.filter(({ from }) => !range.isAborted && range.from <= from && from < range.to);
      const groups = [...new Set([...(range.groups ?? []), ...own.map(({ groupId }) => groupId)])];
      return { topic, partition: Number(index), ...range, ...(groups.length > 0 && { groups }) };
    });
  });
}

/** Adds lost offsets to those of a partition. Ranges that touch become one, so a repeated report changes nothing. */
export function recordLossRecord(image: Image, id: PartitionId, added: LostRange): MetadataRecord {
  const key = partitionKey(id);
  const ranges: LostRange[] = [];
  for (const range of [...(recordLosses.ranges.read(image, key) ?? []), added].sort((a, b) => a.from - b.from)) {
    const last = ranges.findLast(({ isAborted }) => isAborted === range.isAborted);
    const isMerged = last !== undefined && (range.from <= last.to || ranges.length >= RANGES_MAX);
    if (isMerged) ranges[ranges.indexOf(last)] = { ...range, ...last, to: Math.max(last.to, range.to) };
    else ranges.push(range);
  }
  return recordLosses.ranges.record(ranges, key);
}

/** Notes a group that had read the lost records from `from` on. A repeated report changes nothing. */
export function lossReaderRecords(image: Image, id: PartitionId, { groupId, from }: LossReader): MetadataRecord[] {
  const key = partitionKey(id);
  const reader = { groupId: groupId.slice(0, GROUP_ID_LENGTH_MAX), from };
  const name = `${from}.${reader.groupId}`;
  // One of the values has the ranges.
  const isFull = recordLosses.values(image, key).size > GROUPS_MAX;
  return isFull || recordLosses.reader.read(image, key, name) ? [] : [recordLosses.reader.record(reader, key, name)];
}

export function clearRecordLosses(image: Image, id: PartitionId): MetadataRecord[] {
  return recordLosses.removal(image, partitionKey(id));
}
