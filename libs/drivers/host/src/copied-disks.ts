/**
 * Recognizes a file-level backup without the bucket. Its contents cannot show that the cluster has run since, but a copy
 * of a file is another file. So each start creates a file that contains its own identity.
 */
import { join } from "node:path";
import { type Disk, readText, writeFile } from "@moldau/disk";
import { UsageError } from "./process/process-life";

export interface NodeDirectories {
  readonly disk: Disk;
  /** The roles of one process may share a directory. */
  readonly role: "broker" | "controller";
  readonly directories: readonly string[];
}

const pathsOf = ({ role, directories }: NodeDirectories) =>
  directories.map((directory) => join(directory, `.moldau_original_${role}`));

/**
 * Returns whether a directory was copied since the last start. `readBucket` is called only in that case.
 * @throws UsageError if `readBucket` rejects, because the node might accept records at offsets that the bucket already has
 */
export async function checkCopiedDisks(node: NodeDirectories, readBucket: () => Promise<unknown>): Promise<boolean> {
  const copies: string[] = [];
  for (const path of pathsOf(node)) if (await isCopy(node.disk, path)) copies.push(path);
  if (copies.length === 0) return false;
  await readBucket().catch((error: unknown) => {
    throw new UsageError(
      `this ${node.role}'s data is a copy, which must be compared with the bucket, but the bucket cannot be read: ` +
        `${(error as Error).message}. Start again when the store works. If the cluster has not run since the copy was made, ` +
        `you can skip the comparison by deleting ${copies.join(" and ")}`,
    );
  });
  return true;
}

export async function hasCopiedDisks(node: NodeDirectories): Promise<boolean> {
  for (const path of pathsOf(node)) if (await isCopy(node.disk, path).catch(() => false)) return true;
  return false;
}

/** Call this when the directories exist. A failure is ignored: without the file, a copy counts as a restart. */
export async function markOriginalDisks(node: NodeDirectories): Promise<void> {
  for (const path of pathsOf(node)) await mark(node.disk, path).catch(() => undefined);
}

async function mark(disk: Disk, path: string): Promise<void> {
  // A backup that is copied over the directory keeps the identity of the file that it overwrites.
  await disk.unlink(path).catch(() => undefined);
  await writeFile(disk, path, new Uint8Array(), false);
  const { identity } = await disk.facts(path);
  await writeFile(disk, path, Buffer.from(`${identity}\n`), false);
  // Without statx, libuv reports the time of the last change as the time of creation.
  if (await isCopy(disk, path)) await disk.unlink(path);
}

async function isCopy(disk: Disk, path: string): Promise<boolean> {
  // A power failure may have left the file incomplete.
  const written = /^([\d-]+)\n$/.exec(await readText(disk, path).catch(() => ""))?.[1];
  return written !== undefined && written !== (await disk.facts(path)).identity;
}
