import { readFileSync } from "node:fs";

/**
 * The memory of this process that the system cannot reclaim. The resident set would also count the mapped pages of state files, which
 * are page cache and grow with the state. Linux reports the figure; see proc_pid_status(5). On macOS and Windows, Node has only the
 * resident set, so the heap and the buffers stand in for it.
 */
export function anonymousBytes(readStatus = (): string => readFileSync("/proc/self/status", "latin1")): number {
  const kibibytes = /^RssAnon:\s+(\d+) kB/m.exec(textOf(readStatus))?.[1];
  if (kibibytes !== undefined) return Number(kibibytes) * 1024;
  const { heapTotal, arrayBuffers } = process.memoryUsage();
  return heapTotal + arrayBuffers;
}

function textOf(read: () => string): string {
  try {
    return read();
  } catch {
    return "";
  }
}
