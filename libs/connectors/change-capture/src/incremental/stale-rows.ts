// A change of a table's rows that has no events is an incident. A snapshot of the whole table resolves it, if that
// snapshot has begun after the change.
import { shellWord } from "@moldau/base";
import { type Log, reportIncident, type SourceContext } from "@moldau/connect";
import type { ChangeCaptureConfig } from "../config";
import { tableTopic } from "../names";
import { qualifiedName, type TableId } from "../table";

type Context = Pick<SourceContext<ChangeCaptureConfig>, "connectorName" | "config" | "log" | "state">;

const nameOf = (table: TableId | string) => (typeof table === "string" ? table : qualifiedName(table));
/** Of the incident, and of an entry of the state that exists until the next snapshot begins. */
const keyOf = (table: TableId | string) => `stale-rows:${nameOf(table)}`;

export function reportStaleRows(
  { connectorName, config, log, state }: Context,
  table: TableId | string,
  cause: string,
): void {
  state?.set(keyOf(table), "true");
  reportIncident(log, {
    key: keyOf(table),
    message: `${cause}. No events describe that, so in the topic and its copies, older rows are missing or outdated.`,
    repair: `To read them again, run: \`moldau connect snapshot ${shellWord(connectorName)} ${shellWord(nameOf(table))}\``,
    topics: typeof table === "string" ? undefined : [tableTopic(config, table)],
  });
}

export function noteSnapshotStart({ state }: Context, table: TableId): void {
  if (state?.get(keyOf(table)) !== undefined) state.set(keyOf(table), null);
}

export function noteSnapshotEnd({ log, state }: Context, table: TableId): void {
  if (state?.get(keyOf(table)) === undefined) log.incidents?.resolve(keyOf(table));
}

/** For a part of the database's log that capture has missed. No snapshot repairs it, because deletions are missing too. */
export function reportMissedChanges(log: Log, message: string): void {
  const repair = "Find the rows that differ with moldau connect verify, correct them, and acknowledge the incident.";
  reportIncident(log, { key: "missed-changes", message, repair });
}

/** For rows that have left a table without events. A snapshot does not remove them from a copy. */
export function reportSurplusRows(log: Log, table: TableId | string, message: string): void {
  const repair = "Delete those rows from the copies unless they are wanted, and acknowledge the incident.";
  reportIncident(log, { key: `surplus-rows:${nameOf(table)}`, message, repair });
}
