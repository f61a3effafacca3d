// Finds what a rotation has made of a file, such as access.log.1 or access-2026-03-02.log beside access.log.
import { readdir, stat } from "node:fs/promises";
import { join, parse, resolve } from "node:path";
import type { Access } from "@moldau/connect";

export interface Sibling {
  readonly path: string;
  readonly inode: string;
  readonly modifiedNs: bigint;
  /** What follows the common start of the names. */
  readonly suffix: string;
}

/** The other files whose names start as this one's does, from old to new. */
export async function siblingsOf(file: string, access: Access): Promise<Sibling[]> {
  const { dir, base, name: stem } = parse(resolve(file));
  const siblings: Sibling[] = [];
  for (const name of await readdir(dir).catch(() => [])) {
    if (name === base || !name.startsWith(stem)) continue;
    try {
      const path = await access.path(join(dir, name));
      const status = await stat(path, { bigint: true });
      const suffix = name.slice(stem.length);
      if (status.isFile()) siblings.push({ path, suffix, inode: String(status.ino), modifiedNs: status.mtimeNs });
    } catch {
      // The file was just removed, or it is a link to a folder that is not allowed.
    }
  }
  return siblings.sort((a, b) => Number(a.modifiedNs - b.modifiedNs) || byName(a, b));
}

/** The later files of the same rotation, whose names differ only in their digits. */
export function successorsOf(inode: string, siblings: readonly Sibling[]): Sibling[] {
  const index = siblings.findIndex((each) => each.inode === inode);
  const patternOf = ({ suffix }: Sibling) => suffix.replace(/\d+/g, "0");
  return index < 0 ? [] : siblings.slice(index + 1).filter((each) => patternOf(each) === patternOf(siblings[index]!));
}

/** Orders rotated files from old to new by their suffixes. A later date is newer, and a higher counter is older. */
function byName(a: Sibling, b: Sibling): number {
  return a.suffix.localeCompare(b.suffix, "en", { numeric: true }) * (/\d{4}/.test(a.suffix) ? 1 : -1);
}
