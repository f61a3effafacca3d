import type { Disk } from "@moldau/disk";

/** The files of the quorum cannot be used. The message says which, why, and what to do. */
export class QuorumStorageError extends Error {
  override name = "QuorumStorageError";
}

export const DAMAGE_ADVICE =
  "If other controllers have the metadata, empty this directory and start again; " +
  "in a dynamic quorum, then use `moldau cluster quorum` to remove this voter and add it again. " +
  "Otherwise restore the directory from a backup.";

/** Reports damage that a crash cannot cause. It throws, unless the caller is to remove the files at `paths`, or their damaged parts. */
export type OnDamage = (problem: string, paths: readonly string[]) => Promise<void>;

/** The matching names in a directory, in ascending order. */
export async function namesIn(disk: Disk, directory: string, pattern: RegExp): Promise<string[]> {
  const entries = await disk.list(directory);
  return entries
    .map(({ name }) => name)
    .filter((name) => pattern.test(name))
    .sort();
}

/** Opens a file, and removes its content if it exists. */
export async function openEmpty(disk: Disk, path: string): Promise<number> {
  const file = await disk.open(path, { create: true });
  await disk.truncate(file, 0);
  return file;
}
