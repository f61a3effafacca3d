// A log's `segment-inventory` records what its segment files cannot show. In particular, a missing segment looks like the work of
// retention or compaction. A log that has a single intact segment and no aborted transaction needs no such file.
import { join } from "node:path";
import { type Disk, replaceFile } from "@moldau/disk";
import { crc32c } from "@moldau/record-batch";
import { INVENTORY_FILE } from "../files/file-names";
import type { Segment } from "../segment/segment";
import { isMissing } from "../storage-error";
import { type OffsetRange, rangesOf } from "./damaged-part";

/** A closed and synced segment. Its files have at least these sizes. */
export interface ListedSegment extends OffsetRange {
  sizeBytes: number;
  abortedCount: number;
  /** The CRC of the transaction index. */
  abortedCrc?: number | undefined;
}

/** The facts in an inventory that concern the whole log, and not a single segment. */
export interface InventoryMarks {
  /**
   * The transaction indexes from `from` on may be wrong about records below `to`, because they were built while these offsets
   * were damaged.
   */
  unindexed?: OffsetRange | undefined;
  /** See PartitionLog.purgedOffset. */
  purgedOffset?: number | undefined;
}

export interface Inventory extends InventoryMarks {
  segments: readonly ListedSegment[];
  damaged: readonly OffsetRange[];
  /**
   * The base offset of the first segment, while that is closed and not listed yet. The loss of a later segment leaves a gap, but that of
   * the first one would only raise the log start offset, below which the followers delete their records.
   */
  firstOffset?: number | undefined;
  /** The CRC of the active segment's transaction index. It is exact after a clean stop. */
  activeAbortedCrc?: number | undefined;
  /** The file was missing or corrupt, so nothing confirms the transaction indexes. */
  isInferred?: boolean;
  /** The file's second copy is missing or different. */
  isSingle?: boolean;
}

/** What the directory's checkpoint records about each log that has an inventory, in case that is lost. */
export interface InventorySummary {
  /** The base offset of the first segment. */
  firstOffset: number;
  /** Undefined if the log was damaged. */
  sizeBytes: number | undefined;
}

/**
 * The gaps of a compacted log and `purgedOffset` cannot be inferred, so there are two copies. Between the two writes, either copy
 * is valid.
 */
export const INVENTORY_COPIES: readonly string[] = [INVENTORY_FILE, `${INVENTORY_FILE}.copy`];

export const NO_INVENTORY: Inventory = { segments: [], damaged: [] };

/** Ends a write of the inventory that would wait for space, because retention needs that write before it can free any. */
export class NoSpaceForInventory extends Error {}

/** Builds a log's inventory. It lists the closed segments that end at or below `recoveryPoint`, and so are synced. */
export function inventoryOf(all: readonly Segment[], recoveryPoint: number, marks: InventoryMarks): Inventory {
  const segments = all.flatMap(({ baseOffset: from, sizeBytes, transactions }, i) => {
    const to = all[i + 1]?.baseOffset ?? Infinity;
    const abortedCount = transactions.isDurable ? transactions.count : 0;
    const abortedCrc = transactions.isDurable ? transactions.fileCrc : undefined;
    return to > recoveryPoint ? [] : { from, to, sizeBytes, abortedCount, abortedCrc };
  });
  const { unindexed, purgedOffset } = marks;
  const isFirstUnlisted = segments.length === 0 && all.length > 1 && !all[0]!.isNew;
  return {
    segments,
    damaged: damageOf(all),
    firstOffset: isFirstUnlisted ? all[0]!.baseOffset : undefined,
    unindexed,
    purgedOffset,
    activeAbortedCrc: all.at(-1)?.transactions.fileCrc,
  };
}

/** The entry of a missing segment whose size is unknown. The empty file that replaces it is shorter than this. */
export function missingSegment(from: number, to: number): ListedSegment {
  return { from, to, sizeBytes: 1, abortedCount: 0 };
}

export function damageOf(segments: readonly Segment[], startOffset = 0): OffsetRange[] {
  return rangesOf(
    segments.flatMap(({ damage }) => damage),
    startOffset,
  );
}

export function needsRepair(segments: readonly Segment[], { unindexed }: InventoryMarks): boolean {
  return unindexed !== undefined || segments.some(({ damage }) => damage.length > 0);
}

/** One line of JSON, and one with its CRC. Empty if there is nothing to record. */
export function formatInventory(inventory: Inventory): string {
  const { segments, damaged, firstOffset, unindexed, purgedOffset, activeAbortedCrc } = inventory;
  const namesSegments = segments.length + damaged.length > 0 || firstOffset !== undefined;
  if (!namesSegments && !unindexed && !purgedOffset && activeAbortedCrc === undefined) return "";
  const json = JSON.stringify({ segments, damaged, firstOffset, unindexed, purgedOffset, activeAbortedCrc });
  return `${json}\n${checksumOf(json)}\n`;
}

/** Returns undefined if the file is corrupt. */
export function parseInventory(text: string): Inventory | undefined {
  const [json = "", checksum] = text.split("\n");
  return json !== "" && checksum === String(checksumOf(json)) ? (JSON.parse(json) as Inventory) : undefined;
}

/** Returns false if the disk is full. The old file is then deleted if it `isOutdated`: it lists a segment that is being removed. */
export async function writeInventory(
  disk: Disk,
  directory: string,
  { text, isOutdated }: { text: string; isOutdated: boolean },
): Promise<boolean> {
  try {
    if (text === "") await deleteInventory(disk, directory);
    else {
      for (const name of INVENTORY_COPIES)
        await replaceFile(disk, join(directory, name), text, { syncDirectory: false });
      await disk.syncDirectory(directory);
    }
    return true;
  } catch (error) {
    if (!(error instanceof NoSpaceForInventory)) throw error;
    if (isOutdated) await deleteInventory(disk, directory);
    return false;
  }
}

export async function deleteInventory(disk: Disk, directory: string): Promise<void> {
  for (const name of INVENTORY_COPIES) {
    await disk.unlink(join(directory, name)).catch((error: unknown) => {
      if (!isMissing(error)) throw error;
    });
  }
  await disk.syncDirectory(directory);
}

export function checksumOf(text: string): number {
  const bytes = Buffer.from(text);
  return crc32c(bytes, 0, bytes.length);
}
