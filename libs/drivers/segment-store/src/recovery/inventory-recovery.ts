// Reads the inventory of a log that is being opened, and brings it up to date after recovery. The inventory is a file that
// lists the log's closed segments and damaged ranges, because a lost segment file would otherwise look like the work of
// retention. It has two copies, and a summary in the directory's checkpoint.
import { join } from "node:path";
import { type DirectoryEntry, type Disk, readText } from "@moldau/disk";
import type { OffsetRange } from "../damage/damaged-part";
import {
  deleteInventory,
  formatInventory,
  type Inventory,
  INVENTORY_COPIES,
  inventoryOf,
  missingSegment,
  NO_INVENTORY,
  parseInventory,
  writeInventory,
} from "../damage/inventory-file";
import type { Environment } from "../environment";
import { FileSuffix, segmentFileName, type SegmentFileName } from "../files/file-names";
import type { Segment } from "../segment/segment";
import { type CheckpointedLog, inferInventory } from "./lost-inventory";

export interface FoundFile extends SegmentFileName {
  name: string;
}

interface FoundLog extends CheckpointedLog {
  hasInventories: boolean;
}

/**
 * Returns the stored inventory, or infers one if it was lost. If Kafka or a release without inventories has used the
 * directory last (`hasInventories` is false), a stored one is outdated. The result then lists only the segments that are
 * provably missing.
 */
export async function loadInventory(
  environment: Environment,
  log: FoundLog,
  entries: readonly DirectoryEntry[],
  files: readonly FoundFile[],
): Promise<Inventory> {
  const { disk } = environment;
  const { path, cleanStop, hasInventories, summary } = log;
  const names = new Set(entries.map(({ name }) => name));
  const exists = INVENTORY_COPIES.some((name) => names.has(name));
  if (hasInventories) {
    if (!exists && !summary) return NO_INVENTORY;
    const stored = await readCopies(environment, log, names);
    return stored ? withMissingFirst(stored, files) : inferInventory(environment, log, names, files);
  }
  if (exists) await deleteInventory(disk, path);
  if (!cleanStop) return NO_INVENTORY;
  // A clean stop leaves no index without its segment.
  const bases = files
    .filter(({ kind }) => kind === "index")
    .map(({ baseOffset }) => baseOffset)
    .sort((a, b) => a - b);
  const segments = bases.slice(0, -1).flatMap((from, i) => {
    const name = segmentFileName(from, "log");
    const isMissing = !["", FileSuffix.deleted, FileSuffix.swap].some((suffix) => names.has(name + suffix));
    return isMissing ? missingSegment(from, bases[i + 1]!) : [];
  });
  return { segments, damaged: [] };
}

async function readCopies(
  { disk, emit }: Environment,
  log: FoundLog,
  names: ReadonlySet<string>,
): Promise<Inventory | undefined> {
  let found: Inventory | undefined;
  const texts = new Set<string>();
  for (const name of INVENTORY_COPIES) {
    const path = join(log.path, name);
    const text = names.has(name) ? await readText(disk, path) : "";
    const copy = parseInventory(text);
    // A crash may have followed the deletion of the file, or preceded its first write.
    if (!copy && (names.has(name) || log.cleanStop)) emit({ type: "sideFileDamaged", path });
    found ??= copy;
    texts.add(text);
  }
  return found && { ...found, isSingle: texts.size > 1 };
}

/** Lists the segment at `firstOffset` if only later ones exist, so that it is treated like any other missing segment. */
function withMissingFirst(stored: Inventory, files: readonly FoundFile[]): Inventory {
  const from = stored.firstOffset ?? Infinity;
  const to = files.reduce((min, { kind, baseOffset }) => (kind === "log" ? Math.min(min, baseOffset) : min), Infinity);
  return from < to && to < Infinity ? { ...stored, segments: [missingSegment(from, to)] } : stored;
}

/** Creates an empty file for each listed segment that is missing before the log's end, so that it is treated as a shortened one. */
export async function restoreMissingFiles(
  disk: Disk,
  { path, logStartOffset }: FoundLog,
  inventory: Inventory,
  files: readonly FoundFile[],
): Promise<FoundFile[]> {
  const bases = new Set(files.filter(({ kind }) => kind === "log").map(({ baseOffset }) => baseOffset));
  const lastBase = [...bases].reduce((a, b) => Math.max(a, b), -1);
  const restored: FoundFile[] = [];
  for (const { from, to } of inventory.segments) {
    if (bases.has(from) || from > lastBase || to <= logStartOffset) continue;
    const name = segmentFileName(from, "log");
    await disk.close(await disk.open(join(path, name), { create: true }));
    restored.push({ name, baseOffset: from, kind: "log", temporary: undefined });
  }
  return restored;
}

/** Stores the inventory of the loaded log, if it differs. */
export async function updateInventory(
  disk: Disk,
  stored: Inventory,
  {
    segments,
    recoveryPoint,
    unindexed,
  }: { segments: Segment[]; recoveryPoint: number; unindexed: OffsetRange | undefined },
): Promise<Inventory> {
  const inventory = inventoryOf(segments, recoveryPoint, { unindexed, purgedOffset: stored.purgedOffset });
  const text = formatInventory(inventory);
  if (stored.isInferred || stored.isSingle || text !== formatInventory(stored)) {
    const listsRemoved = (stored.segments.at(-1)?.to ?? 0) > segments.at(-1)!.baseOffset;
    const isOutdated = listsRemoved || (stored.firstOffset !== undefined && segments.length === 1);
    await writeInventory(disk, segments[0]!.directory, { text, isOutdated });
  }
  return inventory;
}
