import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Config } from "@moldau/config";

/** Written beside a node's data when the node was first started by a release that protects the roles' ports. */
const MARKER = ".protected";
const MARKER_TEXT = `This node's data were made, or have been used with certificates, since Moldau protects the ports of the roles. So it does not
open them to other machines unless its configuration says so: see moldau.cluster.certificates and moldau.cluster.insecure.
`;

/** Where a node keeps its data. */
export function directoriesOf(config: Pick<Config, "list">): string[] {
  return [...new Set([...config.list("metadata.log.dir"), ...config.list("log.dirs")])];
}

function hasData(directory: string): boolean {
  return ["meta.properties", "__cluster_metadata-0"].some((name) => existsSync(join(directory, name)));
}

function isMarked(directory: string): boolean {
  return existsSync(join(directory, MARKER));
}

/** Whether the node ran with a release whose ports between the roles were open to everybody. What ran then goes on. */
export function hasEarlierData(config: Pick<Config, "list">): boolean {
  const directories = directoriesOf(config);
  return directories.some(hasData) && !directories.some(isMarked);
}

/** Notes that the node's data are not from such a release. Call it when the node has started. */
export function markProtected(config: Pick<Config, "list">): void {
  const directories = directoriesOf(config);
  const directory = directories.find(hasData);
  if (directory === undefined || directories.some(isMarked)) return;
  try {
    writeFileSync(join(directory, MARKER), MARKER_TEXT);
  } catch {
    // A full or failing disk has its own messages; the next start tries again.
  }
}
