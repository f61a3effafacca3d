// Reads and writes two kinds of documents in the metadata. A loss is a range of offsets that a partition has lost, which is
// kept until an administrator acknowledges it. A doubt notes why one replica may lack records, which matters when a leader is
// elected.

import type { NodeId, Uuid } from "@moldau/base";
import type { RecordLoss } from "@moldau/extensions";
import { partitionKey } from "./balancer-intent";
import type { MetadataImage } from "./image";
import type { MetadataRecord } from "./records";
import type { LostRange, ReplicaDoubt } from "./stored/schemas";
import { storedDocuments } from "./stored/stored-documents";

type Image = Pick<MetadataImage, "configs">;
interface PartitionId {
  readonly topicId: Uuid;
  readonly partition: number;
}

const { replicaDoubts, recordLosses } = storedDocuments;
/** Further losses of a partition are merged with the last one of their kind. */
const RANGES_MAX = 16;
/** These limits make all ranges of a partition fit into one record. The coordinators' logs still name every group. */
const GROUPS_MAX = 5;
const GROUP_ID_LENGTH_MAX = 64;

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
    return (recordLosses.ranges.read(image, key) ?? []).map((range) => ({ topic, partition: Number(index), ...range }));
  });
}

/** Adds lost offsets to those of a partition. Ranges that touch become one, so a repeated report changes nothing. */
export function recordLossRecord(image: Image, id: PartitionId, added: LostRange): MetadataRecord {
  const key = partitionKey(id);
  const ranges: LostRange[] = [];
  for (const range of [...(recordLosses.ranges.read(image, key) ?? []), added].sort((a, b) => a.from - b.from)) {
    const last = ranges.findLast(({ isAborted }) => isAborted === range.isAborted);
    const isMerged = last !== undefined && (range.from <= last.to || ranges.length >= RANGES_MAX);
    if (isMerged) ranges[ranges.indexOf(last)] = withGroups({ ...last, to: Math.max(last.to, range.to) }, range.groups);
    else ranges.push(withGroups(range, []));
  }
  return recordLosses.ranges.record(ranges, key);
}

function withGroups(range: LostRange, added: readonly string[] = []): LostRange {
  const groups = new Set([...(range.groups ?? []), ...added].map((id) => id.slice(0, GROUP_ID_LENGTH_MAX)));
  return groups.size === 0 ? range : { ...range, groups: [...groups].slice(0, GROUPS_MAX) };
}

export function clearRecordLosses(image: Image, id: PartitionId): MetadataRecord[] {
  return recordLosses.removal(image, partitionKey(id));
}
