// The incidents of change capture. docs/operations/workloads.md lists them.
import { shellWord } from "@moldau/base";
import { type Incident, type Log, reportIncident } from "@moldau/connect";

export const staleRowsKey = (table: string): string => `stale-rows:${table}`;

export function snapshotCommand({ connectorName }: { connectorName: string }, table: string): string {
  return `moldau connect snapshot ${shellWord(connectorName)} ${shellWord(table)}`;
}

/** For a part of the database's log that capture has missed. No snapshot repairs it, because deletions are missing too. */
export function reportMissedChanges(log: Log, message: string, options?: Pick<Incident, "ifChanged">): void {
  const repair = "Find the rows that differ with moldau connect verify, correct them, and acknowledge the incident.";
  reportIncident(log, { key: "missed-changes", message, repair, ...options });
}

/** For rows that have left a table without events. A snapshot does not remove them from a copy. */
export function surplusRows(table: string, { message }: { message: string }): Incident {
  const repair = "Delete those rows from the copies unless they are wanted, and acknowledge the incident.";
  return { key: `surplus-rows:${table}`, message, repair };
}
