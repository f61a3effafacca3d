// A rewind is an occasion on which a partition may have gone back to a lower offset. Coordinators use rewinds to move the
// committed offsets of groups back.
import type { Uuid } from "@moldau/base";
import { partitionKey } from "./balancer-intent";
import type { MetadataDelta } from "./delta";
import type { MetadataImage } from "./image";
import type { MetadataRecord } from "./records";
import type { StoredRewind } from "./stored/schemas";
import { storedDocuments } from "./stored/stored-documents";

type Image = Pick<MetadataImage, "configs">;
interface PartitionId {
  readonly topicId: Uuid;
  readonly partition: number;
}

export interface Rewind extends StoredRewind {
  /** The controller's time. It identifies the rewind, and rises strictly within a partition. */
  readonly atMs: number;
}

const { rewinds } = storedDocuments;
const NONE: readonly Rewind[] = [];

/**
 * The rewinds of a partition, oldest first. Each offset commit calls this, so a partition without rewinds costs only one lookup.
 */
export function rewindsOf(image: Image, id: PartitionId): readonly Rewind[] {
  const key = partitionKey(id);
  if (rewinds.values(image, key).size === 0) return NONE;
  const all = Array.from(rewinds.rewind.all(image, key), ([atMs, stored]) => ({ atMs: Number(atMs), ...stored }));
  return all.sort((a, b) => a.atMs - b.atMs);
}

export function rewindRecord(id: PartitionId, { atMs, ...stored }: Rewind): MetadataRecord {
  return rewinds.rewind.record(stored, partitionKey(id), atMs);
}

export function rewindRemoval(id: PartitionId, { atMs }: Rewind): MetadataRecord {
  return rewinds.rewind.record(undefined, partitionKey(id), atMs);
}

export function changesRewinds({ configs }: MetadataDelta): boolean {
  return configs.some((resource) => rewinds.idOf(resource) !== undefined);
}
