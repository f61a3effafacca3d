import type { AbortedTransaction, ProducerSnapshotEntry } from "@moldau/partition";
import { batchesOf, lastOffset } from "@moldau/record-batch";
import {
  abortedIn,
  encodeIndex,
  type IndexedSegment,
  type Manifest,
  type RemoteSegment,
  SegmentIndexer,
  withOrigin,
} from "@moldau/tiering";
import type { PartitionReader } from "./partition-reader";

const CHUNK_BYTES = 2 * 1024 * 1024;

export interface IndexPlace {
  readonly manifest: Manifest;
  /** All segments of the manifest, and the position of the one that needs an index. */
  readonly segments: readonly RemoteSegment[];
  readonly at: number;
  /** Which of the transactions that are open at `offset` were aborted; undefined if that is unknown. */
  outcomesAt?(
    this: void,
    offset: number,
    open: readonly ProducerSnapshotEntry[],
  ): Promise<readonly AbortedTransaction[] | undefined>;
}

/**
 * Rebuilds an index from its segment, which must be listed. The result is `undecided` if nothing remains that has the
 * outcome of a transaction in the segment.
 */
export async function rebuildIndex(
  reader: PartitionReader,
  place: IndexPlace,
): Promise<"rebuilt" | "corrupt" | "undecided"> {
  const { manifest, segments, at } = place;
  const segment = segments[at]!;
  const previous = segments.slice(Math.max(0, at - 1), at);
  const before = previous[0] && (await reader.index(previous[0].name));
  const scanned = await scanSegment(reader, segment, before?.ok ? before.value.producers : []);
  if (!scanned) return "corrupt";
  const later = await abortedLater(reader, place, scanned.index.producers);
  if (!later) return "undecided";
  const index = { ...scanned.index, aborted: [...scanned.index.aborted, ...later] };
  const stored = withOrigin({ ...scanned, index }, { ...manifest, segments: previous });
  await reader.put(segment.name, "index", encodeIndex(stored));
  return "rebuilt";
}

/** Indexes a listed segment, with only the aborted transactions whose markers it has. Undefined if it is corrupt. */
export async function scanSegment(
  reader: PartitionReader,
  segment: Pick<RemoteSegment, "name" | "baseOffset" | "uploadedMs"> & { endOffset?: number },
  producers: readonly ProducerSnapshotEntry[],
): Promise<IndexedSegment | undefined> {
  const { name, baseOffset, uploadedMs: nowMs } = segment;
  const indexer = new SegmentIndexer({ name, baseOffset, producers, chunkBytes: CHUNK_BYTES, nowMs });
  let nextOffset: number | undefined;
  const isIntact = await reader.scan(name, (batches) => {
    // The CRC of a batch does not cover its offset. The first batch may begin before the segment.
    for (const { header } of batchesOf(batches)) {
      if (header.baseOffset < (nextOffset ?? 0) || lastOffset(header) < baseOffset) return false;
      nextOffset = lastOffset(header) + 1;
    }
    return indexer.add(batches) === undefined;
  });
  const { endOffset = nextOffset } = segment;
  if (!isIntact || endOffset === undefined || (nextOffset ?? 0) > endOffset) return undefined;
  return indexer.finish({ endOffset, aborted: indexer.aborted });
}

/**
 * Returns the transactions that are open at the segment's end and were aborted later; undefined if an outcome is unknown. It
 * follows them through the next segments, to their markers or to an intact index that has their outcomes.
 */
async function abortedLater(
  reader: PartitionReader,
  { segments, at, outcomesAt }: IndexPlace,
  producersAtEnd: readonly ProducerSnapshotEntry[],
): Promise<AbortedTransaction[] | undefined> {
  const { endOffset } = segments[at]!;
  const spanning = (aborted: readonly AbortedTransaction[]) =>
    abortedIn({ aborted }, { from: endOffset, to: endOffset });
  const aborted: AbortedTransaction[] = [];
  for (let producers = producersAtEnd, next = at + 1; ; next++) {
    const open = producers.filter(({ currentTxnFirstOffset: first }) => first >= 0 && first < endOffset);
    if (open.length === 0) return aborted;
    const segment = segments[next];
    const index = segment && (await reader.index(segment.name));
    if (index?.ok) return [...aborted, ...spanning(index.value.aborted)];
    if (segment) await reader.list(segment.name);
    const scanned = segment && (await scanSegment(reader, segment, producers));
    if (!scanned) {
      const outcomes = await outcomesAt?.(segments[next - 1]!.endOffset, open);
      return outcomes && [...aborted, ...spanning(outcomes)];
    }
    aborted.push(...spanning(scanned.index.aborted));
    producers = scanned.index.producers;
  }
}
