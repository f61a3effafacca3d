// An inventory is the file that lists a log's segments, so that the loss of one is noticed. If the inventory itself is missing
// or corrupt, this file infers the lost segments from the remaining files, and from the summary (first offset and size) in the
// directory's checkpoint. That summary is exact after a clean stop. After a crash, retention or compaction may have followed
// it.
import { join } from "node:path";
import { type Disk, readText } from "@moldau/disk";
import { lastOffset } from "@moldau/record-batch";
import type { OffsetRange } from "../damage/damaged-part";
import { type Inventory, type InventorySummary, type ListedSegment, missingSegment } from "../damage/inventory-file";
import type { Environment } from "../environment";
import { readEpochs } from "../files/checkpoint-files";
import { FileSuffix, LEADER_EPOCH_FILE, segmentFileName, type SegmentFileName } from "../files/file-names";
import { scanBatches } from "../segment/scan";

export interface CheckpointedLog {
  path: string;
  cleanStop: boolean;
  logStartOffset: number;
  recoveryPoint: number;
  cleanOffset?: number | undefined;
  summary?: InventorySummary | undefined;
}

/** An inventory that lists only what is missing. */
export async function inferInventory(
  environment: Environment,
  log: CheckpointedLog,
  names: ReadonlySet<string>,
  files: readonly SegmentFileName[],
): Promise<Inventory> {
  const bases = basesOf(files.filter(({ kind }) => kind === "log"));
  const gaps = await gapsBetween(environment, log, bases);
  const start = await missingStart(environment.disk, log, names, bases[0] ?? 0);
  // Snapshots and indexes show where the missing segments began. Their records may not fit into a single one.
  const boundaries = basesOf(files);
  const segments = [...start, ...gaps].flatMap((gap): ListedSegment[] => {
    const starts = [gap.from, ...boundaries.filter((offset) => gap.from < offset && offset < gap.to)];
    return starts.map((from, i) => missingSegment(from, starts[i + 1] ?? gap.to));
  });
  return { segments, damaged: [], isInferred: true };
}

function basesOf(files: readonly SegmentFileName[]): number[] {
  return [...new Set(files.map(({ baseOffset }) => baseOffset))].sort((a, b) => a - b);
}

/** Returns the offsets before the first remaining segment, which begins at `to`, unless retention may have deleted them. */
async function missingStart(
  disk: Disk,
  { path, cleanStop, logStartOffset, summary }: CheckpointedLog,
  names: ReadonlySet<string>,
  to: number,
): Promise<OffsetRange[]> {
  if (!summary || summary.firstOffset >= to) return [];
  if (cleanStop) return [{ from: summary.firstOffset, to }];
  // Retention renames the segments, and then removes their leader epochs.
  if (!names.has(LEADER_EPOCH_FILE) || [...names].some((name) => name.endsWith(FileSuffix.deleted))) return [];
  const epochStart = readEpochs(await readText(disk, join(path, LEADER_EPOCH_FILE)))?.[0]?.startOffset ?? to;
  const from = Math.max(summary.firstOffset, epochStart > logStartOffset ? epochStart : 0);
  return epochStart < to ? [{ from, to }] : [];
}

/** The offsets between the last batch of each synced segment and the next segment, unless compaction explains them. */
async function gapsBetween(environment: Environment, log: CheckpointedLog, bases: number[]): Promise<OffsetRange[]> {
  const paths = bases.map((base) => join(log.path, segmentFileName(base, "log")));
  const sizes = await Promise.all(paths.map(async (path) => (await environment.disk.facts(path)).sizeBytes));
  if (sizes.reduce((sum, size) => sum + size, 0) === log.summary?.sizeBytes) return [];
  const isCompacted = log.cleanOffset !== undefined;
  if (isCompacted && !(log.cleanStop && log.summary)) return [];
  const gaps: OffsetRange[] = [];
  for (const [i, to] of bases.slice(1).entries()) {
    if (!log.cleanStop && to > log.recoveryPoint) break;
    let from = bases[i]!;
    const end = await scanBatches(environment, paths[i]!, { from: 0, to: sizes[i]!, verify: true }, ({ header }) => {
      from = Math.max(from, lastOffset(header) + 1);
      return true;
    });
    // The check of the log locates corrupt batches.
    if (end.defect === undefined && from < to) gaps.push({ from, to });
  }
  return gaps;
}
