// Makes a partition usable without a lost segment, once the operator has accepted the loss.
import type { AbortedTransaction, ProducerSnapshotEntry } from "@moldau/partition";
import { markersAfter } from "@moldau/restore";
import { asAborted, encodeIndex, type RemoteSegment, SegmentIndexer, withOrigin } from "@moldau/tiering";
import type { PartitionReader } from "./partition-reader";
import type { IndexPlace } from "./rebuild-index";

/** Hiding committed records is a loss, whereas showing aborted ones would be a wrong result. */
export function assumeAborted(offset: number, open: readonly ProducerSnapshotEntry[]): Promise<AbortedTransaction[]> {
  return Promise.resolve(asAborted(open, offset));
}

/**
 * Replaces a segment with one that has no records, so that consumers skip its offsets as they do after a compaction.
 * The new segment ends the transactions that were open before it, whose markers may be among the lost batches.
 */
export async function abandonSegment(
  reader: PartitionReader,
  { manifest, segments, at }: IndexPlace,
): Promise<RemoteSegment> {
  const { name, baseOffset, endOffset, uploadedMs: nowMs, maxTimestamp } = segments[at]!;
  const previous = segments.slice(Math.max(0, at - 1), at);
  const read = previous[0] && (await reader.index(previous[0].name));
  const before = read?.ok ? read.value : { name, chunks: [], aborted: [], producers: [] };
  const epochs = manifest.epochs.filter(({ startOffset }) => startOffset <= baseOffset);
  const markers = markersAfter(before, { manifest: { epochs, endOffset: baseOffset }, nowMs: maxTimestamp });
  const bytes = Buffer.concat(markers.batches.slice(0, endOffset - baseOffset));
  const indexer = new SegmentIndexer({ name, baseOffset, producers: before.producers, chunkBytes: Infinity, nowMs });
  indexer.add(bytes);
  const indexed = indexer.finish({ endOffset, aborted: markers.aborted });
  await reader.put(name, "log", bytes);
  await reader.put(name, "index", encodeIndex(withOrigin(indexed, { ...manifest, segments: previous })));
  return indexed.segment;
}
