import type { Incident, Log } from "./context";

/** Reports that data was lost, skipped or falsified: in the log, and in the cluster's health until it is resolved. */
export function reportIncident(log: Log, incident: Incident): void {
  log.warn(`${incident.message} ${incident.repair.replaceAll("`", "")}`);
  log.incidents?.open(incident);
}
