import type { MetadataImage } from "./image";
import type { MetadataRecord } from "./records";
import { storedDocuments } from "./stored/stored-documents";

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

const { bucket } = storedDocuments;

/** Returns undefined until the active controller has chosen a claim. */
export function bucketClaimOf(image: Pick<MetadataImage, "configs">): BucketClaim | undefined {
  const id = bucket.claimId.read(image);
  return id === undefined ? undefined : { generation: bucket.generation.read(image)!, id };
}

export function bucketClaimRecords({ generation, id }: BucketClaim): MetadataRecord[] {
  return [bucket.generation.record(generation), bucket.claimId.record(id)];
}

/** The URL of the bucket that has the cluster's state. Undefined until the first upload has succeeded. */
export function bucketLocationOf(image: Pick<MetadataImage, "configs">): string | undefined {
  return bucket.location.read(image);
}

export function bucketLocationRecord(location: string): MetadataRecord {
  return bucket.location.record(location);
}

/** Whether a restore has written only a part of the metadata. */
export function isRestoring(image: Pick<MetadataImage, "configs">): boolean {
  return bucket.restoring.read(image) ?? false;
}

export function restoringRecord(isRunning: boolean): MetadataRecord {
  return bucket.restoring.record(isRunning || undefined);
}

/** Marks the cluster as a read-only restore. It writes only to its overlay, a separate location, which also has its claim. */
export function readOnlyRestoreRecord(): MetadataRecord {
  return bucket.readOnly.record(true);
}

/**
 * Why a node must not use the bucket; undefined if it may. Without its overlay, a read-only restore would take over the
 * partitions of the bucket's owner. With an overlay, the owner would upload its records to the wrong place.
 */
export function overlayMismatch(
  image: Pick<MetadataImage, "configs">,
  { hasOverlay }: { hasOverlay: boolean },
): string | undefined {
  const isReadOnly = bucket.readOnly.read(image) ?? false;
  if (bucketClaimOf(image) === undefined || isReadOnly === hasOverlay) return undefined;
  return hasOverlay
    ? "this cluster owns its bucket; use --read-only and moldau.remote.storage.overlay.url only for a restore on empty disks"
    : "this cluster is a read-only restore; set moldau.remote.storage.overlay.url on all of its brokers and controllers";
}

/** The key for the secrets of connectors in the bucket, in base64. Undefined until the active controller has chosen one. */
export function secretsKeyOf(image: Pick<MetadataImage, "configs">): string | undefined {
  return storedDocuments.secretsKey.key.read(image);
}

export function secretsKeyRecord(key: string): MetadataRecord {
  return storedDocuments.secretsKey.key.record(key);
}
