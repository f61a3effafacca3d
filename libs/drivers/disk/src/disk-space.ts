import { stat, statfs } from "node:fs/promises";
import type { DiskSpace } from "./disk";

/** The size of the file system at `path`, and how much this user may still write there. */
export async function spaceOf(path: string): Promise<DiskSpace> {
  // Blocks are counted in `frsize`, not in `bsize`, the preferred size of a transfer. On FUSE and virtiofs these are 4 KiB and 1 MiB.
  const [{ frsize, blocks, bfree, bavail }, { dev: device }] = await Promise.all([statfs(path), stat(path)]);
  const reservedBytes = Math.max(0, bfree - bavail) * frsize;
  return { totalBytes: blocks * frsize, usableBytes: bavail * frsize, reservedBytes, device };
}
