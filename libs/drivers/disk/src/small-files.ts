import { dirname } from "node:path";
import type { Disk } from "./disk";
import { errnoOf } from "./errno";

/**
 * Replaces a small file so that after a crash either the old or the new content is there: temporary file, fdatasync, rename,
 * directory sync. Source: CheckpointFile.write.
 */
export async function replaceFile(
  disk: Disk,
  path: string,
  content: string | Uint8Array,
  options: { syncDirectory: boolean } = { syncDirectory: true },
): Promise<void> {
  const bytes = typeof content === "string" ? Buffer.from(content, "utf8") : content;
  const temporary = `${path}.tmp`;
  const descriptor = await disk.open(temporary, { create: true });
  try {
    await disk.truncate(descriptor, 0);
    await disk.write(descriptor, [bytes], 0);
    await disk.sync(descriptor);
  } finally {
    await disk.close(descriptor);
  }
  await disk.rename(temporary, path);
  if (options.syncDirectory) await syncName(disk, path);
}

/** Makes the name of a file durable, also on Windows, which cannot sync a directory but syncs a file's name with the file. */
export async function syncName(disk: Disk, path: string): Promise<void> {
  if (disk.rules?.syncsDirectories !== false) return disk.syncDirectory(dirname(path));
  const descriptor = await disk.open(path);
  try {
    await disk.sync(descriptor);
  } finally {
    await disk.close(descriptor);
  }
}

/** Writes a small file in place. With `sync`, its content is durable when this resolves; a new file also needs `syncName`. */
export async function writeFile(disk: Disk, path: string, bytes: Uint8Array, sync: boolean): Promise<void> {
  const descriptor = await disk.open(path, { create: true });
  try {
    await disk.write(descriptor, [bytes], 0);
    await disk.truncate(descriptor, bytes.length);
    if (sync) await disk.sync(descriptor);
  } finally {
    await disk.close(descriptor);
  }
}

export async function readText(disk: Disk, path: string): Promise<string> {
  return Buffer.from(await disk.readFile(path)).toString("utf8");
}

/**
 * Creates a directory, and missing parents, so that a power cut does not remove it: a name is durable only when its directory is
 * synced. Parents that this process may not read are left as they are.
 */
export async function makeDurableDirectory(disk: Disk, path: string): Promise<void> {
  const isThere = await disk.list(path).then(
    () => true,
    () => false,
  );
  if (isThere) return;
  const parent = dirname(path);
  if (parent !== path) await makeDurableDirectory(disk, parent);
  await disk.makeDirectory(path);
  if (parent === path) return;
  await disk.syncDirectory(parent).catch((error: unknown) => {
    if (errnoOf(error) !== "EACCES" && errnoOf(error) !== "EPERM") throw error;
  });
}
