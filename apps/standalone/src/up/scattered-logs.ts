import { join, resolve } from "node:path";
import { splitList } from "@moldau/config";
import { clusterIdIn } from "@moldau/host";
import { writeStandard } from "@moldau/telemetry";

/**
 * Releases 0.1 and 0.2 split a data directory at its commas and stored the broker's logs in the resulting directories. Returns the
 * `log.dirs` with which such a cluster finds its records, and nothing for any other cluster. The directories are not moved, because
 * they may also contain the user's own files.
 */
export function scatteredLogs({ dataDir }: { dataDir: string }): [key: string, value: string][] {
  const intended = join(dataDir, "broker-1");
  const parts = splitList(intended);
  if (parts.length === 1 || clusterIdIn(intended) !== undefined) return [];
  const clusterId = clusterIdIn(join(dataDir, "controller-201"));
  if (clusterId === undefined || clusterIdIn(parts[0]!) !== clusterId) return [];
  const places = parts.map((part) => resolve(part)).join(" and ");
  writeStandard(2, `warning: an earlier release stored the logs of this cluster in ${places}; they stay there\n`);
  return [["log.dirs", intended]];
}
