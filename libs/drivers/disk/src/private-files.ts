// Keeps stored data from the other users of a machine, because Kafka's ACLs do not apply to files. Whatever a `Disk` creates has
// these modes, and each directory that a process locks is closed, which also covers the files that are already in it.
import { chmodSync, lstatSync, mkdirSync, readdirSync, type Stats, statSync } from "node:fs";
import { join } from "node:path";

export const PRIVATE_FILE_MODE = 0o600;
export const PRIVATE_DIRECTORY_MODE = 0o700;

const GROUP = 0o070;
const GROUP_READS = 0o040;
const OTHERS = 0o007;
/** A directory with this bit is meant for its group. Kubernetes sets it on the volumes of a pod with `fsGroup`. */
const SETGID = 0o2000;
/** A directory with this bit, such as /tmp, is meant for all users. */
const STICKY = 0o1000;

/** Creates a directory and its missing parents for this user alone, or closes an existing one. */
export function makePrivateDirectory(path: string): void {
  mkdirSync(path, { recursive: true, mode: PRIVATE_DIRECTORY_MODE });
  makePrivate(path);
}

/**
 * Closes a file or directory that is open to all users. One that is open only to a group was shared on purpose, and stays so.
 * The root of a volume often belongs to another user, and then its entries are closed instead. It does nothing on Windows, where
 * files inherit the access list of their folder, and on file systems without modes.
 */
export function makePrivate(path: string): void {
  const user = process.geteuid?.();
  if (user === undefined) return;
  attempt(() => {
    const stats = statSync(path);
    if ((stats.mode & OTHERS) === 0 || stats.mode & STICKY) return;
    const keepsGroup = stats.isDirectory() && (stats.mode & SETGID) !== 0;
    const close = (each: string, found: Stats) => {
      // Only what this user owns is changed, so that it cannot lock itself out. A device, such as /dev/stderr, is no stored data.
      if (found.uid !== user || (found.mode & OTHERS) === 0 || !(found.isFile() || found.isDirectory())) return;
      chmodSync(each, found.mode & 0o7777 & ~(keepsGroup ? OTHERS : GROUP | OTHERS));
    };
    if (stats.uid === user || !stats.isDirectory()) return close(path, stats);
    for (const entry of readdirSync(path).map((name) => join(path, name)))
      attempt(() => close(entry, lstatSync(entry)));
  });
}

/** The mode of a new log file. A log collector gets access through the group of a directory with the setgid bit. */
export function logFileModeIn(directory: string): number {
  return statSync(directory).mode & SETGID ? PRIVATE_FILE_MODE | GROUP_READS : PRIVATE_FILE_MODE;
}

/** A failure is ignored, because a missing file needs no protection, and the caller's own calls report a failed disk. */
function attempt(work: () => void): void {
  try {
    work();
  } catch {}
}
