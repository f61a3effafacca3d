// `moldau up --restore`. The controller performs the restore; this file configures it and prints its report.
import type { Config } from "@moldau/config";
import { clusterIdIn } from "@moldau/host";
import { writeStandard } from "@moldau/telemetry";

const RESTORE_KEY = "moldau.remote.storage.restore";
const BROKERS_KEY = "moldau.remote.storage.restore.brokers";

/** Completes the user's settings: the restored replicas go to the brokers that this cluster has. */
export function restoreSettings(options: { restore: boolean; brokers: number }, said: Config): [string, string][] {
  const given = said.string(RESTORE_KEY);
  if (!options.restore && given === "false") return [];
  const brokers = Array.from({ length: options.brokers }, (_, index) => index + 1);
  return [
    [RESTORE_KEY, given === "false" ? "true" : given],
    [BROKERS_KEY, said.string(BROKERS_KEY) || brokers.join(",")],
  ];
}

/** A restore can take minutes, and the admin port may open only afterwards. */
export function announceRestore(controller: Config): void {
  if (controller.string(RESTORE_KEY) === "false") return;
  const url = controller.string("moldau.remote.storage.url");
  if (url !== "" && clusterIdIn(controller.string("metadata.log.dir")) === undefined)
    writeStandard(2, `restoring from ${url}\n`);
}

/** Prints the report if the running cluster was restored, and a warning if it was to be restored but existed before. */
export async function printRestoreReport(controller: Config): Promise<void> {
  if (controller.string(RESTORE_KEY) === "false") return;
  const { lastRestoreIn, reportText } = await import("@moldau/cluster-bucket");
  try {
    const report = await lastRestoreIn(controller);
    const clusterId = clusterIdIn(controller.string("metadata.log.dir"));
    if (report && report.restored?.clusterId === clusterId) writeStandard(2, `${reportText(report)}\n`);
    else writeStandard(2, "warning: nothing was restored, because the data directory already has a cluster\n");
  } catch (error) {
    writeStandard(2, `warning: the report of the restore cannot be read: ${(error as Error).message}\n`);
  }
}
