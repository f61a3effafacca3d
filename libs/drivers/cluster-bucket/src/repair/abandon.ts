// Makes a partition usable without a lost segment, once the operator has accepted the loss.
import type { AbortedTransaction, ProducerSnapshotEntry } from "@moldau/partition";
import { markersAfter } from "@moldau/restore";
import { asAborted, encodeIndex, type RemoteSegment, SegmentIndexer, withOrigin } from "@moldau/tiering";
import type { PartitionReader } from "./partition-reader";
import type { IndexPlace } from "./rebuild-index";

/** Treats all open transactions as aborted. Hiding committed records is a loss, whereas showing aborted ones would be a wrong result. */
export function assumeAborted(offset: number, open: readonly ProducerSnapshotEntry[]): Promise<AbortedTransaction[]> {
  return Promise.resolve(asAborted(open, offset));
}

/**
 * Replaces a segment with one that has only transaction markers, so that consumers skip its offsets as they do after a compaction.
 * The new segment ends the transactions that were open before it, whose markers may be among the lost batches.
 */
export async function abandonSegment(
  reader: PartitionReader,
  { manifest, segments, at }: IndexPlace,
): Promise<RemoteSegment> {
  const { name, baseOffset, endOffset, uploadedMs, maxTimestamp } = segments[at]!;
  const previousSegment = segments[at - 1];
  const read = previousSegment && (await reader.index(previousSegment.name));
  // Without a readable index of the previous segment, no transaction is known to be open.
  const previousIndex = read?.ok ? read.value : { name, chunks: [], aborted: [], producers: [] };
  const epochs = manifest.epochs.filter(({ startOffset }) => startOffset <= baseOffset);
  // The markers take the lost segment's timestamp, so that retention treats the new segment like the lost one.
  const markers = markersAfter(previousIndex, { manifest: { epochs, endOffset: baseOffset }, nowMs: maxTimestamp });
  // Each marker takes one offset. The index also lists the aborted transactions whose markers do not fit.
  const bytes = Buffer.concat(markers.batches.slice(0, endOffset - baseOffset));
  const indexer = new SegmentIndexer({
    name,
    baseOffset,
    producers: previousIndex.producers,
    chunkBytes: Infinity,
    nowMs: uploadedMs,
  });
  indexer.add(bytes);
  const indexed = indexer.finish({ endOffset, aborted: markers.aborted });
  await reader.put(name, "log", bytes);
  const manifestBefore = { ...manifest, segments: previousSegment ? [previousSegment] : [] };
  await reader.put(name, "index", encodeIndex(withOrigin(indexed, manifestBefore)));
  return indexed.segment;
}
