/**
 * Recognizes metadata that is older than the bucket, as on a file-level backup. Offsets alone cannot, because the older
 * log grows again. So each active controller records a random id for its term, and the bucket stores the latest one.
 */
import { bucketClaimOf } from "./bucket-claim";
import type { MetadataImage } from "./image";
import type { MetadataRecord } from "./records";
import type { BucketTerm } from "./stored/schemas";
import { storedDocuments } from "./stored/stored-documents";

/** The metadata position from which a state in the bucket was made. Earlier releases store no term. */
export interface BucketPosition {
  readonly generation: number;
  readonly offset: number;
  readonly term?: string | undefined;
}

type Image = Pick<MetadataImage, "configs" | "offset">;

const { bucket } = storedDocuments;
const TERMS_KEPT = 32;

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
  if (at >= 0) return stored.offset > (startOffsets[at + 1] ?? Infinity);
  const mayBeForgotten = terms.length === TERMS_KEPT && stored.offset <= startOffsets[0]!;
  return !mayBeForgotten;
}
