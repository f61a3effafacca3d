/** Finds damage by comparing a manifest with a list of objects, so that it is known before a reader needs them. */
import { type BucketPartition, objectKey } from "./keys";
import type { RemoteSegment } from "./manifest";

export interface Loss {
  /** A segment that cannot be read, and the object that is the cause. */
  readonly segment: RemoteSegment;
  readonly key: string;
  /** Continues a sentence that begins with the object's name. */
  readonly defect: string;
}

/** A partition's objects by key, listed after the manifest was read. */
export type Listing = ReadonlyMap<string, { readonly sizeBytes: number; readonly isArchived?: boolean | undefined }>;

export const MISSING = "is missing";
export const ARCHIVED = "is archived by a lifecycle rule, and must be copied to a storage class with immediate access";

/** Checks that a segment's log and index are listed and readable, and that the log has the expected size. */
export function lossOf(
  segment: RemoteSegment,
  { partition, listing }: { partition: BucketPartition; listing: Listing },
): Loss | undefined {
  for (const kind of ["log", "index"] as const) {
    const key = objectKey(partition, segment.name, kind);
    const listed = listing.get(key);
    if (!listed || listed.isArchived) return { segment, key, defect: listed ? ARCHIVED : MISSING };
    // A rebuilt manifest does not know the size of a segment that was lost at that time.
    if (kind === "log" && segment.sizeBytes > 0 && listed.sizeBytes !== segment.sizeBytes) {
      return { segment, key, defect: `has ${listed.sizeBytes} bytes instead of ${segment.sizeBytes}` };
    }
  }
  return undefined;
}

/** The oldest loss, with the offsets of all of them in its `defect`. */
export function summaryOf(losses: readonly Loss[]): Loss | undefined {
  const sorted = losses.toSorted((a, b) => a.segment.baseOffset - b.segment.baseOffset);
  const [first] = sorted;
  if (!first) return undefined;
  const offsets = `offsets ${first.segment.baseOffset} to ${sorted.at(-1)!.segment.endOffset - 1}`;
  const extent = sorted.length === 1 ? offsets : `the first of ${sorted.length} lost segments within ${offsets}`;
  return { ...first, defect: `${first.defect} (${extent})` };
}
