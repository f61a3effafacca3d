// Recognizes a node whose data was written by a release without node certificates.
//
// A controller or broker that other machines can reach does not start without certificates or an explicit exception
// (`decide.ts`). That rule would stop an existing cluster during its upgrade, so a node with such *earlier data* is exempt:
// it starts without certificates, and logs a warning. Earlier data is data without a marker file.
//
// - A new node is marked before it writes any data, so a start that is interrupted cannot make it exempt.
// - A node with earlier data is marked once it has started with certificates. Until then, it stays exempt.
// - `moldau kafka-storage format` and `moldau import` write no marker, so their directories count as earlier data too.
//   Released versions start such a node, and a script may rely on that.
// - A marker is never removed. One suffices, but each directory gets one, so that the loss of a disk changes nothing.
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Config } from "@moldau/config";
import { makeDurableDirectory, nodeDisk, syncName } from "@moldau/disk";

const MARKER = ".protected";
const MARKER_TEXT = `This file keeps the node from accepting other machines without certificates, unless its configuration allows that.
See moldau.cluster.certificates and moldau.cluster.insecure.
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

/** Whether the node is exempt from the need for certificates. */
export function hasEarlierData(config: Pick<Config, "list">): boolean {
  const directories = directoriesOf(config);
  return directories.some(hasData) && !directories.some(isMarked);
}

/** Creates and marks the directories of a node that has no data yet. Gateways and coordinators have no directories. */
export async function markIfNew(config: Pick<Config, "list">): Promise<void> {
  if (directoriesOf(config).some(hasData)) return;
  const roles = config.list("process.roles");
  const used = [
    ...(roles.includes("controller") ? config.list("metadata.log.dir") : []),
    ...(roles.includes("broker") ? config.list("log.dirs") : []),
  ];
  for (const directory of new Set(used)) {
    try {
      await makeDurableDirectory(nodeDisk, directory);
      writeFileSync(join(directory, MARKER), MARKER_TEXT);
      await syncName(nodeDisk, join(directory, MARKER));
    } catch {
      // The role cannot write its data there either, and reports that.
    }
  }
}

/** Marks each directory that has data. This ends the exemption of a node with earlier data. */
export function markProtected(config: Pick<Config, "list">): void {
  for (const directory of directoriesOf(config).filter((each) => hasData(each) && !isMarked(each))) {
    try {
      writeFileSync(join(directory, MARKER), MARKER_TEXT);
    } catch {
      // The role reports a full or failing disk.
    }
  }
}
