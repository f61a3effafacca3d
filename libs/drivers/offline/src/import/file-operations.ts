import { constants } from "node:fs";
import * as fs from "node:fs/promises";
import { dirname, join } from "node:path";
import { nodeDisk } from "@moldau/disk";
import { OfflineError } from "../errors";

/** How a closed segment is transferred: cloning and linking cost nothing, copying does. */
export type TransferMethod = "clone" | "link" | "copy";

/** File system operations, which may be unsupported. */
export interface FileOperations {
  /** Copy-on-write clone (XFS, Btrfs, APFS). Rejects where unsupported. */
  clone(from: string, to: string): Promise<void>;
  /** Hard link. Rejects across file systems, and where unsupported (FAT, some network file systems). */
  link(from: string, to: string): Promise<void>;
  /** Free space for this user. */
  freeBytes(directory: string): Promise<number>;
}

export const nodeFileOperations: FileOperations = {
  clone: (from, to) => fs.copyFile(from, to, constants.COPYFILE_FICLONE_FORCE | constants.COPYFILE_EXCL),
  link: (from, to) => fs.link(from, to),
  freeBytes: async (directory) => (await nodeDisk.space(directory)).usableBytes,
};

const TRIAL = ".trial";

/**
 * The first of `wanted` that works from this file to `directory`, found by trying it, since no system call reports it; "copy"
 * always works. Removes the trial file.
 */
export async function transferMethodOf(
  from: string,
  directory: string,
  wanted: readonly Exclude<TransferMethod, "copy">[],
  operations: FileOperations,
): Promise<TransferMethod> {
  const to = join(directory, TRIAL);
  for (const method of wanted) {
    try {
      await operations[method](from, to);
      return method;
    } catch {
      // Try the next one.
    } finally {
      await fs.rm(to, { force: true });
    }
  }
  return "copy";
}

/** Space for the directories and files of a new cluster besides the copied data. */
const SPARE_BYTES = 16 * 1024 * 1024;

/** @throws OfflineError if there is not enough space for `bytes` below `directory` */
export async function requireSpace(directory: string, bytes: number, operations: FileOperations): Promise<void> {
  const free = await operations.freeBytes(directory);
  if (free >= bytes + SPARE_BYTES) return;
  throw new OfflineError(
    `${dirname(directory)} has ${bytesText(free)} free, and ${bytesText(bytes + SPARE_BYTES)} are needed; ` +
      "free some space, or choose another --data-dir: " +
      "on the same file system as Kafka's directories, closed segments need no space (--link)",
  );
}

/** "1.5 GiB". */
export function bytesText(bytes: number): string {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  let unit = 0;
  let value = bytes;
  for (; value >= 1024 && unit < units.length - 1; unit++) value /= 1024;
  return `${unit === 0 ? value : value.toFixed(1)} ${units[unit]}`;
}
