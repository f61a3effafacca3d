/**
 * Where the copy of a partition continues, and what a fetch response means for it. The local log is the only checkpoint,
 * so a position begins with its end, and first verifies that the source still has its last batch.
 */
import { assert } from "@moldau/base";
import type { MirrorStop } from "@moldau/extensions";
import {
  type BatchHeader,
  buildControlBatch,
  CorruptBatchError,
  emptyBatchAt,
  HEADER_BYTES,
  lastOffset,
  Layout,
  readBatchHeader,
  type TransactionMarker,
} from "@moldau/record-batch";
import { isCopyOf } from "./batch-identity";

export interface FetchPosition {
  /**
   * - `verify`: fetches the last batch again.
   * - `probe`: the source has not returned that batch, so the fetch checks whether the source's log reaches the local end.
   * - `copy`: the logs match.
   */
  readonly step: "verify" | "probe" | "copy";
  /** The end of the local log, with the batches that are being appended. */
  readonly endOffset: number;
  /** The source's log start offset, if the local log has never had a batch. */
  readonly firstOffset: number;
  readonly lastBatch: BatchHeader | undefined;
  /** The source's epoch of the last batch, by which it detects a divergence (KIP-595); -1 if it is unknown. */
  readonly lastEpoch: number;
}

/** Whole batches that continue the local log at `expectedEndOffset`. */
export interface Piece {
  readonly expectedEndOffset: number;
  readonly records: Uint8Array;
  readonly highestEpoch: number;
}

export interface Progress {
  readonly position: FetchPosition;
  readonly pieces: readonly Piece[];
  /** The source has compacted some of the pieces' offsets. */
  readonly hasGaps: boolean;
}

export type FetchOutcome = Progress | MirrorStop;

export function positionAt(endOffset: number, lastBatch: BatchHeader | undefined): FetchPosition {
  return { step: lastBatch ? "verify" : "copy", endOffset, firstOffset: 0, lastBatch, lastEpoch: -1 };
}

/**
 * Returns the position that verifies the last batch again. After a new connection or leader, the source's log may be another one.
 */
export function inDoubt(position: FetchPosition): FetchPosition {
  return position.lastBatch ? { ...position, step: "verify" } : position;
}

export function nextFetch({ step, endOffset, firstOffset, lastEpoch }: FetchPosition) {
  if (step === "copy") return { fetchOffset: Math.max(endOffset, firstOffset), lastFetchedEpoch: lastEpoch };
  return { fetchOffset: step === "verify" ? endOffset - 1 : endOffset, lastFetchedEpoch: -1 };
}

export interface Fetched {
  readonly records: Uint8Array;
  readonly highWatermark: number;
  /** Where the source's log stops matching the fetched epoch; -1 if it matches. */
  readonly divergingOffset: number;
}

/**
 * Interprets a fetch from the source. It returns the next position with the pieces to append, each of about `pieceBytesMax` at
 * most, or the reason why the copy must stop.
 */
export function afterFetch(position: FetchPosition, fetched: Fetched, pieceBytesMax: number): FetchOutcome {
  const { step, endOffset, lastBatch } = position;
  const { records, highWatermark, divergingOffset } = fetched;
  if (divergingOffset >= 0)
    return diverged(`no longer has the records from offset ${divergingOffset} to ${endOffset - 1}`);
  if (step === "probe") return unchanged(inDoubt(position));
  const first = headerAt(records, 0, endOffset);
  if (first !== undefined && "kind" in first) return first;
  if (step === "copy") return split(position, records, pieceBytesMax);
  assert(lastBatch !== undefined, "a log without batches is compared with the source");
  if (first === undefined) return unchanged(highWatermark < endOffset ? { ...position, step: "probe" } : position);
  // The source has compacted the batch away, so only the epochs can be compared.
  if (first.baseOffset >= endOffset)
    return unchanged({ ...position, step: "copy", lastEpoch: lastBatch.partitionLeaderEpoch || -1 });
  if (!isCopyOf(lastBatch, first)) return diverged(`has other records at offset ${endOffset - 1}`);
  return split({ ...position, step: "copy", lastEpoch: first.partitionLeaderEpoch }, records, pieceBytesMax);
}

/**
 * Handles OFFSET_OUT_OF_RANGE. `source` has the source's log start offset and high watermark, read after that error. `wasEmpty`
 * means that its log ended at offset 0 at some time during the mirroring, so any records below `start` were missed.
 */
export function afterOutOfRange(
  position: FetchPosition,
  source: { start: number; end: number; wasEmpty?: boolean },
): FetchOutcome {
  const { endOffset } = position;
  const { start, end } = source;
  if (end < endOffset) return diverged(`ends at offset ${end}, but this cluster has copied up to ${endOffset}`);
  if (start < endOffset) return unchanged(inDoubt(position));
  if (start === endOffset) return unchanged({ ...position, step: "copy", lastEpoch: -1 });
  if (endOffset > 0 || source.wasEmpty) {
    const message = `The source has deleted offsets ${endOffset} to ${start - 1} before they were copied. Raise its retention, or the mirror's rate.`;
    return { kind: "expired", message };
  }
  // The first copy begins at the source's log start. If the source has no records left, an empty batch moves the local end to
  // the same offset.
  if (start < end) return unchanged({ ...position, firstOffset: start });
  const pieces = [{ expectedEndOffset: 0, records: emptyBatchAt(start - 1, 0), highestEpoch: 0 }];
  return { position: positionAt(start, undefined), pieces, hasGaps: false };
}

/**
 * Skips to `start`, because an application has deleted the records below it after processing them. The markers of the `open`
 * transactions may have been deleted too, so abort markers are written into the gap. The records of those transactions are
 * gone, so aborting loses nothing.
 */
export function afterPurge(
  { endOffset }: FetchPosition,
  { start, open, nowMs }: { start: number; open: readonly Omit<TransactionMarker, "kind">[]; nowMs: number },
): Progress {
  assert(start > endOffset, "a purge moves the end of the copy backwards");
  const batches = open.slice(0, start - endOffset).map((producer, i) =>
    buildControlBatch({
      marker: { kind: "abort", ...producer },
      baseOffset: endOffset + i,
      partitionLeaderEpoch: 0,
      timestamp: nowMs,
    }),
  );
  if (endOffset + batches.length < start) batches.push(emptyBatchAt(start - 1, 0));
  const pieces = batches.map((records, i) => ({ expectedEndOffset: endOffset + i, records, highestEpoch: 0 }));
  return { position: positionAt(start, undefined), pieces, hasGaps: false };
}

function unchanged(position: FetchPosition): Progress {
  return { position, pieces: [], hasGaps: false };
}

function diverged(difference: string): MirrorStop {
  const message = `The source ${difference}. It has truncated its log, as after an unclean leader election.`;
  return { kind: "diverged", message };
}

/** Returns undefined at the end, where a response may have a part of a batch. */
function headerAt(records: Uint8Array, at: number, offset: number): BatchHeader | MirrorStop | undefined {
  const magic = records[at + Layout.magic];
  if (magic !== undefined && magic < 2) {
    const message = `The source's records at offset ${offset} have message format v${magic}, which predates Kafka 0.11. Delete them at the source, or let them expire.`;
    return { kind: "unreadable", message };
  }
  if (records.length - at < HEADER_BYTES) return undefined;
  try {
    const header = readBatchHeader(records, at);
    return header.sizeBytes <= records.length - at ? header : undefined;
  } catch (error) {
    if (!(error instanceof CorruptBatchError)) throw error;
    return { kind: "unreadable", message: `The source's batch at offset ${offset} cannot be read: ${error.message}.` };
  }
}

/**
 * Splits the fetched batches into pieces. A batch that stops the partition does so only after the batches before it have been
 * copied.
 */
function split(position: FetchPosition, records: Uint8Array, pieceBytesMax: number): FetchOutcome {
  let { endOffset, lastBatch } = position;
  const pieces: Piece[] = [];
  let piece = { from: 0, expectedEndOffset: endOffset, highestEpoch: -1 };
  let hasGaps = false;
  let at = 0;
  const endPiece = () => {
    const { from, ...rest } = piece;
    if (at > from) pieces.push({ ...rest, records: records.subarray(from, at) });
    piece = { from: at, expectedEndOffset: endOffset, highestEpoch: -1 };
  };
  for (let header = headerAt(records, at, endOffset); header; header = headerAt(records, at, endOffset)) {
    const isFirst = endOffset === position.endOffset;
    // This is an unreadable batch, or one that begins before the local end. Leading batches that were already copied are
    // skipped.
    if ("kind" in header || header.baseOffset < endOffset) {
      if (!isFirst) break;
      if ("kind" in header) return header;
      if (lastOffset(header) >= endOffset) return diverged(`has other records at offset ${endOffset - 1}`);
      at += header.sizeBytes;
      piece.from = at;
      continue;
    }
    if (at + header.sizeBytes - piece.from > pieceBytesMax) endPiece();
    hasGaps ||= header.baseOffset > endOffset || header.recordCount <= header.lastOffsetDelta;
    piece.highestEpoch = Math.max(piece.highestEpoch, header.partitionLeaderEpoch);
    endOffset = lastOffset(header) + 1;
    lastBatch = header;
    at += header.sizeBytes;
  }
  endPiece();
  if (pieces[0] === undefined) return unchanged(position);
  assert(position.step === "copy", "batches are appended to a log that was not compared with the source");
  assert(pieces[0].expectedEndOffset === position.endOffset, "the first piece does not continue the local log");
  assert(
    lastBatch !== undefined && lastOffset(lastBatch) === endOffset - 1,
    "the position does not end with its last batch",
  );
  return {
    position: { ...position, endOffset, lastBatch, lastEpoch: lastBatch.partitionLeaderEpoch },
    pieces,
    hasGaps,
  };
}
