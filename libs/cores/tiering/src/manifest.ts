/**
 * The manifest lists a partition's segments in the bucket. They cover [logStartOffset, endOffset) without gaps or overlaps. Older
 * entries are moved to pages, which are objects of their own. The manifest changes only by a conditional write, and each function
 * here returns the next version.
 */
import { assert } from "@moldau/base";

/**
 * - tiered: the bucket holds the history, and brokers may delete their copies of it.
 * - copy: brokers keep the whole log. The bucket has a copy for a restore.
 * - disabled: the topic no longer uses the bucket. The manifest remains, because it fences earlier leaders.
 * - deleted: the topic was deleted. The manifest is removed after all other objects.
 */
export type ManifestMode = "tiered" | "copy" | "disabled" | "deleted";

/** A leader's claim on a manifest, which fences earlier writers. Claims are ordered by generation, then by leader epoch. */
export interface Claim {
  /** Rises with each restore of the cluster. */
  readonly generation: number;
  readonly leaderEpoch: number;
  /** The offset of the writer's metadata image, which includes the topic and its mode. */
  readonly metadataOffset: number;
  /** Counts the claims. The number is part of the name of each object that is written under this claim. */
  readonly number: number;
}

/** A range of offsets. `endOffset` is exclusive. */
export interface Extent {
  readonly baseOffset: number;
  readonly endOffset: number;
  readonly sizeBytes: number;
  /** -1 if no record has a timestamp. */
  readonly maxTimestamp: number;
}

export interface RemoteSegment extends Extent {
  /** The name of its `.log` and `.index` objects. */
  readonly name: string;
  readonly uploadedMs: number;
}

/** Describes those segments of a page that end above the log start offset. */
export interface PageReference extends Extent {
  readonly name: string;
  readonly segmentCount: number;
}

export interface EpochStart {
  readonly epoch: number;
  readonly startOffset: number;
}

export interface Manifest {
  readonly topic: string;
  readonly partition: number;
  readonly mode: ManifestMode;
  readonly claim: Claim;
  /** Counts the writes, because a store may give equal content an equal version. */
  readonly revision: number;
  readonly logStartOffset: number;
  readonly endOffset: number;
  /** When the last upload began, or the manifest was created. */
  readonly uploadedMs: number;
  /** How far the log was compacted when it was last copied whole, in the mode `copy`. */
  readonly cleanOffset: number;
  /** False for the copy of a log that was not compacted at the last claim or upload. Other copies are of compacted logs. */
  readonly isCompacted?: boolean;
  /** The `retention.ms` in effect at the last leader's claim. A restore needs it if it came from a broker's configuration file. */
  readonly retentionMs?: number;
  /** The topic's number of partitions at the last leader's claim, in case the cluster's state is lost. */
  readonly partitionCount?: number;
  readonly epochs: readonly EpochStart[];
  /** The older segments, oldest first. */
  readonly pages: readonly PageReference[];
  /** The segments after the last page, oldest first. */
  readonly segments: readonly RemoteSegment[];
}

export interface Claimant extends Omit<Claim, "number"> {
  readonly topic: string;
  readonly partition: number;
  readonly mode: ManifestMode;
  /** Where the manifest begins if it is new, or had another mode. */
  readonly logStartOffset: number;
  /** Only leaders know this field, `retentionMs` and `isCompacted`. */
  readonly partitionCount?: number | undefined;
  readonly isCompacted?: boolean;
  readonly retentionMs?: number;
  readonly nowMs: number;
}

/** Why the claimant must not write the manifest; undefined if it may. */
export function fencingOf({ claim, mode }: Manifest, claimant: Omit<Claimant, "nowMs">): string | undefined {
  if (claim.generation > claimant.generation) {
    return `a cluster that was restored from the bucket (generation ${claim.generation}) has taken over the partition`;
  }
  if (claim.generation < claimant.generation) return undefined;
  if (claim.leaderEpoch > claimant.leaderEpoch) return `the leader of epoch ${claim.leaderEpoch} has taken over`;
  if (mode === claimant.mode) return undefined;
  if (mode === "deleted") return "the topic was deleted";
  // A change of the mode discards all segments, so it must not be based on older metadata.
  return claim.metadataOffset > claimant.metadataOffset ? "the manifest is based on newer metadata" : undefined;
}

/** The manifest under a new claim. Check `fencingOf` first. */
export function claimed(found: Manifest | undefined, claimant: Claimant): Manifest {
  const { topic, partition, mode, generation, leaderEpoch, metadataOffset, logStartOffset, nowMs } = claimant;
  const claim = { generation, leaderEpoch, metadataOffset, number: (found?.claim.number ?? 0) + 1 };
  const revision = (found?.revision ?? 0) + 1;
  const { retentionMs, partitionCount, isCompacted } = claimant;
  const changed = {
    claim,
    revision,
    ...(retentionMs !== undefined && { retentionMs }),
    ...(partitionCount !== undefined && { partitionCount }),
    ...(isCompacted !== undefined && { isCompacted }),
  };
  if (found?.mode === mode) return { ...found, ...changed };
  return { topic, partition, mode, ...changed, uploadedMs: nowMs, cleanOffset: 0, ...nothingAt(logStartOffset) };
}

/** The manifest without segments, to be continued at `offset`. */
export function emptied(manifest: Manifest, offset: number): Manifest {
  return { ...manifest, revision: manifest.revision + 1, ...nothingAt(offset) };
}

function nothingAt(offset: number) {
  return { logStartOffset: offset, endOffset: offset, epochs: [], pages: [], segments: [] };
}

/** Appends a segment. `epochs` are those of its offsets. */
export function withSegment(
  manifest: Manifest,
  { segment, epochs }: { segment: RemoteSegment; epochs: readonly EpochStart[] },
): Manifest {
  assert(
    segment.baseOffset === manifest.endOffset && segment.endOffset > segment.baseOffset,
    `segment ${segment.name} does not continue a manifest that ends at ${manifest.endOffset}`,
  );
  const latest = manifest.epochs.at(-1)?.epoch ?? -1;
  return {
    ...manifest,
    revision: manifest.revision + 1,
    endOffset: segment.endOffset,
    uploadedMs: segment.uploadedMs,
    epochs: [...manifest.epochs, ...epochs.filter(({ epoch }) => epoch > latest)],
    segments: [...manifest.segments, segment],
  };
}

/** Replaces `segments` by a reference to the page with that name, which contains them. */
export function withPage(manifest: Manifest, name: string): Manifest {
  const pages = [...manifest.pages, referenceTo(name, manifest.segments)];
  return { ...manifest, revision: manifest.revision + 1, pages, segments: [] };
}

/**
 * Raises the log start offset, and drops the segments and pages that end at or below it.
 * @param ofPage the segments of the page that contains `offset`, if one does
 */
export function withLogStart(manifest: Manifest, offset: number, ofPage: readonly RemoteSegment[]): Manifest {
  if (offset <= manifest.logStartOffset) return manifest;
  if (offset >= manifest.endOffset) return emptied(manifest, offset);
  const isLive = ({ endOffset }: Extent) => endOffset > offset;
  const epochIndex = manifest.epochs.findLastIndex(({ startOffset }) => startOffset <= offset);
  return {
    ...manifest,
    revision: manifest.revision + 1,
    logStartOffset: offset,
    epochs: manifest.epochs.slice(Math.max(0, epochIndex)),
    pages: manifest.pages
      .filter(isLive)
      .map((page) => (page.baseOffset < offset ? referenceTo(page.name, ofPage.filter(isLive)) : page)),
    segments: manifest.segments.filter(isLive),
  };
}

/**
 * Drops the segments that have records from `offset` on, so the result may end before it.
 * @param around the segments of the page that contains `offset`, or else the manifest's own
 */
export function truncated(manifest: Manifest, offset: number, around: readonly RemoteSegment[]): Manifest {
  if (offset >= manifest.endOffset) return manifest;
  const isKept = ({ endOffset }: Extent) => endOffset > manifest.logStartOffset && endOffset <= offset;
  const [pages, segments] = [manifest.pages.filter(isKept), around.filter(isKept)];
  const endOffset = (segments.at(-1) ?? pages.at(-1))?.endOffset;
  if (endOffset === undefined) return { ...emptied(manifest, manifest.logStartOffset), cleanOffset: 0 };
  return {
    ...manifest,
    revision: manifest.revision + 1,
    endOffset,
    cleanOffset: Math.min(manifest.cleanOffset, endOffset),
    epochs: manifest.epochs.filter(({ startOffset }) => startOffset < endOffset),
    pages,
    segments,
  };
}

function referenceTo(name: string, segments: readonly RemoteSegment[]): PageReference {
  assert(segments.length > 0, `page ${name} has no segments`);
  return {
    name,
    baseOffset: segments[0]!.baseOffset,
    endOffset: segments.at(-1)!.endOffset,
    sizeBytes: sizeOf(segments),
    maxTimestamp: maxTimestampOf(segments),
    segmentCount: segments.length,
  };
}

export function sizeOf(extents: readonly Pick<Extent, "sizeBytes">[]): number {
  return extents.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
}

export function maxTimestampOf(extents: readonly Pick<Extent, "maxTimestamp">[]): number {
  return extents.reduce((max, { maxTimestamp }) => Math.max(max, maxTimestamp), -1);
}

export function remoteSizeOf({ pages, segments }: Manifest): number {
  return sizeOf(pages) + sizeOf(segments);
}

export function segmentCountOf({ pages, segments }: Manifest): number {
  return pages.reduce((sum, { segmentCount }) => sum + segmentCount, segments.length);
}

/** The one of consecutive extents that contains `offset`. */
export function extentAt<T extends Extent>(extents: readonly T[], offset: number): T | undefined {
  let low = 0;
  let high = extents.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (extents[middle]!.endOffset <= offset) low = middle + 1;
    else high = middle;
  }
  const found = extents[low];
  return found && found.baseOffset <= offset ? found : undefined;
}

export function epochAt({ epochs }: Pick<Manifest, "epochs">, offset: number): number | undefined {
  return epochs.findLast(({ startOffset }) => startOffset <= offset)?.epoch;
}

/** Responds like OffsetForLeaderEpoch, for an epoch that ended within the bucket's segments; otherwise undefined. */
export function endOfEpoch({ epochs }: Manifest, epoch: number): { epoch: number; endOffset: number } | undefined {
  const next = epochs.findIndex((each) => each.epoch > epoch);
  return next < 1 ? undefined : { epoch: epochs[next - 1]!.epoch, endOffset: epochs[next]!.startOffset };
}
