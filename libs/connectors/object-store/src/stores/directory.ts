import { access, constants, stat } from "node:fs/promises";
import { dirname } from "node:path";
import { ConfigError, type Context } from "@moldau/connect";
import { errnoOf, nodeDisk } from "@moldau/disk";
import { directoryStore } from "@moldau/object-store";
import type { Target } from "./file-store";
import { fromObjectStore } from "./from-object-store";
import type { DirectoryConfig } from "./store-keys";

export async function openDirectory(context: Context<DirectoryConfig>): Promise<Target> {
  const path = await context.access.path(context.config.directory);
  try {
    await checkWritable(path);
  } catch (cause) {
    const message = `The worker cannot write to ${path}: ${(cause as Error).message}.`;
    throw new ConfigError(message, { key: "directory", cause });
  }
  return { store: fromObjectStore(directoryStore(path, nodeDisk, { isShared: true }), context) };
}

/** A directory that does not exist is created with the first file. */
async function checkWritable(path: string): Promise<void> {
  try {
    if (!(await stat(path)).isDirectory()) throw new Error(`${path} is not a directory`);
    await access(path, constants.W_OK);
  } catch (error) {
    if (errnoOf(error) !== "ENOENT" || dirname(path) === path) throw error;
    await checkWritable(dirname(path));
  }
}
