// Copies a log to a future log in another log directory (KIP-113). This file calls the future log "the copy".
import { readBatchHeader } from "@moldau/record-batch";
import { endOfTransaction } from "../segment/open-transactions";
import type { PartitionLog } from "./partition-log";
import { partsOf } from "./parts";
import type { AppendPart } from "../segment/segment";

/** The result of a copy step. */
export interface CopyStep {
  copiedBytes: number;
  /** The copy has everything that was written when the step began. */
  caughtUp: boolean;
}

/**
 * Call this on a copy that was interrupted by a restart. If a part of it may not have been synced, the copy is truncated to the beginning
 * of that segment: without the producers' state, recovery cannot rebuild the segment's transaction index.
 */
export async function rewindCopy(copy: PartitionLog): Promise<void> {
  if (copy.recoveryPoint >= copy.logEndOffset) return;
  await copy.truncateTo(copy.segmentOffsetOf(copy.recoveryPoint));
}

/**
 * Copies the next part of a log to its copy in another directory: truncates the copy where it diverges (by leader epochs), appends about
 * `maxBytes` of batches, and updates the log start offset. The copy's segments have the same base offsets as the log's.
 * Source: ReplicaAlterLogDirsThread, AbstractFetcherThread.
 */
export async function copyStep(log: PartitionLog, copy: PartitionLog, maxBytes: number): Promise<CopyStep> {
  const wanted = log.writtenOffset;
  if (copy.logStartOffset > log.logStartOffset || copy.logEndOffset < log.logStartOffset) {
    await copy.truncateFullyAndStartAt(log.logStartOffset);
  }
  await truncateWhereDiverging(log, copy);
  let copiedBytes = 0;
  if (copy.logEndOffset < log.writtenOffset) {
    const { replacements } = log;
    const read = await log.read({
      fetchOffset: copy.logEndOffset,
      maxBytes,
      upToOffset: Infinity,
      atLeastOne: true,
      verify: true,
    });
    try {
      for (const chunk of read.chunks) if (!(await appendToCopy(log, copy, chunk, replacements))) break;
    } finally {
      read.release();
    }
    copiedBytes = read.sizeBytes;
  }
  copy.config = log.config;
  copy.highWatermark = Math.max(copy.logStartOffset, Math.min(log.highWatermark, copy.logEndOffset));
  await copy.advanceLogStartOffset(Math.min(log.logStartOffset, copy.logEndOffset));
  return { copiedBytes, caughtUp: copy.logEndOffset >= wanted };
}

/** Copies the producer snapshots, which a recovery needs to rebuild the transaction index, and `purgedOffset`. */
export async function copyProducerSnapshots(log: PartitionLog, copy: PartitionLog): Promise<void> {
  await copy.notePurged(log.purgedOffset);
  const snapshots = [];
  for (let upTo = copy.logEndOffset; upTo >= 0;) {
    const snapshot = await log.latestProducerSnapshot(upTo);
    if (!snapshot) break;
    snapshots.unshift(snapshot);
    upTo = snapshot.offset - 1;
  }
  for (const { offset, entries } of snapshots) await copy.writeProducerSnapshot(offset, entries);
}

/** Removes records from the copy whose leader epoch the log does not have, or that are beyond the epoch's end in the log. */
async function truncateWhereDiverging(log: PartitionLog, copy: PartitionLog): Promise<void> {
  for (;;) {
    const latest = copy.leaderEpochs.latest();
    if (!latest) break;
    const { epoch, endOffset } = log.endOffsetForEpoch(latest.epoch);
    if (epoch === latest.epoch) {
      if (copy.logEndOffset > endOffset) await copy.truncateTo(endOffset);
      break;
    }
    await copy.truncateTo(latest.startOffset);
  }
  if (copy.logEndOffset > log.logEndOffset) await copy.truncateTo(log.logEndOffset);
}

/**
 * Appends batches to the copy. Returns false if compaction has replaced segments since the read began: the log's transaction index may lack
 * aborted transactions of these batches, so the rest has to be read again.
 */
async function appendToCopy(
  log: PartitionLog,
  copy: PartitionLog,
  chunk: Uint8Array,
  replacements: number,
): Promise<boolean> {
  let parts: AppendPart[] = [];
  let endOffset = copy.logEndOffset;
  const written: Promise<void>[] = [];
  const flush = (): void => {
    if (parts.length > 0) written.push(Promise.resolve(copy.append(parts)));
    parts = [];
  };
  for (const part of partsOf(chunk)) {
    if (part.lastOffset < endOffset) continue;
    if (part.baseOffset < endOffset) {
      // The log start offset is inside the first batch (DeleteRecords).
      await copy.truncateFullyAndStartAt(part.baseOffset);
    }
    const header = readBatchHeader(part.bytes, 0);
    if (endOfTransaction({ header, bytes: part.bytes, at: 0 }) === "abort") {
      const marker = { from: part.baseOffset, to: part.baseOffset + 1 };
      const aborted = await log.abortedTransactions(marker);
      if (log.replacements !== replacements) break;
      part.aborted = aborted.find(
        ({ producerId, lastOffset }) => producerId === header.producerId && lastOffset === part.baseOffset,
      );
    }
    // This batch begins a segment of the log, so the copy begins one too.
    if (log.segmentOffsetOf(part.baseOffset) >= endOffset) {
      flush();
      copy.roll();
    }
    parts.push(part);
    endOffset = part.lastOffset + 1;
  }
  flush();
  await Promise.all(written);
  return log.replacements === replacements;
}
