import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseProperties } from "@moldau/base";
import type { Config } from "@moldau/config";

/** Where a node keeps its data. */
export function directoriesOf(config: Pick<Config, "list">): string[] {
  return [...new Set([...config.list("metadata.log.dir"), ...config.list("log.dirs")])];
}

/** The id of a node's cluster, as its configuration or its data have it; undefined while it is new, and if it keeps no data. */
export function storedClusterId(config: Pick<Config, "list" | "string">): string | undefined {
  const keepsData = config.list("process.roles").some((role) => role === "controller" || role === "broker");
  const directories = keepsData ? directoriesOf(config) : [];
  return config.string("moldau.cluster.id") || directories.map(clusterIdIn).find((id) => id !== undefined);
}

/** The cluster id in a directory's `meta.properties`; undefined if it cannot be read. */
export function clusterIdIn(directory: string): string | undefined {
  try {
    const entries = parseProperties(readFileSync(join(directory, "meta.properties"), "utf8"));
    return entries.findLast(({ key }) => key === "cluster.id")?.value.trimEnd();
  } catch {
    // The role that owns the directory says what is wrong with it.
    return undefined;
  }
}
