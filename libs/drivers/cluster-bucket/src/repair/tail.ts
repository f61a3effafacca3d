// The manifest lists a partition's segments in the bucket, and never passes the last stable offset. At a clean stop, a leader
// uploads the records beyond that offset as a tail, which no manifest lists. This file reads a tail, so that a restore can add
// it as a segment.

import { batchesOf, lastOffset } from "@moldau/record-batch";
import {
  asAborted,
  type Chunk,
  type Decoded,
  type IndexedSegment,
  latestTail,
  type Manifest,
  openTransactionsOf,
  type SegmentIndex,
  SegmentIndexer,
} from "@moldau/tiering";
import type { PartitionReader } from "./partition-reader";

/** The part of a tail that follows the manifest, as a segment in which the transactions that never ended are aborted. */
export interface Tail extends IndexedSegment {
  readonly key: string;
  /** Where that part begins in the object. */
  readonly position: number;
}

export interface TailPlace {
  readonly manifest: Manifest;
  /** The index of the manifest's last segment. */
  readonly before: SegmentIndex | undefined;
  /** The name for the segment. */
  readonly name: string;
  readonly nowMs: number;
}

const CHUNK_BYTES = 2 * 1024 * 1024;

/**
 * Verifies and indexes the part of the latest tail that follows the manifest. Returns undefined if there is no tail that
 * continues it.
 */
export async function readTail(
  reader: PartitionReader,
  { manifest, before, name, nowMs }: TailPlace,
): Promise<(Decoded<Tail> & { key: string }) | undefined> {
  const found = latestTail(reader.listing.keys(), manifest);
  if (!found) return undefined;
  const { key, endOffset } = found;
  const { endOffset: baseOffset } = manifest;
  const producers = before?.producers ?? [];
  const indexer = new SegmentIndexer({ name, baseOffset, producers, chunkBytes: CHUNK_BYTES, nowMs });
  let position = 0;
  let [firstOffset, nextOffset]: (number | undefined)[] = [];
  const isIntact = await reader.scanObject(key, (batches) => {
    let skippedBytes = 0;
    for (const { header } of batchesOf(batches)) {
      // The CRC of a batch does not cover its offset. Compaction never reaches a tail, so it has no gaps.
      if (header.baseOffset !== (nextOffset ?? header.baseOffset)) return false;
      firstOffset ??= header.baseOffset;
      nextOffset = lastOffset(header) + 1;
      if (nextOffset <= baseOffset) skippedBytes += header.sizeBytes;
    }
    position += skippedBytes;
    return indexer.add(batches.subarray(skippedBytes)) === undefined;
  });
  if (!isIntact || nextOffset !== endOffset) {
    return { key, ok: false, defect: `is unreadable, so offsets ${baseOffset} to ${endOffset - 1} are lost` };
  }
  const { index, ...scanned } = indexer.finish({ endOffset, aborted: indexer.aborted });
  // The manifest has lost its last segments, or an unclean election has replaced these records.
  if (firstOffset! > baseOffset || scanned.epochs[0]!.epoch < (manifest.epochs.at(-1)?.epoch ?? -1)) return undefined;
  // The cluster may have run again, and have committed a transaction that is open in the tail.
  const committed = (before ? openTransactionsOf(before) : []).flatMap(({ producer, outcome }) =>
    outcome === "commit" ? producer.currentTxnFirstOffset : [],
  );
  const open = asAborted(index.producers, endOffset).filter((each) => !committed.includes(each.firstOffset));
  return {
    key,
    ok: true,
    value: { key, position, ...scanned, index: { ...index, aborted: [...index.aborted, ...open] } },
  };
}

export function readTailChunk(
  reader: PartitionReader,
  { key, position }: Tail,
  chunk: Chunk,
): Promise<Decoded<Buffer>> {
  return reader.get(key, { offset: position + chunk.position, length: chunk.sizeBytes });
}
