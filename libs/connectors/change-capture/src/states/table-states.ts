// Whether the topic of each table still describes its rows. Databases log no rows for DDL, and the catalog does not show what
// a statement did to them, so a migration is only a suspicion until the table has been compared with its topic.
//
//   SNAPSHOTTING → IN_SYNC        the table has been read
//   IN_SYNC → CHECKING            rows may have changed without events
//   CHECKING → IN_SYNC, STALE     the topic equals the table; it differs, or cannot be compared
//   STALE → REPAIRING             a snapshot of the whole table is requested
//   REPAIRING → IN_SYNC, STALE    it has ended; it has failed, was stopped, or began before another migration
import { reportIncident, type SourceContext, type TableStatus, type TopicComparison } from "@moldau/connect";
import { incident, incidentKeyOf } from "@moldau/problems";
import type { ChangeCaptureConfig } from "../config";
import { tableTopic } from "../names";
import { qualifiedName, type TableId } from "../table";
import { snapshotCommand } from "./incidents";

export type StatesContext = Pick<
  SourceContext<ChangeCaptureConfig>,
  "connectorName" | "config" | "properties" | "log" | "state" | "reportTables" | "compareTable"
>;

export interface Suspicion {
  /** A sentence without its period. */
  readonly cause: string;
  /** What may have happened. Each includes those before it in `REACHES`. */
  readonly reach: "changed" | "added" | "removed";
  /** Routine maintenance looks the same, so it takes a comparison to make it an incident. */
  readonly isUnlikely?: boolean | undefined;
  /** The removal is certain, so only a comparison can show that the topic has no surplus rows. */
  readonly wasEmptied?: boolean | undefined;
  /** Nothing but a removal has happened, so every row that the table has now has its event. */
  readonly isOnlyRemoval?: boolean | undefined;
}

/** Stored as JSON. A table that is in sync has none. */
interface Entry {
  suspicion?: Suspicion | undefined;
  staleBecause?: string | undefined;
  /** Its incident ends with an acknowledgement, of which the task does not learn, so this lasts until the next snapshot. */
  hasSurplus?: true | undefined;
  hasHistory?: true | undefined;
  /** A snapshot of the whole table has begun since the last suspicion. */
  isCovered?: true | undefined;
  /** New columns that no event has. `warnAtMs` is set if the older rows have values in one. */
  lacking?: { readonly columns: readonly string[]; readonly warnAtMs?: number | undefined } | undefined;
}

/** An incremental snapshot that the connector takes by itself. */
export interface Repair {
  readonly table: TableId;
  /** `replacement` begins with a truncate event. `sample` is one chunk, from which sinks learn of new columns. */
  readonly kind?: "replacement" | "sample" | undefined;
}

const REACHES: readonly Suspicion["reach"][] = ["changed", "added", "removed"];
const ENTRIES = "table-states";
/** The connector has noted the tables with events since its first start, which earlier releases and Debezium have not. */
const KNOWS_EVENTS = "knows-events";
/** An application usually writes a new column soon. */
const NEW_COLUMN_GRACE_MS = 30_000;

export class TableStates {
  private tables = new Map<string, TableId>();
  private readonly entries: Map<string, Entry>;
  /** The rows that the initial snapshot has read of its unfinished tables, and likewise for incremental snapshots. */
  private unread = new Map<string, number>();
  private requested: ReadonlyMap<string, number> = new Map();
  /** The tables that have no events, unless this task's snapshot finds rows in them. */
  private presumed = new Set<string>();
  private readonly skipped = new Set<string>();
  private unstreamed: ReadonlyMap<string, string> = new Map();

  constructor(private readonly context: StatesContext) {
    this.entries = new Map(JSON.parse(context.state?.get(ENTRIES) ?? "[]") as [string, Entry][]);
  }

  get listed(): TableId[] {
    return [...this.tables.values()];
  }

  private get repairsItself(): boolean {
    return this.context.config["stale.rows.handling.mode"] === "snapshot";
  }

  /** Call it if the connector has no offset. */
  noteFirstStart(): void {
    this.context.state?.set(KNOWS_EVENTS, "true");
  }

  /** Sets the captured tables. */
  list(tables: readonly TableId[]): void {
    this.tables = new Map(
      tables.map(({ namespace, name }) => [qualifiedName({ namespace, name }), { namespace, name }]),
    );
    for (const name of this.entries.keys()) if (!this.tables.has(name)) this.noteAbsent(name);
  }

  /** Shows the states from now on. The initial snapshot has yet to read `unread`, and to store its first offset. */
  publish(unread: readonly TableId[] = []): void {
    this.unread = new Map(unread.map((table) => [qualifiedName(table), 0]));
    // Their rows can reach Kafka without another offset.
    this.presumed = new Set([...this.unread.keys()].filter((name) => this.hasEvents(name) === false));
    for (const name of this.presumed) this.context.state?.set(`has-events:${name}`, "true");
    this.context.reportTables?.(() => [...this.tables.keys()].sort().map((name) => this.statusOf(name)));
  }

  /** The progress of the initial snapshot. */
  noteRead(table: TableId, rows: number | "all"): void {
    const name = qualifiedName(table);
    if (rows === "all" && this.presumed.has(name) && this.unread.get(name) === 0)
      this.context.state?.set(`has-events:${name}`, null);
    if (rows === "all") this.unread.delete(name);
    else this.unread.set(name, (this.unread.get(name) ?? 0) + rows);
  }

  noteRequested(rowsByTable: ReadonlyMap<string, number>): void {
    this.requested = rowsByTable;
  }

  /** Call it for the first row of each version of a table. */
  noteEvent({ namespace, name }: TableId, columns: readonly string[]): void {
    const qualified = qualifiedName({ namespace, name });
    this.context.state?.set(`has-events:${qualified}`, "true");
    this.noteCreated({ namespace, name });
    this.forgetColumns({ namespace, name }, columns);
  }

  /** For a table that is left out because it has no key. */
  noteSkipped(table: TableId): void {
    const name = qualifiedName(table);
    if (!this.skipped.has(name))
      this.context.log.warn(`${name} is not captured, because it has no key. To capture it, add a primary key.`);
    this.skipped.add(name);
  }

  noteNotSkipped(table: TableId): void {
    this.skipped.delete(qualifiedName(table));
  }

  /** Sets the captured tables whose changes the database does not send, each with the reason. */
  noteUnstreamed(reasonsByTable: ReadonlyMap<string, string>): void {
    this.unstreamed = reasonsByTable;
  }

  /** Whether the table's events include its history. No snapshot repairs that. */
  noteHistory(table: TableId, hasHistory: boolean): void {
    const name = qualifiedName(table);
    if (hasHistory !== (this.entries.get(name)?.hasHistory ?? false))
      this.update(name, { hasHistory: hasHistory || undefined });
  }

  /** Undefined if that is unknown. */
  hasEvents(table: TableId | string): boolean | undefined {
    const { state } = this.context;
    if (state?.get(`has-events:${nameOf(table)}`)) return true;
    return state?.get(KNOWS_EVENTS) ? false : undefined;
  }

  noteCreated({ namespace, name }: TableId): void {
    this.tables.set(qualifiedName({ namespace, name }), { namespace, name });
  }

  /** For a table that no longer exists under this name. No snapshot could repair it, so its incident ends. */
  noteAbsent(table: TableId | string): void {
    const name = nameOf(table);
    this.tables.delete(name);
    this.resolve(name);
    this.update(name, { suspicion: undefined, hasSurplus: undefined, hasHistory: undefined, lacking: undefined });
  }

  noteDropped(table: TableId | string): void {
    this.context.log.info(`${nameOf(table)} was dropped, but its topic and its copies keep their rows.`);
  }

  /** For a TRUNCATE without an event. */
  noteTruncated(table: TableId): void {
    if (this.hasEvents(table) === false) return;
    const name = qualifiedName(table);
    const cause = `${name} was truncated, but its copies keep their rows. For truncate events, set skipped.operations to none`;
    // Only the topic shows whether the table still had any rows.
    if (this.context.compareTable)
      this.suspect(name, { cause, reach: "removed", wasEmptied: true, isOnlyRemoval: true });
    else this.reportSurplus(name, { message: `${cause}.` });
  }

  /** A sink learns of a column only from a record that has it. */
  noteNewColumn(table: TableId, column: string, { hasValues }: { hasValues: boolean }): void {
    const name = qualifiedName(table);
    const { columns = [], warnAtMs = hasValues ? Date.now() + NEW_COLUMN_GRACE_MS : undefined } =
      this.entries.get(name)?.lacking ?? {};
    this.update(name, { lacking: { columns: [...new Set(columns).add(column)], warnAtMs } });
  }

  /** For columns that copies no longer lack, because they have been written or dropped. */
  forgetColumns(table: TableId, forgotten: readonly string[]): void {
    const lacking = this.entries.get(qualifiedName(table))?.lacking;
    if (lacking === undefined) return;
    const columns = lacking.columns.filter((column) => !forgotten.includes(column));
    this.update(qualifiedName(table), { lacking: columns.length > 0 ? { ...lacking, columns } : undefined });
  }

  suspect(table: TableId | string, latest: Suspicion): void {
    const name = nameOf(table);
    const earlier = this.entries.get(name)?.suspicion ?? latest;
    const reach = REACHES.findLast((each) => each === earlier.reach || each === latest.reach)!;
    const wasEmptied = earlier.wasEmptied ?? latest.wasEmptied;
    const isOnlyRemoval = earlier.isOnlyRemoval && latest.isOnlyRemoval;
    this.update(name, {
      suspicion: { ...(earlier.isUnlikely ? latest : earlier), reach, wasEmptied, isOnlyRemoval },
      isCovered: undefined,
    });
  }

  /** The first one whose table is not being read. */
  nextSuspicion(): { readonly name: string; readonly suspicion: Suspicion } | undefined {
    for (const [name, { suspicion }] of this.entries)
      if (suspicion && !this.requested.has(name)) return { name, suspicion };
    return undefined;
  }

  /** Each call of `suspect` makes it another object. Undefined while the table is being read. */
  suspicionOf(name: string): Suspicion | undefined {
    return this.requested.has(name) ? undefined : this.entries.get(name)?.suspicion;
  }

  /** Ends a suspicion. `found` is undefined if the table could not be compared. */
  judge(name: string, found: TopicComparison | undefined): Repair | undefined {
    const { log, config, properties } = this.context;
    const { cause, reach, isUnlikely, wasEmptied, isOnlyRemoval } = this.entries.get(name)!.suspicion!;
    this.update(name, { suspicion: undefined });
    const [stale, surplus] = [found?.stale ?? (isOnlyRemoval ? 0 : undefined), found?.surplus];
    if (stale === undefined && !surplus && isUnlikely && !this.repairsItself)
      return void log.warn(`${cause}. To read its rows again, run: ${snapshotCommand(this.context, name)}`);
    // Other causes, such as skipped.operations, also leave rows in a topic.
    const mayHaveSurplus =
      reach === "removed" && (surplus === undefined ? !isUnlikely : surplus > 0) && this.hasEvents(name) !== false;
    const mayReplace =
      this.repairsItself &&
      !config["skipped.operations"].includes("t") &&
      (found?.isOrdered ?? properties["topic.creation.default.partitions"] === "1");
    const isReplaced = mayHaveSurplus && mayReplace;
    if (mayHaveSurplus && !isReplaced && (found || wasEmptied || this.repairsItself)) {
      const message = `${cause}. The topic and its copies ${surplus ? `have ${surplus}` : "may have"} rows that the table no longer has.`;
      this.reportSurplus(name, { message });
    }
    if (stale === 0 && !isReplaced) return void this.resolve(name);
    const table = this.tables.get(name)!;
    this.update(name, { staleBecause: cause });
    this.reportStale(
      table,
      `${cause}. No events describe that, so in the topic and its copies, older rows ${stale !== undefined ? "are" : "may be"} missing or outdated.`,
    );
    return this.repairsItself ? { table, kind: isReplaced ? "replacement" : undefined } : undefined;
  }

  /** Returns the snapshots that bring new columns to the copies, or else warns of those that they have lacked for long. */
  reviewNewColumns(): Repair[] {
    const repairs: Repair[] = [];
    for (const [name, { lacking, suspicion, staleBecause }] of this.entries) {
      const table = this.tables.get(name);
      if (!lacking || !table || suspicion || staleBecause || this.requested.has(name)) continue;
      if (this.repairsItself) {
        repairs.push({ table, kind: "sample" });
        this.update(name, { lacking: undefined });
      } else if (Date.now() >= (lacking.warnAtMs ?? Infinity)) {
        this.update(name, { lacking: { columns: lacking.columns } });
        if (this.hasEvents(name) === false) continue;
        this.context.log.warn(
          `${name} is idle. ${lackingText(lacking.columns)} To write them now, run: ${snapshotCommand(this.context, name)}`,
        );
      }
    }
    return repairs;
  }

  /** Call these two for a snapshot of the whole table. */
  noteSnapshotStart(table: TableId): void {
    this.update(qualifiedName(table), { isCovered: true });
  }

  noteSnapshotEnd(table: TableId): void {
    const name = qualifiedName(table);
    const { isCovered, suspicion } = this.entries.get(name) ?? {};
    if (!isCovered) return;
    // The incident outlasts the entry if the offsets are reset.
    this.context.log.incidents?.resolve(incidentKeyOf("stale-rows", { subject: name }));
    const remaining = suspicion?.reach === "removed" ? suspicion : undefined;
    this.update(name, {
      staleBecause: undefined,
      isCovered: undefined,
      lacking: undefined,
      hasSurplus: undefined,
      suspicion: remaining,
    });
  }

  isSkipped(name: string): boolean {
    return this.skipped.has(name);
  }

  private reportSurplus(name: string, cause: { message: string }): void {
    this.update(name, { hasSurplus: true });
    reportIncident(this.context.log, incident("surplus-rows", { subject: name, message: cause.message }));
  }

  private reportStale(table: TableId, message: string): void {
    const { log, config } = this.context;
    const command = snapshotCommand(this.context, qualifiedName(table));
    const [subject, topics, isRepairing] = [qualifiedName(table), [tableTopic(config, table)], this.repairsItself];
    const stale = incident("stale-rows", { subject, message, command, isRepairing, topics });
    if (!isRepairing) return reportIncident(log, stale);
    log.info(message);
    log.incidents?.open(stale);
  }

  private resolve(name: string): void {
    if (this.entries.get(name)?.staleBecause)
      this.context.log.incidents?.resolve(incidentKeyOf("stale-rows", { subject: name }));
    this.update(name, { staleBecause: undefined, isCovered: undefined });
  }

  private statusOf(name: string): TableStatus {
    const { suspicion, staleBecause, hasSurplus, hasHistory, lacking } = this.entries.get(name) ?? {};
    const rows = this.unread.get(name) ?? this.requested.get(name);
    const omission = this.unstreamed.get(name) ?? (this.skipped.has(name) && "It has no key.");
    if (omission) return { name, state: "SKIPPED", detail: omission };
    if (staleBecause)
      return { name, state: rows === undefined ? "STALE" : "REPAIRING", rows, detail: `${staleBecause}.` };
    if (rows !== undefined) return { name, state: "SNAPSHOTTING", rows };
    if (suspicion) return { name, state: "CHECKING", detail: `${suspicion.cause}.` };
    if (hasHistory) return { name, state: "STALE", detail: "Its events include its history." };
    const details = [hasSurplus && "Rows have left the table without events.", lacking && lackingText(lacking.columns)];
    return { name, state: hasSurplus ? "STALE" : "IN_SYNC", detail: details.filter(Boolean).join(" ") || undefined };
  }

  private update(name: string, changes: Entry): void {
    const entry = { ...this.entries.get(name), ...changes };
    if (Object.values(entry).some(Boolean)) this.entries.set(name, entry);
    else this.entries.delete(name);
    this.context.state?.set(ENTRIES, JSON.stringify([...this.entries]));
  }
}

function nameOf(table: TableId | string): string {
  return typeof table === "string" ? table : qualifiedName(table);
}

function lackingText(columns: readonly string[]): string {
  return `Until its next insert or update, copies lack these new columns: ${columns.join(", ")}.`;
}
