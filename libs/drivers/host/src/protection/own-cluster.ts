import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Config } from "@moldau/config";
import { directoriesOf } from "./earlier-data";

/** The id of a node's cluster, as its configuration or its data have it; undefined while it is new, and if it keeps no data. */
export function storedClusterId(config: Pick<Config, "list" | "string">): string | undefined {
  const keepsData = config.list("process.roles").some((role) => role === "controller" || role === "broker");
  const directories = keepsData ? directoriesOf(config) : [];
  return config.string("moldau.cluster.id") || directories.map(clusterIdIn).find((id) => id !== undefined);
}

function clusterIdIn(directory: string): string | undefined {
  try {
    return /^cluster\.id=(\S+)/m.exec(readFileSync(join(directory, "meta.properties"), "utf8"))?.[1];
  } catch {
    // The role that owns the directory says what is wrong with it.
    return undefined;
  }
}
