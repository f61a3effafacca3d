// The part of an upload that reads every byte. It runs in the store's thread.
import type { Inspector } from "@moldau/object-store";
import type { AbortedTransaction } from "@moldau/partition";
import { type IndexedSegment, type IndexerOptions, SegmentIndexer } from "@moldau/tiering";

/** This much of a segment's end is read back. */
const VERIFIED_BYTES = 4096;

/** The uploader recognizes a corrupt batch by this text, because only an error's message leaves the thread. */
export const CORRUPT_BATCH = "is corrupt; the upload continues when the log is repaired";

export interface SegmentInspection extends IndexerOptions {
  /** The log's directory, for messages. */
  readonly path: string;
  readonly endOffset: number;
  readonly aborted: readonly AbortedTransaction[];
}

export interface InspectedSegment extends IndexedSegment {
  readonly lastBytes: Uint8Array;
}

/** Checks the CRC of each batch, and builds the index. */
export function inspectSegment(inspection: SegmentInspection): Inspector<InspectedSegment> {
  const indexer = new SegmentIndexer(inspection);
  let lastBytes = new Uint8Array(0);
  return {
    add(bytes) {
      const corruptOffset = indexer.add(bytes);
      if (corruptOffset !== undefined) {
        throw new Error(`${inspection.path}: the batch at offset ${corruptOffset} ${CORRUPT_BATCH}`);
      }
      lastBytes = new Uint8Array(bytes.subarray(-VERIFIED_BYTES));
    },
    finish: () => ({ lastBytes, ...indexer.finish(inspection) }),
  };
}
