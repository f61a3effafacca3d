// Rebuilds the manifest of a partition, which lists its segments in the bucket, and the pages that hold its older entries. The
// sources are the segments and their indexes. A claim is a leader's takeover of the manifest, and its number is part of each
// object's name. The reader must have listed all objects.

import { batchesOf, crc32c } from "@moldau/record-batch";
import {
  type Chunk,
  encodePage,
  type EpochStart,
  type FoundSegment,
  type Manifest,
  maxTimestampOf,
  type PageReference,
  parseObjectName,
  rebuiltLog,
  rebuiltPage,
  type RemoteSegment,
  type SegmentIndex,
  sizeOf,
} from "@moldau/tiering";
import type { PartitionReader } from "./partition-reader";
import { scanSegment } from "./rebuild-index";

const READ_AT_ONCE = 16;

/** A manifest for a partition that has lost its own. `blank` has no segments, and supplies what the objects do not show. */
export async function rebuildManifest(reader: PartitionReader, blank: Manifest): Promise<Manifest> {
  return manifestOf(reader, { base: blank, found: await describeAll(reader, reader.segmentNames()) }) ?? blank;
}

/**
 * Adds the segments that were uploaded after `known` was written. Such segments exist if the manifest was reverted to an
 * earlier version, or if its next write did not happen. Returns undefined if there are none. Unlisted segments of earlier
 * claims are failed uploads. `isOutdated` means that a broker has reported a later end, so a segment without an index is not
 * just an unfinished upload.
 */
export async function extendManifest(
  reader: PartitionReader,
  known: Manifest,
  { isOutdated = false } = {},
): Promise<Manifest | undefined> {
  if (known.mode === "deleted") return undefined;
  const recent = reader
    .segmentNames()
    .filter(({ claimNumber }) => claimNumber >= known.claim.number)
    .filter(({ baseOffset }) => known.mode !== "tiered" || baseOffset >= known.endOffset);
  // An upload writes its index last.
  if (!isOutdated && !recent.some(({ name }) => reader.listing.has(reader.keyOf(name, "index")))) return undefined;
  const { segments } = await segmentsOf(reader, known, { storesPages: false });
  const names = new Set(segments.map(({ name }) => name));
  const unlisted = await describeAll(
    reader,
    recent.filter(({ name }) => !names.has(name)),
  );
  // A cluster of an earlier generation continues to upload during a read-only restore.
  const later = unlisted.filter(({ isLost, generation = Infinity }) => !isLost && generation >= known.claim.generation);
  const listed = segments.map((segment, at) => ({
    segment,
    epochs: known.epochs.filter(({ startOffset }) => startOffset < segment.endOffset),
    previous: segments[at - 1]?.name ?? null,
    isLost: !reader.listing.has(reader.keyOf(segment.name, "log")),
  }));
  // The copy of a compacted log is replaced as a whole, so missing segments may mean that a newer copy exists.
  const isSuperseded = known.mode === "copy" && listed.some(({ isLost }) => isLost);
  if (!later.some(({ segment }) => segment.endOffset > known.endOffset || isSuperseded)) return undefined;
  const extended = manifestOf(reader, { base: known, found: [...listed, ...later], known });
  return extended && !names.has(extended.segments.at(-1)!.name) ? extended : undefined;
}

/** All segments of the manifest, oldest first, and the pages that had to be rebuilt for that. */
export async function segmentsOf(
  reader: PartitionReader,
  manifest: Manifest,
  { storesPages } = { storesPages: true },
): Promise<{ segments: RemoteSegment[]; rebuilt: { key: string; defect: string }[] }> {
  const latestFirst = [manifest.segments];
  const rebuilt = [];
  for (const page of manifest.pages.toReversed()) {
    const { name } = page;
    const read = await reader.page(name);
    const segments = read.ok ? read.value.segments : await entriesOf(reader, page, latestFirst.at(-1)![0]!);
    latestFirst.push(segments);
    if (read.ok) continue;
    if (storesPages) await reader.put(name, "page", encodePage({ name, segments }));
    rebuilt.push({ key: reader.keyOf(name, "page"), defect: read.defect });
  }
  // A page still lists segments that retention has deleted.
  const segments = latestFirst
    .reverse()
    .flat()
    .filter(({ endOffset }) => endOffset > manifest.logStartOffset);
  return { segments, rebuilt };
}

async function entriesOf(reader: PartitionReader, page: PageReference, next: RemoteSegment): Promise<RemoteSegment[]> {
  const names = reader
    .segmentNames()
    .filter(({ baseOffset }) => baseOffset >= page.baseOffset && baseOffset < page.endOffset);
  const index = await reader.index(next.name);
  const previous = (index.ok && index.value.origin?.previous) || undefined;
  const place = { startOffset: page.baseOffset, next: { segment: next, epochs: [], previous } };
  return rebuiltPage(await describeAll(reader, names), place);
}

function manifestOf(
  reader: PartitionReader,
  { base, found, known }: { base: Manifest; found: readonly FoundSegment[]; known?: Manifest },
): Manifest | undefined {
  const claimOf = ({ segment }: FoundSegment) => parseObjectName(segment.name)!.claimNumber;
  const latest = found.toSorted((a, b) => claimOf(b) - claimOf(a)).find(({ mode }) => mode !== undefined);
  const mode = (latest?.mode ?? base.mode) === "copy" ? "copy" : "tiered";
  const ofMode = found.filter((each) => (each.mode ?? mode) === mode);
  const log = rebuiltLog(ofMode, { mode, known: known?.mode === mode ? known : undefined });
  if (!log) return undefined;
  // The next claim must have a higher number than any object, so that no earlier leader deletes its uploads.
  const number = reader.segmentNames().reduce((max, each) => Math.max(max, each.claimNumber), base.claim.number);
  const leaderEpoch = Math.max(base.claim.leaderEpoch, log.epochs.at(-1)?.epoch ?? -1);
  const generation = Math.max(base.claim.generation, latest?.generation ?? 0);
  const { uploadedMs } = log.segments.at(-1)!;
  const { isCompacted } =
    ofMode
      .filter((each) => each.isCompacted !== undefined)
      .sort((a, b) => a.segment.uploadedMs - b.segment.uploadedMs)
      .at(-1) ?? {};
  return {
    ...base,
    ...log,
    ...(isCompacted !== undefined && { isCompacted }),
    mode,
    uploadedMs,
    pages: [],
    claim: { ...base.claim, number, generation, leaderEpoch },
  };
}

async function describeAll(
  reader: PartitionReader,
  names: readonly { name: string; baseOffset: number }[],
): Promise<FoundSegment[]> {
  const found: FoundSegment[] = [];
  for (let at = 0; at < names.length; at += READ_AT_ONCE) {
    found.push(...(await Promise.all(names.slice(at, at + READ_AT_ONCE).map((each) => describe(reader, each)))));
  }
  return found;
}

/**
 * Finds a segment's offsets and epochs in the best source that is left: the origin in its index, the chunks of its index, or
 * its batches.
 */
async function describe(
  reader: PartitionReader,
  { name, baseOffset }: { name: string; baseOffset: number },
): Promise<FoundSegment> {
  const listed = reader.listing.get(reader.keyOf(name, "log"));
  const index = await reader.index(name);
  if (index.ok && index.value.origin) return { ...index.value.origin, isLost: !listed };
  const known = { name, baseOffset, uploadedMs: Math.floor(listed?.modifiedMs ?? 0) };
  if (index.ok && index.value.chunks.length > 0) {
    const { chunks } = index.value;
    const extent = {
      endOffset: chunks.at(-1)!.endOffset,
      sizeBytes: sizeOf(chunks),
      maxTimestamp: maxTimestampOf(chunks),
    };
    return { segment: { ...known, ...extent }, epochs: await epochsOf(reader, index.value), isLost: !listed };
  }
  const scanned = await scanSegment(reader, known, []);
  if (scanned) return { segment: scanned.segment, epochs: scanned.epochs };
  // Its end is unknown. An entry keeps what is left of it from being deleted, and its loss from going unreported.
  return { segment: { ...known, endOffset: baseOffset + 1, sizeBytes: 0, maxTimestamp: -1 }, epochs: [], isLost: true };
}

/** Reads where each leader epoch starts in a segment. Most segments have one epoch, which their first and last chunks show. */
async function epochsOf(reader: PartitionReader, { name, chunks }: SegmentIndex): Promise<EpochStart[]> {
  async function epochsIn(some: Iterable<Chunk>): Promise<EpochStart[]> {
    const epochs: EpochStart[] = [];
    for (const chunk of some) {
      const read = await reader.get(reader.keyOf(name, "log"), { offset: chunk.position, length: chunk.sizeBytes });
      if (!read.ok || crc32c(read.value) !== chunk.crc32c) continue;
      for (const { header } of batchesOf(read.value)) {
        const { partitionLeaderEpoch: epoch, baseOffset: startOffset } = header;
        if (epoch > (epochs.at(-1)?.epoch ?? -1)) epochs.push({ epoch, startOffset });
      }
    }
    return epochs;
  }
  const outer = await epochsIn(new Set([chunks[0]!, chunks.at(-1)!]));
  return outer.length > 1 && chunks.length > 2 ? epochsIn(chunks) : outer;
}
