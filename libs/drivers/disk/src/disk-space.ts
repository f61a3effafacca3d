import { execFile } from "node:child_process";
import { type StatsFs, statfs } from "node:fs";
import { stat } from "node:fs/promises";
import { BoundedMap } from "@moldau/base";
import type { DiskSpace } from "./disk";
import { kernel } from "./kernel";

/** The block size for each path. It stays the same until another file system is mounted there. */
const knownBlocks = new BoundedMap<string, { fileSystem: string; blockBytes: number }>(1_000);

/** The size of the file system at `path`, and how much this user may still write there. */
export async function spaceOf(path: string): Promise<DiskSpace> {
  const [stats, { dev: device }] = await Promise.all([statfsOf(path), stat(path)]);
  // This text identifies the mounted file system, so that the cached block size is dropped if another one is mounted.
  const fileSystem = `${device} ${stats.type} ${stats.bsize} ${stats.blocks}`;
  let known = knownBlocks.get(path);
  if (known?.fileSystem !== fileSystem) {
    const found = await blockBytesOf(path, stats);
    known = { fileSystem, blockBytes: found ?? stats.bsize };
    if (found !== undefined) knownBlocks.set(path, known);
  }
  const { blockBytes } = known;
  const reservedBytes = Math.max(0, stats.bfree - stats.bavail) * blockBytes;
  return { totalBytes: stats.blocks * blockBytes, usableBytes: stats.bavail * blockBytes, reservedBytes, device };
}

function statfsOf(path: string): Promise<StatsFs> {
  return new Promise((resolve, reject) => statfs(path, (error, value) => (error ? reject(error) : resolve(value))));
}

/**
 * Linux counts blocks in units of `f_frsize`, not of `f_bsize`, the preferred size of a transfer; on FUSE and virtiofs these are
 * 4 KiB and 1 MiB. Node returns `frsize` since libuv 1.52. macOS and Windows count in `bsize`. Source: statvfs(3).
 */
async function blockBytesOf(path: string, stats: StatsFs): Promise<number | undefined> {
  if ("frsize" in stats && typeof stats.frsize === "number") return stats.frsize;
  if (process.platform !== "linux") return stats.bsize;
  return (await kernel()?.blockBytes(path)) ?? (await blockBytesByStat(path));
}

/** Works with GNU coreutils and busybox; undefined if there is neither. */
export function blockBytesByStat(path: string): Promise<number | undefined> {
  return new Promise((resolve) => {
    execFile("stat", ["-f", "-c", "%S", path], (error, text) => resolve(error ? undefined : Number(text) || undefined));
  });
}
