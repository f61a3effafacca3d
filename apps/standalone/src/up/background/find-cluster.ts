import { join, resolve } from "node:path";
import { Command } from "commander";
import { inHomeDirectory } from "@moldau/config";
import { lockingProcessOf } from "@moldau/disk";
import { UsageError } from "@moldau/host";

/** A command for the cluster of a data directory. */
export function clusterCommand(name: string): Command {
  return new Command(`moldau ${name}`).option("--data <dir>", "the cluster's data directory", "./data");
}

export function dataDirOf(command: Command): string {
  return resolve(inHomeDirectory(command.opts<{ data: string }>().data));
}

/**
 * The process of `moldau up` for a data directory. The lock identifies it, because after a crash the pid file may name
 * an unrelated process.
 */
export async function clusterPidOf(dataDir: string): Promise<number | undefined> {
  const holder = await lockingProcessOf(join(dataDir, "run"));
  if (holder === undefined || "pid" in holder) return holder?.pid;
  throw new UsageError(`the cluster in ${dataDir} belongs to ${holder.elsewhere}; run this command there`);
}
