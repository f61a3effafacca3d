/** Finds lost segments by comparing a manifest with a list of objects, so that a loss is known before a reader needs them. */
import { type BucketPartition, objectKey } from "./keys";
import type { RemoteSegment } from "./manifest";

export interface Loss {
  /** The oldest segment that cannot be read, and its object that is missing or has another size. */
  readonly segment: RemoteSegment;
  readonly key: string;
  /** Continues a sentence that begins with the object's name, and gives the offsets of all lost segments. */
  readonly defect: string;
}

/** @param sizes the sizes of the partition's objects by key, listed after the manifest was read */
export function lossOf(
  segments: readonly RemoteSegment[],
  { partition, sizes }: { partition: BucketPartition; sizes: ReadonlyMap<string, number> },
): Loss | undefined {
  const losses = segments.flatMap((segment): Loss | [] => {
    const [key, indexKey] = [objectKey(partition, segment.name, "log"), objectKey(partition, segment.name, "index")];
    const size = sizes.get(key);
    if (size === undefined) return { segment, key, defect: "is missing" };
    if (size !== segment.sizeBytes)
      return { segment, key, defect: `has ${size} bytes instead of ${segment.sizeBytes}` };
    return sizes.has(indexKey) ? [] : { segment, key: indexKey, defect: "is missing" };
  });
  const [first] = losses;
  if (!first) return undefined;
  const offsets = `offsets ${first.segment.baseOffset} to ${losses.at(-1)!.segment.endOffset - 1}`;
  const extent = losses.length === 1 ? offsets : `the first of ${losses.length} lost segments within ${offsets}`;
  return { ...first, defect: `${first.defect} (${extent})` };
}
