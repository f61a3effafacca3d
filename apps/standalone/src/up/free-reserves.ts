import { join } from "node:path";
import { nodeDisk, RESERVE_FILE_PREFIX } from "@moldau/disk";

/** Enough for the files in `run`: locks, process ids, addresses and settings. */
const NEEDED_BYTES = 256 * 1024;

/** On a full disk, deletes the reserve files of the nodes: `moldau up` writes some files of its own before the nodes start. */
export async function freeReservesIfFull(dataDir: string): Promise<void> {
  const space = await nodeDisk.space(dataDir).catch(() => undefined);
  if (space === undefined || space.totalBytes === 0 || space.usableBytes >= NEEDED_BYTES) return;
  for (const node of await nodeDisk.list(dataDir)) {
    const directory = join(dataDir, node.name);
    for (const { name } of await nodeDisk.list(directory).catch(() => [])) {
      if (name.startsWith(RESERVE_FILE_PREFIX)) await nodeDisk.unlink(join(directory, name));
    }
  }
}
