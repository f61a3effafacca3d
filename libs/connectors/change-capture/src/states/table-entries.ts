// What is stored about each table that is not in sync, and the incident that goes with it.
import { reportIncident, type SourceContext } from "@moldau/connect";
import { incident, incidentKeyOf } from "@moldau/problems";
import type { ChangeCaptureConfig } from "../config";
import { tableTopic } from "../names";
import { qualifiedName, type TableId } from "../table";
import { restartCommand, snapshotCommand } from "./incidents";

export type StatesContext = Pick<
  SourceContext<ChangeCaptureConfig>,
  "connectorName" | "config" | "properties" | "log" | "state" | "reportTables" | "tableTopics"
>;

/** A reason to believe that rows of a table have changed without events. */
export interface Suspicion {
  /** A sentence without its period. */
  readonly cause: string;
  /** What may have happened. Each value includes those before it in `REACHES`. */
  readonly reach: "changed" | "added" | "removed";
  /** Routine maintenance looks the same, so it takes a comparison to make it an incident. */
  readonly isUnlikely?: boolean | undefined;
  /** The removal is certain, so only a comparison can show that the topic has no surplus rows. */
  readonly wasEmptied?: boolean | undefined;
  /** Nothing but a removal has happened, so every row that the table has now has its event. */
  readonly isOnlyRemoval?: boolean | undefined;
  /** The log has left out changes, so new rows may have no event. */
  readonly isGap?: boolean | undefined;
  /** Ordinary writes cause this suspicion, so there is a pause between the comparisons of the table. */
  readonly isFrequent?: boolean | undefined;
}

/** The state of one table, stored as JSON. A table that is in sync has no entry. */
export interface Entry {
  suspicion?: Suspicion | undefined;
  staleBecause?: string | undefined;
  /** The connector has begun to repair the stale rows. It cannot if the topic cannot be compared with the table. */
  isRepairing?: true | undefined;
  /**
   * The topic has rows that the table no longer has. The task does not learn when a user acknowledges the incident, so this
   * flag lasts until the next snapshot.
   */
  hasSurplus?: true | undefined;
  hasHistory?: true | undefined;
  /** A snapshot of the whole table has begun since the last suspicion. */
  isCovered?: true | undefined;
  /**
   * The table's key has changed, and a repair has deleted the rows with the old key. In a copy, those can be the same rows as
   * the ones with the new key, so all rows must be written again.
   */
  needsAllRows?: true | undefined;
  /** A capture has skipped a row. The next comparison finds it again, unless it was corrected. */
  hasBadRow?: true | undefined;
  /** A capture's column is gone or has another type. Its rows may still be equal to their events, which then do not show that. */
  needsSample?: true | undefined;
  /** New columns that no event has. `warnAtMs` is set if the older rows have values in one. */
  lacking?: { readonly columns: readonly string[]; readonly warnAtMs?: number | undefined } | undefined;
}

const ENTRIES = "table-states";

export class TableEntries {
  private readonly map: Map<string, Entry>;

  constructor(private readonly context: StatesContext) {
    this.map = new Map(JSON.parse(context.state?.get(ENTRIES) ?? "[]") as [string, Entry][]);
  }

  get all(): ReadonlyMap<string, Entry> {
    return this.map;
  }

  get(name: string): Entry | undefined {
    return this.map.get(name);
  }

  reportStale(table: TableId, message: string): void {
    const { log, config } = this.context;
    const subject = qualifiedName(table);
    const command = config.capture
      ? restartCommand(this.context.connectorName)
      : snapshotCommand(this.context, subject);
    const topics = [tableTopic(config, table)];
    const isRepairing = config.capture || this.map.get(subject)?.isRepairing === true;
    const stale = incident("stale-rows", { subject, message, command, isRepairing, topics });
    if (!isRepairing) return reportIncident(log, stale);
    log.info(message);
    log.incidents?.open(stale);
  }

  resolve(name: string, { mayBeOpen = false } = {}): void {
    if (mayBeOpen || (this.map.get(name)?.staleBecause ?? this.map.get(name)?.hasBadRow))
      this.context.log.incidents?.resolve(incidentKeyOf("stale-rows", { subject: name }));
    this.update(name, { staleBecause: undefined, isRepairing: undefined, isCovered: undefined, hasBadRow: undefined });
  }

  update(name: string, changes: Entry): void {
    const entry = { ...this.map.get(name), ...changes };
    if (Object.values(entry).some(Boolean)) this.map.set(name, entry);
    else this.map.delete(name);
    this.context.state?.set(ENTRIES, JSON.stringify([...this.map]));
  }
}

export function badRowText(name: string): string {
  return `A row of ${name} could not be written`;
}
