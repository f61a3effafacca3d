// The limits of the control group (container, systemd unit) that this process runs in. `availableParallelism` misses the CPU quota in
// version 1 of the hierarchy, and `process.constrainedMemory` the limits of the groups above. Node also does not know that several
// processes share the memory limit. Source: cgroups(7), the kernel's cgroup-v2.rst.
import { readFileSync } from "node:fs";
import { availableParallelism, totalmem } from "node:os";
import { posix } from "node:path";
import { getHeapStatistics } from "node:v8";

const MB = 1024 * 1024;
/** An automatic number of processes leaves each at least this much memory. */
const PROCESS_BYTES = 256 * MB;
const HEAP_MB_MIN = 128;
/** V8's own default on large machines. */
const HEAP_MB_MAX = 4096;

/** Infinity where there is no limit. */
export interface ResourceLimits {
  cores: number;
  memoryBytes: number;
}

/** The lowest limits of this process's control group and of the groups above it. `read` returns "" for a missing file. */
export function resourceLimits(read: (path: string) => string = readIfPresent): ResourceLimits {
  const cores = groupsOf("cpu", read).map((group) => {
    const v1 = () => `${read(`${group}/cpu.cfs_quota_us`).trim()} ${read(`${group}/cpu.cfs_period_us`)}`;
    // Version 2 has "QUOTA PERIOD" in one file, and version 1 has a file for each.
    const [quota, period] = (read(`${group}/cpu.max`) || v1()).split(" ");
    return Number(quota) / Number(period);
  });
  const memory = groupsOf("memory", read).flatMap((group) =>
    ["memory.max", "memory.high", "memory.limit_in_bytes"].map((file) => Number(read(`${group}/${file}`))),
  );
  // No limit is written as "max", as -1, or as a number near 2^63.
  const lowest = (values: number[]) => Math.min(...values.filter((value) => value > 0 && value < 2 ** 62));
  return { cores: lowest(cores), memoryBytes: lowest(memory) };
}

/** The number of processes for `auto`: one for each core that may be used, as far as the memory suffices. */
export function automaticProcessCount(limits = resourceLimits(), machineCores = availableParallelism()): number {
  return Math.max(1, Math.min(machineCores, Math.ceil(limits.cores), Math.floor(limits.memoryBytes / PROCESS_BYTES)));
}

/**
 * Node's options for one of `count` processes that share the memory limit: their heaps get three quarters of it together, and none more
 * than half. Empty without a limit, and if the user has chosen a size.
 */
export function heapOptions(
  count: number,
  { memoryBytes } = resourceLimits(),
  given = [...process.execArgv, process.env["NODE_OPTIONS"] ?? ""],
): string[] {
  if (memoryBytes >= totalmem() || given.some((option) => /--max[-_](old[-_]space|heap)[-_]size/.test(option)))
    return [];
  const heapMb = Math.floor((memoryBytes / MB) * Math.min(0.5, 0.75 / count));
  return [`--max-old-space-size=${Math.min(HEAP_MB_MAX, Math.max(HEAP_MB_MIN, heapMb))}`];
}

/** The memory that this process may use. If `heapOptions` has divided the limit among processes, this is about twice its heap. */
export function processMemoryBytes(
  { memoryBytes } = resourceLimits(),
  heapBytes = getHeapStatistics().heap_size_limit,
): number {
  return Math.min(memoryBytes, totalmem(), 2 * heapBytes);
}

/** The directories of this process's group and of the visible groups above it, in both versions of the hierarchy. */
function groupsOf(controller: string, read: (path: string) => string): string[] {
  const memberships = [...read("/proc/self/cgroup").matchAll(/^\d+:([^:\n]*):(.*)$/gm)];
  const groups: string[] = [];
  for (const line of read("/proc/self/mountinfo").split("\n")) {
    const [, , , root = "", mountPoint = ""] = line.split(" ");
    const [type, , options = ""] = line.split(" - ")[1]?.split(" ") ?? [];
    if (type !== "cgroup2" && !(type === "cgroup" && options.split(",").includes(controller))) continue;
    const name = type === "cgroup2" ? "" : controller;
    const path = memberships.find(([, controllers]) => controllers!.split(",").includes(name))?.[2];
    if (path === undefined) continue;
    // A container's mount begins at its own group.
    const below = posix.relative(root, path);
    const names = below === "" || below.startsWith("..") ? [] : below.split("/");
    for (let depth = 0; depth <= names.length; depth++) groups.push(posix.join(mountPoint, ...names.slice(0, depth)));
  }
  return groups;
}

function readIfPresent(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}
