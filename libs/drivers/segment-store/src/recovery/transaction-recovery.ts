// Gives each segment of a log that is being opened its index of aborted transactions. A `read_committed` consumer
// receives every record that this index does not cover, so a lost or wrong `.txnindex` file would expose aborted records.
//
// A segment without aborted transactions has no such file, so a missing file proves nothing. The log's inventory
// (`inventory-file.ts`) therefore records the number of entries and the CRC of each. A file is used only if recovery did
// not have to read its segment, it is well-formed, and it matches the inventory. Otherwise the index is rebuilt from the
// batches. If the inventory itself was lost, nothing confirms the files, and all indexes are rebuilt.
//
// An entry begins at its transaction's first offset, which may be in an earlier segment. A rebuild thus starts at the
// newest producer snapshot before the segment, which lists the transactions that were open there.
// Source: LogLoader, LogSegment.recover, TransactionIndex.sanityCheck.
import { type OffsetRange, rangesOf, spanOf } from "../damage/damaged-part";
import type { Inventory, ListedSegment } from "../damage/inventory-file";
import type { Environment } from "../environment";
import { endOfTransaction, OpenTransactions } from "../segment/open-transactions";
import { scanBatches, type RecoveredSegment } from "../segment/scan";
import type { Segment } from "../segment/segment";
import { floorSegment } from "../segment/segment-list";
import type { SnapshotFiles } from "../files/snapshot-files";
import { TransactionIndex } from "../files/transaction-index";

interface LoadedSegments {
  segments: readonly Segment[];
  logEndOffset: number;
  /** What recovery has found in the segments that it had to read, because they may not have been synced. */
  read: ReadonlyMap<Segment, RecoveredSegment>;
  /** Base offsets that have a `.txnindex`. */
  indexed: ReadonlySet<number>;
  snapshots: SnapshotFiles;
  /** The segments of `stored`, by base offset. */
  listed: ReadonlyMap<number, ListedSegment>;
  /** The inventory on the disk. It `isInferred` if its file was lost. */
  stored: Inventory;
}

/**
 * Loads or rebuilds the index of each segment. Returns the damaged offsets that a rebuild could not read, if any. The
 * caller must store them in the inventory as `unindexed`, so that the indexes are rebuilt again after the repair.
 */
export async function loadTransactions(
  environment: Environment,
  loaded: LoadedSegments,
): Promise<OffsetRange | undefined> {
  const { segments, indexed, read, snapshots } = loaded;
  const toRebuild = new Set<Segment>();
  for (const [i, segment] of segments.entries()) {
    const { baseOffset, transactions } = segment;
    const found = read.get(segment);
    // A rebuild is exact only if it knows which transactions were open at the segment's beginning.
    const isOpenKnown = snapshots.offsets.some((offset) => offset <= baseOffset) || segments[0]!.baseOffset === 0;
    // The file of a closed segment is better than an inexact rebuild, even if recovery has read the segment.
    const prefersFile = !isOpenKnown && segment !== segments.at(-1) && indexed.has(baseOffset);
    if (found && !prefersFile) {
      if (indexed.has(baseOffset)) transactions.noteStaleFile();
      if (found.hasAborts || segment.damage.length > 0) toRebuild.add(segment);
      // The index is empty, so this deletes a stale file.
      else await transactions.writeOut(environment, { sync: true });
    } else if (indexed.has(baseOffset)) {
      const bytes = await environment.disk.readFile(transactions.path);
      const index = new TransactionIndex(bytes);
      const endOffset = segments[i + 1]?.baseOffset ?? loaded.logEndOffset;
      const defect = index.defect(bytes.length, { baseOffset, endOffset });
      if (defect === undefined) transactions.noteFile(index);
      else {
        transactions.noteStaleFile();
        toRebuild.add(segment);
        environment.emit({ type: "indexRebuilt", path: segment.logPath, defect: `${transactions.path}: ${defect}` });
      }
    }
    if (toRebuild.has(segment) || matchesInventory(loaded, segment)) continue;
    toRebuild.add(segment);
    if (!loaded.stored.isInferred) environment.emit({ type: "sideFileDamaged", path: transactions.path });
  }
  const skipped = toRebuild.size > 0 ? await rebuildTransactionIndexes(environment, loaded, toRebuild) : undefined;
  const anyWritten =
    toRebuild.size > 0 || segments.some((segment) => read.has(segment) && indexed.has(segment.baseOffset));
  if (anyWritten) await environment.disk.syncDirectory(segments[0]!.directory);
  return skipped;
}

/**
 * Whether a segment's transaction index agrees with the inventory. The inventory has no CRC, and counts no entries, for an
 * index that was not durable when it was written. Its count is therefore a minimum, and a missing CRC matches any file. The
 * CRC of the active segment is exact only after a clean stop; after a crash, recovery has read that segment instead.
 */
function matchesInventory({ segments, read, listed, stored }: LoadedSegments, segment: Segment): boolean {
  const { count, fileCrc } = segment.transactions;
  if (stored.isInferred) return false;
  if (segment === segments.at(-1)) return read.has(segment) || fileCrc === (stored.activeAbortedCrc ?? fileCrc);
  const entry = listed.get(segment.baseOffset);
  return count >= (entry?.abortedCount ?? 0) && fileCrc === (entry?.abortedCrc ?? fileCrc);
}

/** Rebuilds the indexes of `toRebuild`, which is in ascending order. Returns the damaged offsets that it could not read. */
export async function rebuildTransactionIndexes(
  environment: Environment,
  { segments, snapshots }: Pick<LoadedSegments, "segments" | "snapshots">,
  toRebuild: ReadonlySet<Segment>,
): Promise<OffsetRange | undefined> {
  const [first] = toRebuild;
  const last = segments.findLastIndex((segment) => toRebuild.has(segment));
  const snapshot = await snapshots.latest(first!.baseOffset);
  const from = snapshot?.offset ?? segments[0]!.baseOffset;
  const open = new OpenTransactions(snapshot?.entries ?? []);
  let skipped: OffsetRange | undefined;
  for (const segment of segments.slice(floorSegment(segments, from), last + 1)) {
    const { transactions, damage } = segment;
    const index = new TransactionIndex();
    const isRebuilt = toRebuild.has(segment);
    const { offset: offsetIndex } = await segment.indexesOf(environment);
    const range = { from: offsetIndex.lookup(from).position, to: segment.sizeBytes, verify: true, damage };
    const end = await scanBatches(environment, segment.logPath, range, (batch) => {
      if (batch.header.baseOffset < from) return true;
      const aborted = open.add(batch.header, endOfTransaction(batch));
      if (aborted && isRebuilt) index.append(aborted);
      return true;
    });
    // Damage that is not located yet may be anywhere in the segment.
    const whole = {
      from: segment.baseOffset,
      to: segments[segments.indexOf(segment) + 1]?.baseOffset ?? Number.MAX_SAFE_INTEGER,
    };
    skipped = spanOf(skipped, ...(end.defect === undefined ? rangesOf(damage, from) : [whole]));
    if (!isRebuilt) continue;
    transactions.replace(environment, index);
    await transactions.writeOut(environment, { sync: true });
    // Only the active segment keeps its index in memory.
    if (segment !== segments.at(-1)) transactions.release(environment);
  }
  return skipped;
}
