import { execFile } from "node:child_process";
import * as fs from "node:fs/promises";

/**
 * Which machines can access the files of a directory, and whether locks work between them. "this machine": only processes under
 * this kernel, so that no process from before its start still runs. "locked": other machines too, and a lock keeps them out.
 * "unlocked": other machines too, and they may not see the locks of this kernel.
 */
export type FileSharing = "this machine" | "locked" | "unlocked";

const OF_ONE_MACHINE =
  /^(ext[234]|xfs|btrfs|zfs|f2fs|bcachefs|jfs|nilfs2|ntfs3?|vfat|exfat|fuseblk|tmpfs|ramfs|overlay|aufs)$/;
/** These delegate locks to a program that may not support them, or do not share them. */
const WITHOUT_LOCKS = /^(fuse(\..*)?|virtiofs|9p|vboxsf|prl_fs|vmhgfs)$/;
/** Mount options of nfs(5) and mount.cifs(8). */
const LOCKS_OFF = /(^|,)(nolock|local_lock=(all|posix)|nobrl)(,|$)/;

/**
 * Finds out who else can access a directory, from the type and the options of its file system. Linux without /proc counts as
 * "this machine".
 */
export async function sharingOf(directory: string): Promise<FileSharing> {
  if (process.platform !== "linux") return (await isLocal(directory)) ? "this machine" : "unlocked";
  const mounts = await fs.readFile("/proc/self/mountinfo", "utf8").catch(() => "");
  return sharingIn(mounts, (await fs.stat(directory)).dev);
}

/** On Windows, the real path of a network drive is a UNC path. Elsewhere, `df -l` lists only local file systems. */
async function isLocal(directory: string): Promise<boolean> {
  const path = await fs.realpath(directory);
  if (process.platform === "win32") return !path.startsWith("\\\\");
  return new Promise((resolve) => {
    execFile("df", ["-l", "-P", path], (error, text) => resolve(!error && text.trim().split("\n").length > 1));
  });
}

/** Computes the result of `sharingOf` from the text of `/proc/self/mountinfo` and the device's number. Source: proc(5). */
export function sharingIn(mounts: string, device: number): FileSharing {
  const { major, minor } = deviceOf(device);
  const line = mounts.split("\n").find((text) => text.split(" ")[2] === `${major}:${minor}`);
  // The fields after the dash are the type, the source and the options. A device without a line is taken for Btrfs, whose
  // subvolumes have device numbers that mountinfo does not list.
  const [type = "btrfs", , options = ""] = line?.split(" - ")[1]?.split(" ") ?? [];
  if (OF_ONE_MACHINE.test(type)) return "this machine";
  return WITHOUT_LOCKS.test(type) || LOCKS_OFF.test(options) ? "unlocked" : "locked";
}

/** Reverses makedev(3). */
function deviceOf(device: number): { major: bigint; minor: bigint } {
  const bits = BigInt(device);
  return {
    major: ((bits >> 8n) & 0xfffn) | ((bits >> 32n) & 0xfffff000n),
    minor: (bits & 0xffn) | ((bits >> 12n) & 0xffffff00n),
  };
}
