// `moldau up --restore` creates a cluster from the bucket of its tiered storage. The controller performs the restore; this file
// configures it and prints its report. With --read-only, writes go to a local overlay folder instead of the bucket.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Config } from "@moldau/config";
import { clusterIdIn } from "@moldau/host";
import { writeStandard } from "@moldau/telemetry";
import type { UpArguments } from "./up-options";

const RESTORE_KEY = "moldau.remote.storage.restore";
const BROKERS_KEY = "moldau.remote.storage.restore.brokers";
const FORCE_KEY = "moldau.remote.storage.restore.force";
const OVERLAY_KEY = "moldau.remote.storage.overlay.url";

/** Completes the user's settings: the restored replicas go to the brokers that this cluster has. */
export function restoreSettings(options: UpArguments, userConfig: Config): Map<string, string> {
  const settings = new Map<string, string>();
  const overlay = join(options.dataDir, "bucket-overlay");
  // A read-only restore stays read-only when it is restarted without the flag.
  if (options.readOnly || existsSync(join(overlay, "cluster", "owner"))) {
    settings.set(OVERLAY_KEY, userConfig.string(OVERLAY_KEY) || pathToFileURL(overlay).href);
  }
  if (options.force) settings.set(FORCE_KEY, "true");
  const given = userConfig.string(RESTORE_KEY);
  if (!options.restore && given === "false") return settings;
  const brokers = Array.from({ length: options.brokers }, (_, index) => index + 1);
  return settings
    .set(RESTORE_KEY, given === "false" ? "true" : given)
    .set(BROKERS_KEY, userConfig.text(BROKERS_KEY) || brokers.join(","));
}

/** Prints a notice before a restore, which can take minutes. The admin port may open only afterwards. */
export function announceRestore(controller: Config): void {
  const url = controller.string("moldau.remote.storage.url");
  const overlay = controller.string(OVERLAY_KEY);
  if (url === "") return;
  if (overlay !== "") writeStandard(2, `read-only: uploads go to ${overlay}, and not to ${url}\n`);
  if (controller.string(RESTORE_KEY) === "false" || clusterIdIn(controller.string("metadata.log.dir")) !== undefined)
    return;
  writeStandard(2, `restoring from ${url}\n`);
  if (overlay === "" && !controller.boolean(FORCE_KEY)) {
    writeStandard(2, "checking that the former cluster has stopped, which takes about 25 seconds\n");
  }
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
