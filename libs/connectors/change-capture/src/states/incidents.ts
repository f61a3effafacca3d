import { shellWord } from "@moldau/base";
import { type Incident, type Log, reportIncident } from "@moldau/connect";
import { incident } from "@moldau/problems";

export function snapshotCommand({ connectorName }: { connectorName: string }, table: string): string {
  return `moldau connect snapshot ${shellWord(connectorName)} ${shellWord(table)}`;
}

/** A capture then compares its stale tables again. */
export function restartCommand(capture: string): string {
  return `moldau capture restart ${shellWord(capture)}`;
}

/** Reports a part of the database's log that capture has missed. */
export function reportMissedChanges(log: Log, message: string, options?: Pick<Incident, "ifChanged">): void {
  reportIncident(log, { ...incident("missed-changes", { message }), ...options });
}
