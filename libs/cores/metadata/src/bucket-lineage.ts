/**
 * Recognizes metadata that is older than the bucket, as on a file-level backup. Offsets alone cannot, because the older
 * log grows again. So each active controller records a random id for its term, and the bucket stores the latest one.
 */
import { bucketClaimOf } from "./bucket-claim";
import type { MetadataImage } from "./image";
import type { MetadataRecord } from "./records";
import type { BucketTerm } from "./stored/schemas";
import { storedDocuments } from "./stored/stored-documents";

/** The position in the metadata log at which the state in the bucket of tiered storage was saved. */
export interface BucketPosition {
  /** Identifies the cluster that owns the bucket. Each restore starts a new generation. */
  readonly generation: number;
  readonly offset: number;
  /** The random id of the controller's term. It is absent in states that release 0.3 has uploaded. */
  readonly term?: string | undefined;
}

type Image = Pick<MetadataImage, "configs" | "offset">;

const { bucket } = storedDocuments;
const TERMS_KEPT = 32;

/** The latest terms, oldest first. Each is a pair of its id and the metadata offset at which it began. */
function termsOf(image: Image): readonly BucketTerm[] {
  return bucket.terms.read(image) ?? [];
}

export function bucketTermOf(image: Image): string | undefined {
  return termsOf(image).at(-1)?.[0];
}

export function bucketTermRecord(image: Image, id: string): MetadataRecord {
  return bucket.terms.record([...termsOf(image), [id, image.offset] as const].slice(-TERMS_KEPT));
}

/**
 * The metadata offset at which a controller found the bucket ahead. Without it, repeated starts could grow the log beyond the
 * bucket's offset, and hide that.
 */
export function outdatedAtOf(image: Image): number | undefined {
  return bucket.outdatedAt.read(image);
}

export function outdatedAtRecord(offset: number | undefined): MetadataRecord {
  return bucket.outdatedAt.record(offset);
}

/** Whether the bucket has metadata changes that `image` lacks. */
export function isBucketAhead(stored: BucketPosition | undefined, image: Image): boolean {
  if (stored === undefined || stored.generation !== bucketClaimOf(image)?.generation) return false;
  if (stored.offset > (outdatedAtOf(image) ?? image.offset)) return true;
  if (stored.term === undefined) return false;
  const terms = termsOf(image);
  const at = terms.findIndex(([id]) => id === stored.term);
  const startOffsets = terms.map(([, startOffset]) => startOffset);
  // The term is known. The bucket is ahead if its offset lies beyond the point at which the next term began in this log.
  if (at >= 0) return stored.offset > (startOffsets[at + 1] ?? Infinity);
  // An unknown term belongs to another history, unless it is so old that it has been dropped from the list.
  const mayBeForgotten = terms.length === TERMS_KEPT && stored.offset <= startOffsets[0]!;
  return !mayBeForgotten;
}
