/**
 * A file in a partition's directory while its compacted log is downloaded. After a crash, nothing else distinguishes a partial
 * download from a complete log whose high watermark was never checkpointed, and only the former may wait for the store.
 */
import { join } from "node:path";
import { type Disk, isMissing, replaceFile } from "@moldau/disk";
import type { PartitionLog } from "@moldau/segment-store";

const pathOf = ({ path }: PartitionLog) => join(path, "remote-download");

export function beginDownload(disk: Disk, log: PartitionLog): Promise<void> {
  return replaceFile(disk, pathOf(log), "");
}

export function endDownload(disk: Disk, log: PartitionLog): Promise<void> {
  return disk.unlink(pathOf(log));
}

export async function hasInterruptedDownload(disk: Disk, log: PartitionLog): Promise<boolean> {
  // A download raises the high watermark last.
  if (log.logEndOffset === 0 || log.highWatermark > log.logStartOffset) return false;
  return disk.facts(pathOf(log)).then(
    () => true,
    (error: unknown) => !isMissing(error),
  );
}
