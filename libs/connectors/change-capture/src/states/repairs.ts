/**
 * The part of the table states (see table-states.ts) that keeps the topics equal to their tables. A *capture* also compacts
 * them, and marks commits. A table is *suspect* when its rows may have changed without events. A *check* then compares the
 * table with its topic, between `beginCheck` and `endCheck`. `judge` turns a difference into a *repair*, which is an
 * incremental snapshot, and the table is *stale* until `noteRepaired`.
 */
import { type Extent, reportIncident, type Struct, type TopicDifference } from "@moldau/connect";
import { incident, incidentKeyOf } from "@moldau/problems";
import { sharedTopics, tableTopic } from "../names";
import { qualifiedName, type TableId } from "../table";
import { type Cause, Extents, UNKNOWN } from "./extents";
import { reportMissedChanges, restartCommand, snapshotCommand } from "./incidents";
import { badRowText, type StatesContext, type Suspicion, type TableEntries } from "./table-entries";

/** An incremental snapshot that the connector takes by itself. */
export interface Repair {
  readonly table: TableId;
  /**
   * `sample` is one chunk, from which sinks learn of new columns. `difference` writes only the rows in which the topic differs.
   * `initial` takes the place of the first snapshot.
   */
  readonly kind?: "sample" | "difference" | "initial" | undefined;
}

interface Tables {
  topicsOfTables(): ReadonlyMap<string, string>;
  unreadTables(): readonly string[] | undefined;
  tableOf(name: string): TableId;
  isPartial(name: string): boolean;
  suspect(table: TableId | string, suspicion: Suspicion, cause?: Cause): void;
  reportSurplus(name: string, cause: { message: string }): void;
}

export class Repairs {
  /** The result of `sharingTables`, and the map of topics for which it was computed. */
  private sharingCache: { of?: ReadonlyMap<string, string>; texts: ReadonlyMap<string, string> } = { texts: new Map() };
  private readonly extents = new Extents();
  /** The tables that this task has found equal to their topics. */
  private readonly repaired = new Set<string>();
  /** The tables whose rows will all be written again, and of which no row has been read for that yet. */
  private readonly awaitingRewrite = new Set<string>();

  constructor(
    private readonly context: StatesContext,
    private readonly entries: TableEntries,
    private readonly states: Tables,
  ) {
    for (const [name, { suspicion }] of entries.all) if (suspicion) this.extents.add(name, UNKNOWN);
  }

  /** Returns false if the cause needs no check, because a repair that is about to begin covers it. */
  noteCause(name: string, cause: Cause): boolean {
    if (cause.kind === "new-columns" && this.awaitingRewrite.has(name)) return false;
    this.extents.add(name, cause);
    return true;
  }

  awaitsParent(name: string): boolean {
    return this.extents.awaitsParent(name);
  }

  /** Call it when a check begins. Undefined if the whole table must be compared. */
  beginCheck(name: string, { hasEvents }: { hasEvents: boolean | undefined }): Extent | undefined {
    const extent = this.extents.begin(name);
    const { staleBecause, needsAllRows, hasBadRow, hasSurplus } = this.entries.get(name) ?? {};
    const wasInSync = !(staleBecause ?? needsAllRows ?? hasBadRow ?? (this.context.config.capture && hasSurplus));
    return wasInSync && (extent?.kind !== "new-columns" || hasEvents !== false) ? extent : undefined;
  }

  noteChunkRead(name: string): void {
    this.awaitingRewrite.delete(name);
  }

  noteAbsent(name: string): void {
    this.repaired.delete(name);
    this.awaitingRewrite.delete(name);
    this.suspectReached(name, this.extents.drop(name));
  }

  private suspectReached(parent: string, causes: readonly [string, Cause][]): void {
    for (const [name, cause] of causes)
      if (this.states.topicsOfTables().has(name)) this.states.suspect(name, cascadeSuspicion(parent, name), cause);
  }

  /**
   * Returns the tables whose topics may not match them now, each with the cause. Returns undefined until the first snapshot is
   * planned.
   */
  staleTables(): Map<string, string> | undefined {
    const unread = this.states.unreadTables();
    if (unread === undefined) return undefined;
    const stale = new Map(unread.map((name) => [name, `The first snapshot of ${name} is running.`]));
    for (const [name, { suspicion, staleBecause, hasHistory, hasBadRow }] of this.entries.all) {
      const cause =
        (hasBadRow && badRowText(name)) ??
        staleBecause ??
        suspicion?.cause ??
        (hasHistory && `The events of ${name} include its history`);
      if (cause) stale.set(name, `${cause}.`);
    }
    for (const [name, text] of this.sharingTables()) stale.set(name, text);
    return stale;
  }

  /** Returns the tables that share a topic. No repair can fix that, so they are stale until each has its own topic. */
  sharingTables(): ReadonlyMap<string, string> {
    const topics = this.states.topicsOfTables();
    if (this.sharingCache.of !== topics) {
      const tables = [...topics.keys()].map((name) => this.states.tableOf(name));
      this.sharingCache = { of: topics, texts: sharedTopics(this.context.config, tables) };
    }
    return this.sharingCache.texts;
  }

  /** Sinks give a new column's default to the older rows. Other readers need events, which only a capture writes. */
  noteNewDefault(table: TableId, column: string): void {
    if (!this.context.config.capture) return;
    const cause = `The column ${column} was added to ${qualifiedName(table)} with a default`;
    this.states.suspect(table, { cause, reach: "changed" }, { kind: "new-columns" });
  }

  /** Call it for the first event of each version of a table. Compaction treats keys with different schemas as different keys. */
  noteKeySchema(table: TableId, text: string): void {
    const { state } = this.context;
    const name = qualifiedName(table);
    if ((state?.get(`key-schema:${name}`) ?? text) !== text)
      this.states.suspect(name, { cause: `The key of ${name} has changed`, reach: "removed" });
    state?.set(`key-schema:${name}`, text);
  }

  /** Marks all tables as suspect, because the topics and the database's log have parted. */
  suspectAll(cause: string, { isGap }: Pick<Suspicion, "isGap"> = {}): void {
    for (const name of this.states.topicsOfTables().keys())
      this.states.suspect(name, { cause, reach: "removed", isGap });
  }

  /** The result of a comparison is not stored, so the next task compares each table with an unfinished repair again. */
  suspectUnrepaired(): void {
    for (const [name, { staleBecause, isRepairing, hasSurplus, hasBadRow }] of this.entries.all) {
      // A table that cannot be compared would only be reported again.
      if (!this.context.config.capture && !isRepairing) continue;
      const cause =
        (hasBadRow && badRowText(name)) ?? staleBecause ?? (hasSurplus && `Rows have left ${name} without events`);
      if (!cause) continue;
      this.entries.update(name, { staleBecause: cause, hasBadRow: undefined });
      this.states.suspect(name, { cause, reach: "removed" });
    }
  }

  /** One table's bad row does not stop the others. Only the incident has the message, because it can quote the row. */
  noteBadRow(name: string, message: string): void {
    if (this.hasBadRow(name)) return;
    const { log, config, connectorName } = this.context;
    this.entries.update(name, { hasBadRow: true });
    const facts = { subject: name, command: restartCommand(connectorName), isRepairing: false };
    const topics = [tableTopic(config, this.states.tableOf(name))];
    log.incidents?.resolve(incidentKeyOf("stale-rows", facts));
    reportIncident(
      log,
      incident("stale-rows", { ...facts, topics, message: `${message} The row is skipped, and must be corrected.` }),
    );
  }

  hasBadRow(name: string): boolean {
    return this.entries.get(name)?.hasBadRow ?? false;
  }

  needsAllRows(name: string): boolean {
    return this.entries.get(name)?.needsAllRows ?? false;
  }

  /** Ends a check, and puts the tables that its findings affect under suspicion. Call it after `judge`. */
  endCheck(
    name: string,
    { extent, referring }: { extent: Extent | undefined; referring: readonly Struct[] | undefined },
  ): void {
    if (extent?.kind === "new-columns" && this.entries.get(name)?.staleBecause) this.awaitingRewrite.add(name);
    else this.awaitingRewrite.delete(name);
    this.suspectReached(name, this.extents.end(name, referring));
  }

  /** Ends a suspicion. `found` is an error if the table cannot be compared with its topic. */
  judge(
    name: string,
    found: Pick<TopicDifference, "isEqual" | "hasNewKey" | "remainingRows"> | Error,
  ): Repair | undefined {
    const { suspicion, hasSurplus } = this.entries.get(name)!;
    const { cause, reach, isUnlikely, isFrequent, isGap } = suspicion!;
    this.entries.update(name, { suspicion: undefined });
    if (!this.states.topicsOfTables().has(name)) return void this.noteRepaired(name);
    if (!("isEqual" in found)) return void this.noteUncompared(name, suspicion!, found);
    if (found.remainingRows && reach === "removed" && !isUnlikely && !(isFrequent && hasSurplus)) {
      const message = `${cause}. Its copies may have rows that the table no longer has. ${found.remainingRows}`;
      this.states.reportSurplus(name, { message });
    }
    if (isGap && this.states.isPartial(name)) {
      const message = `${cause}. Rows that were inserted into ${name} meanwhile cannot be told from those that its snapshot leaves out.`;
      reportMissedChanges(this.context.log, message, { ifChanged: true });
    }
    if (found.isEqual) return void this.noteRepaired(name);
    const table = this.states.tableOf(name);
    this.entries.update(name, {
      staleBecause: cause,
      isRepairing: true,
      needsAllRows: found.hasNewKey || this.needsAllRows(name) || undefined,
    });
    if (!this.hasBadRow(name)) this.entries.reportStale(table, `${cause}, so its topic differs from the table.`);
    return { table, kind: "difference" };
  }

  private noteUncompared(name: string, suspicion: Suspicion, error: Error): void {
    const { config, log } = this.context;
    const message = `${suspicion.cause}, and its topic cannot be repaired. ${error.message}`;
    if (!config.capture) {
      if (suspicion.isUnlikely)
        return log.warn(`${message} To read its rows again, run: ${snapshotCommand(this.context, name)}`);
      if (suspicion.wasEmptied) this.states.reportSurplus(name, { message });
      if (suspicion.isOnlyRemoval) return;
    }
    const isReported = suspicion.isFrequent && this.entries.get(name)?.staleBecause === suspicion.cause;
    this.entries.update(name, { staleBecause: suspicion.cause, isRepairing: undefined });
    if (!isReported && !this.hasBadRow(name)) this.entries.reportStale(this.states.tableOf(name), message);
  }

  /** Notes that the topic equals its table. That also resolves incidents from before the connector was adopted as a capture. */
  noteRepaired(name: string): void {
    if (this.hasBadRow(name)) return;
    // An earlier task may have opened the incident, and ended before it stored its state.
    this.entries.resolve(name, { mayBeOpen: !this.repaired.has(name) });
    this.repaired.add(name);
    this.entries.update(name, { needsAllRows: undefined });
    // The topics of any other connector may no longer show the surplus rows of its copies.
    if (!this.context.config.capture || !this.entries.get(name)?.hasSurplus) return;
    this.context.log.incidents?.resolve(incidentKeyOf("surplus-rows", { subject: name }));
    this.entries.update(name, { hasSurplus: undefined });
  }

  /** Whether copies lack a column of the table. */
  lacksColumns(table: TableId): boolean {
    return this.entries.get(qualifiedName(table))?.lacking !== undefined;
  }
}

export function cascadeSuspicion(parent: string, child: string): Suspicion {
  const cause = `A change of ${parent} may have triggered a foreign key's action on ${child}`;
  return { cause, reach: "removed", isFrequent: true };
}
