// The control groups of a test's container runtime. They are below those of this process, so its limits still hold.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** The hierarchies of cgroup v1 that a kubelet and runc use. */
const HIERARCHIES = ["cpu", "cpuacct", "cpuset", "memory", "devices", "freezer", "blkio", "pids", "name=systemd"];
const mountPointOf = (hierarchy: string): string => join("/sys/fs/cgroup", hierarchy.replace("name=", ""));

/** A script that mounts the hierarchies in a new cgroup namespace. */
export const MOUNT_CGROUPS = [
  "mount -t tmpfs tmpfs /sys/fs/cgroup",
  ...HIERARCHIES.map((each) => `mkdir ${mountPointOf(each)}; mount -t cgroup -o ${each} cgroup ${mountPointOf(each)}`),
].join("\n");

/** A script that protects the kernel's settings. Those below /proc/sys/net belong to the network namespace, and stay writable. */
export const READ_ONLY_KERNEL = `
  mount --bind /proc/sys/net /proc/sys/net
  mount --rbind /proc/sys /proc/sys
  mount -o remount,bind,ro /proc/sys
  mount -t sysfs -o ro sysfs /sys`;

/** Returns a folder in each hierarchy, which is removed at the exit, or the reason why there can be none. */
export function createCgroups(name: string): string[] | string {
  const lines = readFileSync("/proc/self/cgroup", "utf8").split("\n");
  const own = new Map(lines.map((line) => line.split(":").slice(1) as [string, string]));
  const absent = HIERARCHIES.filter((each) => !own.has(each));
  if (absent.length > 0) return `needs separate hierarchies of cgroup v1 for ${absent.join(", ")}`;
  const folders = HIERARCHIES.map((each) => join(mountPointOf(each), own.get(each)!, `moldau-${name}-${process.pid}`));
  process.once("exit", () => folders.forEach(removeCgroup));
  try {
    folders.forEach(createCgroup);
    // With the default, all machines together would get as much CPU time as one other process.
    writeFileSync(join(folders[0]!, "cpu.shares"), "4096");
    return folders;
  } catch (error) {
    return `cannot create cgroups: ${(error as Error).message}`;
  }
}

export function createCgroup(folder: string): void {
  mkdirSync(folder);
  // A new cpuset has no CPUs, and accepts no process.
  for (const file of ["cpuset.cpus", "cpuset.mems"].filter((each) => existsSync(join(folder, each))))
    writeFileSync(join(folder, file), readFileSync(join(folder, "..", file)));
}

/** The processes have been killed with their sandbox, but may not have ended yet. */
function removeCgroup(folder: string): void {
  if (!existsSync(folder)) return;
  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (entry.isDirectory()) removeCgroup(join(folder, entry.name));
  for (let attempts = 1; ; attempts++) {
    try {
      return rmdirSync(folder);
    } catch (error) {
      if (attempts === 300) throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
    }
  }
}
