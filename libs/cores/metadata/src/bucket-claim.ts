import type { MetadataImage } from "./image";
import { type MetadataRecord, record } from "./records";

/**
 * The cluster's right to write to its bucket for tiered storage. The bucket stores the same two values, and a restore replaces
 * them there, which fences the former cluster.
 */
export interface BucketClaim {
  /** 0 for the cluster that began the bucket. Each restore increments it. */
  readonly generation: number;
  /** Random. It distinguishes two clusters with the same cluster id. */
  readonly id: string;
}

/**
 * The claim is stored as the configuration of a resource type that Kafka does not have. Nodes of every release apply such
 * records, and no request can read or change them.
 */
export const BUCKET_RESOURCE_TYPE = 100;

/** Undefined until the active controller has chosen a claim. */
export function bucketClaimOf(image: Pick<MetadataImage, "configs">): BucketClaim | undefined {
  const values = image.configs(BUCKET_RESOURCE_TYPE, "");
  const id = values.get("id");
  return id === undefined ? undefined : { generation: Number(values.get("generation")), id };
}

export function bucketClaimRecords({ generation, id }: BucketClaim): MetadataRecord[] {
  return [bucketRecord("generation", String(generation)), bucketRecord("id", id)];
}

/** The URL of the bucket that has the cluster's state. Undefined until the first upload has succeeded. */
export function bucketLocationOf(image: Pick<MetadataImage, "configs">): string | undefined {
  return image.configs(BUCKET_RESOURCE_TYPE, "").get("location");
}

export function bucketLocationRecord(location: string): MetadataRecord {
  return bucketRecord("location", location);
}

/** Whether a restore has written only a part of the metadata. */
export function isRestoring(image: Pick<MetadataImage, "configs">): boolean {
  return image.configs(BUCKET_RESOURCE_TYPE, "").has("restoring");
}

export function restoringRecord(isRunning: boolean): MetadataRecord {
  return bucketRecord("restoring", isRunning ? "true" : null);
}

/** Marks the cluster of a read-only restore. Its claim exists only in its overlay. */
export function readOnlyRestoreRecord(): MetadataRecord {
  return bucketRecord("read-only", "true");
}

/**
 * Why a node must not use the bucket. Without its overlay, a rehearsal would take the partitions of the bucket's owner. With
 * one, the owner would upload its records to the wrong place.
 */
export function overlayMismatch(
  image: Pick<MetadataImage, "configs">,
  { hasOverlay }: { hasOverlay: boolean },
): string | undefined {
  const values = image.configs(BUCKET_RESOURCE_TYPE, "");
  if (!values.has("id") || values.has("read-only") === hasOverlay) return undefined;
  return hasOverlay
    ? "this cluster owns its bucket; use --read-only and moldau.remote.storage.overlay.url only for a restore on empty disks"
    : "this cluster is a read-only restore; set moldau.remote.storage.overlay.url on all of its brokers and controllers";
}

export function bucketRecord(name: string, value: string | null): MetadataRecord {
  return record("ConfigRecord", { resourceType: BUCKET_RESOURCE_TYPE, resourceName: "", name, value });
}
