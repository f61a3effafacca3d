// Kafka's format of `leader-epoch-checkpoint` has no room for a checksum, so the name of an empty file beside it holds one. A name
// needs no sync of its own, and a start finds it without a read. Kafka ignores that file.
import { join } from "node:path";
import { type DirectoryEntry, type Disk, replaceFile } from "@moldau/disk";
import { checksumOf } from "../damage/inventory-file";
import { LEADER_EPOCH_FILE } from "./file-names";

const PREFIX = "leader-epoch-crc-";

export function epochChecksumName(text: string): string {
  return `${PREFIX}${checksumOf(text)}`;
}

/** There is at most one, unless a power failure has undone a deletion. */
export function epochChecksumsIn(files: readonly DirectoryEntry[]): string[] {
  return files.map(({ name }) => name).filter((name) => name.startsWith(PREFIX));
}

export async function addEpochChecksum(disk: Disk, directory: string, text: string): Promise<void> {
  await disk.close(await disk.open(join(directory, epochChecksumName(text)), { create: true }));
}

/** Deletes the old checksum first, so that an interrupted write leaves no checksum instead of a wrong one. */
export async function writeEpochFile(
  disk: Disk,
  directory: string,
  text: string,
  options?: { syncDirectory: boolean },
): Promise<void> {
  for (const name of epochChecksumsIn(await disk.list(directory))) await disk.unlink(join(directory, name));
  await replaceFile(disk, join(directory, LEADER_EPOCH_FILE), text, options);
  await addEpochChecksum(disk, directory, text);
}
