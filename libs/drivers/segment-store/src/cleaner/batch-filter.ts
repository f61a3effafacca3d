// Decides what compaction keeps of each batch. A marker is the control record that commits or aborts a transaction.
// A round is one compaction of a log. It first collects the newest offset of each key (`collectKeys`), and then filters the
// batches (`filterBatch`). `whenDone(result, next)` calls `next` at once, unless the result is a promise, as it is for a batch
// that is decompressed in a worker.
import {
  emptiedBatch,
  hasDeleteHorizon,
  isControl,
  isTransactionMarker,
  readControlMarker,
  type BatchHeader,
} from "@moldau/record-batch";
import type { AbortedTransaction } from "../files/transaction-index";
import { whenDone, type BatchOpener } from "./batch-opener";
import type { CleanedTransactions, ControlKind } from "./cleaned-transactions";
import type { KeyOffsets } from "./key-offsets";
import type { NewestRecords } from "./newest-records";

/** The last record of an active producer. Source: UnifiedLog.lastRecordsOfActiveProducers. */
export interface ProducerLastRecord {
  producerId: number;
  producerEpoch: number;
  /** The offset is -1 if the producer has no batch in this epoch. */
  lastOffset: number;
}

/** The tombstones and markers that no other replica needs: those below `offset` whose delete horizon was set by `atMs`. */
export interface PurgeLimit {
  offset: number;
  atMs: number;
}

/** The inputs for decisions about batches, the same for a whole round. Times in milliseconds. */
export interface FilterContext {
  keys: KeyOffsets;
  newest: NewestRecords;
  transactions: CleanedTransactions;
  /** The producers, by producer id. */
  producers: ReadonlyMap<number, ProducerLastRecord>;
  /** The end offset of the round (exclusive). */
  endOffset: number;
  nowMs: number;
  deleteRetentionMs: number;
  purgeLimit?: PurgeLimit | undefined;
  onPurged?: (offset: number) => void;
  opener: BatchOpener;
}

export interface FilteredBatch {
  /** What is kept: the unchanged batch, a new one with fewer records, or nothing. */
  kept: "asItIs" | Uint8Array | "nothing";
  recordsKept: number;
  /** An aborted transaction that may still have records, so it is kept in the transaction index. */
  aborted: AbortedTransaction | undefined;
}

const NOTHING = { kept: "nothing", recordsKept: 0 } as const;

/** The kind of the control batch at `at`. Throws CorruptBatchError. */
export function controlKindOf(bytes: Uint8Array, at: number, header: BatchHeader): ControlKind {
  if (header.recordCount === 0) return "empty";
  const marker = readControlMarker(bytes, at, header);
  return isTransactionMarker(marker) ? marker.kind : "other";
}

/**
 * Decides what compaction keeps of a batch:
 * - the newest record of each key, unless it was aborted;
 * - tombstones and markers until their delete horizon, which is set when a round first finds a tombstone, or a marker without records,
 *   and after it while another replica may need them;
 * - the last batch of each active producer and of the round, even if it becomes empty;
 * - everything above `keys.latestOffset`.
 *
 * Throws CorruptBatchError, or what the codec throws.
 * Source: Cleaner.cleanInto, shouldRetainRecord, MemoryRecords.filterTo; KIP-534.
 */
export function filterBatch(
  bytes: Uint8Array,
  at: number,
  header: BatchHeader,
  context: FilterContext,
): FilteredBatch | Promise<FilteredBatch> {
  const { keys, newest, transactions, nowMs } = context;
  const lastOffset = header.baseOffset + header.lastOffsetDelta;
  const control = isControl(header.attributes);
  const horizonMs = hasDeleteHorizon(header.attributes) ? header.baseTimestamp : undefined;

  const ended = control ? transactions.onControl(header, controlKindOf(bytes, at, header)) : undefined;
  const aborted = ended?.keep;
  // This is true for the data of an aborted transaction, and for a marker whose transaction has no records left.
  const mayGo = ended ? ended.mayGo : transactions.onData(header);
  const isExpired = horizonMs !== undefined && horizonMs <= nowMs && mayPurge({ lastOffset, horizonMs }, context);
  const dropsAllRecords = mayGo && (!control || isExpired);
  if (dropsAllRecords && control) context.onPurged?.(lastOffset);
  const keepsEmptyBatch =
    lastOffset + 1 === context.endOffset || isProducersLast(header, lastOffset, context.producers);
  if (dropsAllRecords) return keepsEmptyBatch ? emptied(header, aborted) : { ...NOTHING, aborted };

  // The tombstones of a batch with a delete horizon must be read, because each purge is reported.
  const isCollected = lastOffset <= keys.latestOffset && newest.covers(header.baseOffset) && newest.covers(lastOffset);
  if (isCollected && !control && horizonMs === undefined) {
    const { count, hasTombstones } = newest.within({ first: header.baseOffset, last: lastOffset });
    if (count === 0) return keepsEmptyBatch ? emptied(header, aborted) : { ...NOTHING, aborted };
    if (count === header.recordCount && !hasTombstones) return { kept: "asItIs", recordsKept: count, aborted };
  }

  return context.opener.open(bytes, at, header, (records) => {
    const stays = new Uint8Array(header.recordCount);
    let recordsKept = 0;
    let hasTombstones = false;
    // This marks the records that stay. It always returns true, which continues the iteration.
    const filterRecord = (): boolean => {
      const { offset, keyLength, valueLength } = records;
      const isTombstone = valueLength < 0;
      if (!control && offset <= keys.latestOffset) {
        if (keyLength < 0) return true;
        if (isTombstone && isExpired) {
          context.onPurged?.(offset);
          return true;
        }
        const isOutdated = newest.covers(offset)
          ? !newest.has(offset)
          : offset < keys.get(records.bytes, records.keyStart, keyLength);
        if (isOutdated) return true;
      }
      if (isTombstone) hasTombstones = true;
      stays[records.index] = 1;
      recordsKept++;
      return true;
    };
    return whenDone(context.opener.each(records, filterRecord), () => {
      if (recordsKept === 0) return keepsEmptyBatch ? emptied(header, aborted) : { ...NOTHING, aborted };
      const isObsoleteMarker = control && mayGo;
      const needsHorizon = horizonMs === undefined && (hasTombstones || isObsoleteMarker);
      if (recordsKept === header.recordCount && !needsHorizon) return { kept: "asItIs", recordsKept, aborted };
      const horizon = needsHorizon ? nowMs + context.deleteRetentionMs : undefined;
      const rewritten = context.opener.batches.rewrite(records, stays, horizon);
      return whenDone(rewritten, (kept): FilteredBatch => ({ kept, recordsKept, aborted }));
    });
  });
}

/**
 * Adds the keys of a batch to the table, from offset `from` on, except for aborted records. Returns false if the table is full;
 * it is then complete up to its `latestOffset`. Throws CorruptBatchError, or what the codec throws. Source: Cleaner.buildOffsetMap.
 */
export function collectKeys(
  bytes: Uint8Array,
  at: number,
  header: BatchHeader,
  from: number,
  { keys, newest, transactions, opener }: Pick<FilterContext, "keys" | "newest" | "transactions" | "opener">,
): boolean | Promise<boolean> {
  const lastOffset = header.baseOffset + header.lastOffsetDelta;
  const finishBatch = (fits: boolean): boolean => {
    if (fits && lastOffset >= from) keys.latestOffset = lastOffset;
    return fits;
  };
  if (isControl(header.attributes)) transactions.onControl(header, controlKindOf(bytes, at, header));
  else if (!transactions.onData(header)) {
    return opener.open(bytes, at, header, (records) => {
      const collect = (): boolean => {
        const { offset, keyLength } = records;
        if (keyLength < 0 || offset < from) return true;
        if (keys.isFull) return false;
        // A compressed batch that was stored without validation may have any offset deltas, so an offset does not identify its record.
        if (offset <= keys.latestOffset || offset > lastOffset) newest.abandon();
        newest.add(offset, records.valueLength < 0);
        keys.put(records.bytes, records.keyStart, keyLength, offset);
        return true;
      };
      return whenDone(opener.each(records, collect), finishBatch);
    });
  }
  return finishBatch(true);
}

function mayPurge(batch: { lastOffset: number; horizonMs: number }, context: FilterContext): boolean {
  const { purgeLimit, deleteRetentionMs } = context;
  return (
    !purgeLimit || (batch.lastOffset < purgeLimit.offset && batch.horizonMs <= purgeLimit.atMs + deleteRetentionMs)
  );
}

function emptied(header: BatchHeader, aborted: AbortedTransaction | undefined): FilteredBatch {
  return { kept: emptiedBatch(header), recordsKept: 0, aborted };
}

/** Whether this batch holds an active producer's last sequence number, or is the marker that holds the epoch of one without data. */
function isProducersLast(
  header: BatchHeader,
  lastOffset: number,
  producers: ReadonlyMap<number, ProducerLastRecord>,
): boolean {
  if (header.producerId < 0) return false;
  const last = producers.get(header.producerId);
  if (!last) return false;
  if (last.lastOffset >= 0) return lastOffset === last.lastOffset;
  return isControl(header.attributes) && header.producerEpoch === last.producerEpoch;
}
