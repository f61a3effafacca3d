/**
 * Idle files get a quarter of the process's descriptors. Files in use may take another quarter (see `DescriptorQueue`). The rest
 * is for connections.
 */
const SHARE = 4;
const LEAST = 16;
const MOST = 16_384;
/** The number of idle files if the limit is unknown. It is well below what current systems allow. */
const UNKNOWN = 512;

/**
 * How many unused files a store may keep open: a quarter of the process's limit in `/proc/self/limits`. Each log that is written
 * to has one open; with fewer than there are busy partitions, each write would open one file and close another.
 */
export function idleFilesOf(limits: string): number {
  const soft = /^Max open files\s+(\d+|unlimited)\s/m.exec(limits)?.[1];
  if (soft === undefined) return UNKNOWN;
  const allowed = soft === "unlimited" ? Infinity : Number(soft);
  return Math.min(MOST, Math.max(LEAST, Math.floor(allowed / SHARE)));
}
