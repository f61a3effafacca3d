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
  /** The segments that recovery has read. The files of the others are intact. */
  read: ReadonlyMap<Segment, RecoveredSegment>;
  /** Base offsets that have a `.txnindex`. */
  indexed: ReadonlySet<number>;
  snapshots: SnapshotFiles;
  /** By base offset. */
  listed: ReadonlyMap<number, ListedSegment>;
  stored: Inventory;
}

/**
 * Loads the aborted transactions of each segment: from its index file if that is intact, else from the batches, if any transaction was
 * aborted. For that, the transactions that were open at the beginning of the segment must be known: they are found from the newest producer
 * snapshot before it and the batches in between. Returns the offsets that it had to skip.
 * Source: LogLoader, LogSegment.recover, TransactionIndex.sanityCheck.
 */
export async function loadTransactions(
  environment: Environment,
  loaded: LoadedSegments,
): Promise<OffsetRange | undefined> {
  const { segments, indexed, read, snapshots } = loaded;
  const unknown = new Set<Segment>();
  for (const [i, segment] of segments.entries()) {
    const { baseOffset, transactions } = segment;
    const found = read.get(segment);
    // If the transactions that were open at the segment's beginning are unknown, the existing file of a closed segment is used.
    const isOpenKnown = snapshots.offsets.some((offset) => offset <= baseOffset) || segments[0]!.baseOffset === 0;
    if (found && (isOpenKnown || segment === segments.at(-1) || !indexed.has(baseOffset))) {
      if (indexed.has(baseOffset)) transactions.noteStaleFile();
      if (found.hasAborts || segment.damage.length > 0) unknown.add(segment);
      else await transactions.writeOut(environment, { sync: true });
    } else if (indexed.has(baseOffset)) {
      const bytes = await environment.disk.readFile(transactions.path);
      const index = new TransactionIndex(bytes);
      const endOffset = segments[i + 1]?.baseOffset ?? loaded.logEndOffset;
      const defect = index.defect(bytes.length, { baseOffset, endOffset });
      if (defect === undefined) transactions.noteFile(index);
      else {
        transactions.noteStaleFile();
        unknown.add(segment);
        environment.emit({ type: "indexRebuilt", path: segment.logPath, defect: `${transactions.path}: ${defect}` });
      }
    }
    if (unknown.has(segment) || matchesInventory(loaded, segment)) continue;
    unknown.add(segment);
    if (!loaded.stored.isInferred) environment.emit({ type: "sideFileDamaged", path: transactions.path });
  }
  const skipped = unknown.size > 0 ? await readTransactions(environment, loaded, unknown) : undefined;
  const anyWritten =
    unknown.size > 0 || segments.some((segment) => read.has(segment) && indexed.has(segment.baseOffset));
  if (anyWritten) await environment.disk.syncDirectory(segments[0]!.directory);
  return skipped;
}

function matchesInventory({ segments, read, listed, stored }: LoadedSegments, segment: Segment): boolean {
  const { count, fileCrc } = segment.transactions;
  if (stored.isInferred) return false;
  if (segment === segments.at(-1)) return read.has(segment) || fileCrc === (stored.activeAbortedCrc ?? fileCrc);
  const entry = listed.get(segment.baseOffset);
  return count >= (entry?.abortedCount ?? 0) && fileCrc === (entry?.abortedCrc ?? fileCrc);
}

/** Builds the transaction indexes of these segments from the batches. Returns the offsets that it had to skip. */
export async function readTransactions(
  environment: Environment,
  { segments, snapshots }: Pick<LoadedSegments, "segments" | "snapshots">,
  unknown: ReadonlySet<Segment>,
): Promise<OffsetRange | undefined> {
  const [first] = unknown;
  const last = segments.findLastIndex((segment) => unknown.has(segment));
  const snapshot = await snapshots.latest(first!.baseOffset);
  const from = snapshot?.offset ?? segments[0]!.baseOffset;
  const open = new OpenTransactions(snapshot?.entries ?? []);
  let skipped: OffsetRange | undefined;
  for (const segment of segments.slice(floorSegment(segments, from), last + 1)) {
    const { transactions, damage } = segment;
    const index = new TransactionIndex();
    const isUnknown = unknown.has(segment);
    const { offset } = await segment.indexesOf(environment);
    const range = { from: offset.lookup(from).position, to: segment.sizeBytes, verify: true, damage };
    const end = await scanBatches(environment, segment.logPath, range, (batch) => {
      if (batch.header.baseOffset < from) return true;
      const aborted = open.add(batch.header, endOfTransaction(batch));
      if (aborted && isUnknown) index.append(aborted);
      return true;
    });
    // Damage that is not located yet may be anywhere in the segment.
    const whole = {
      from: segment.baseOffset,
      to: segments[segments.indexOf(segment) + 1]?.baseOffset ?? Number.MAX_SAFE_INTEGER,
    };
    skipped = spanOf(skipped, ...(end.defect === undefined ? rangesOf(damage, from) : [whole]));
    if (!isUnknown) continue;
    transactions.replace(environment, index);
    await transactions.writeOut(environment, { sync: true });
    if (segment !== segments.at(-1)) transactions.release(environment);
  }
  return skipped;
}
