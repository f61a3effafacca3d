// A program that buffers its output can pause in the middle of a line for any time. Only Linux shows who has a file open.
import { lstat, readdir, readlink, stat } from "node:fs/promises";
import { basename } from "node:path";

const OWNER_MAY_WRITE = 0o200;

/** Whether a visible process has opened the file of one of our descriptors for writing. */
export async function hasOpenWriter(descriptor: number): Promise<boolean> {
  const own = `/proc/self/fd/${descriptor}`;
  const [path, file] = await Promise.all([readlink(own), stat(own, { bigint: true })]).catch(() => []);
  if (path === undefined || file === undefined) return false;
  const writes = async (link: string): Promise<boolean> => {
    // The names come first, because reading the status of another file could hang on its file system.
    if (basename(await readlink(link)) !== basename(path)) return false;
    const { dev, ino } = await stat(link, { bigint: true });
    return dev === file.dev && ino === file.ino && ((await lstat(link)).mode & OWNER_MAY_WRITE) !== 0;
  };
  for (const pid of (await readdir("/proc")).filter((name) => /^\d+$/.test(name))) {
    const descriptors = await readdir(`/proc/${pid}/fd`).catch(() => []);
    for (const each of descriptors) if (await writes(`/proc/${pid}/fd/${each}`).catch(() => false)) return true;
  }
  return false;
}
