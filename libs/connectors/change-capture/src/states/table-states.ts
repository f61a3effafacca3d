// Tracks whether the topic of each captured table still describes the table's rows. Databases log no rows for DDL, and the catalog
// does not show what a statement did to them. A migration therefore only raises a *suspicion*, until the table has been compared
// with its topic. *Stale* rows are missing or outdated in the topic, and *surplus* rows are in the topic but no longer in the table.
// A *copy* is a table that a sink writes from the topic.
//
//   SNAPSHOTTING → IN_SYNC        the table has been read
//   IN_SYNC → CHECKING            rows may have changed without events
//   CHECKING → IN_SYNC            the topic equals the table
//   CHECKING → REPAIRING, STALE   it differs; it cannot be compared
//   STALE → REPAIRING             a user requests a snapshot of the whole table
//   REPAIRING → IN_SYNC, STALE    the snapshot has ended; it has failed, was stopped, or began before another migration
import { reportIncident, type TableStatus } from "@moldau/connect";
import { incident, incidentKeyOf } from "@moldau/problems";
import { tableTopic } from "../names";
import { qualifiedName, type TableId } from "../table";
import { type Cause, UNKNOWN } from "./extents";
import { type Repair, Repairs } from "./repairs";
import { badRowText, type StatesContext, type Suspicion, TableEntries } from "./table-entries";

/** What a migration may have done to rows, from the mildest to the worst. Merged suspicions keep the worst. */
const REACHES: readonly Suspicion["reach"][] = ["changed", "added", "removed"];
/**
 * This state key is set if the connector has recorded since its first start which tables have events. It is absent if the
 * connector began with stored offsets and no such record, as after a migration from Debezium.
 */
const KNOWS_EVENTS = "knows-events";
/** How long a new column may be in no event. An application usually writes the column soon. */
const NEW_COLUMN_GRACE_MS = 30_000;

export class TableStates {
  /** The tables that inherit from each listed table that has any. */
  heirs: ReadonlyMap<string, readonly string[]> = new Map();
  /** The listed tables whose events are those of their partitions. */
  partitioned: readonly string[] = [];
  readonly repairs: Repairs;
  private tables = new Map<string, TableId>();
  private readonly parents = new Map<string, Pick<TableStatus, "parents">>();
  private readonly entries: TableEntries;
  /** The number of rows read so far, by unfinished table: `unread` for the initial snapshot, `requested` for incremental ones. */
  private unread = new Map<string, number>();
  private requested: ReadonlyMap<string, number> = new Map();
  /** The tables that were marked as having events only because the snapshot will read them. An empty table loses the mark. */
  private presumedToHaveEvents = new Set<string>();
  private readonly skipped = new Set<string>();
  /** The tables whose changes the database does not send, each with the reason. */
  private unstreamed: ReadonlyMap<string, string> = new Map();
  /** The unstreamed tables that will be streamed without any action by the user. */
  private waiting: ReadonlySet<string> = new Set();
  /** The tables whose first snapshot is an incremental one that has not ended. */
  private initial: readonly string[] = [];
  private topics: ReadonlyMap<string, string> | undefined;
  private isPublished = false;
  /** A new task may have missed migrations, so all tables begin with a revision that no earlier task has given them. */
  private readonly firstRevision = Date.now();
  private readonly revisions = new Map<string, number>();

  /** `isPartial` says whether the snapshot leaves out rows of a table on purpose. */
  constructor(
    private readonly context: StatesContext,
    readonly isPartial: (name: string) => boolean = () => false,
  ) {
    this.entries = new TableEntries(context);
    this.repairs = new Repairs(context, this.entries, this);
  }

  get listed(): TableId[] {
    return [...this.tables.values()];
  }

  tableOf(name: string): TableId {
    return this.tables.get(name)!;
  }

  /** The tables that the initial snapshot has not finished. Undefined before `publish`. */
  unreadTables(): string[] | undefined {
    return this.isPublished ? [...this.unread.keys(), ...this.initial] : undefined;
  }

  /** The topic of each table that has events. */
  topicsOfTables(): ReadonlyMap<string, string> {
    return (this.topics ??= new Map(
      [...this.tables].flatMap(([name, table]) =>
        this.isSkipped(name) || this.unstreamed.has(name) ? [] : [[name, tableTopic(this.context.config, table)]],
      ),
    ));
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
    this.heirs = new Map(tables.flatMap((table) => (table.heirs?.length ? [[qualifiedName(table), table.heirs]] : [])));
    this.partitioned = tables.filter(({ isPartitioned }) => isPartitioned).map(qualifiedName);
    this.parents.clear();
    for (const table of tables) {
      const parents = table.ancestors?.filter(({ isSplit }) => isSplit).map(qualifiedName);
      if (parents?.length) this.parents.set(qualifiedName(table), { parents });
    }
    this.topics = undefined;
    for (const name of this.revisions.keys()) if (!this.tables.has(name)) this.revisions.delete(name);
    for (const name of this.entries.all.keys()) if (!this.tables.has(name)) this.noteAbsent(name);
  }

  /** Starts to report the states. `unread` lists the tables of the initial snapshot, which has not stored an offset yet. */
  publish(unread: readonly TableId[] = []): void {
    this.unread = new Map(unread.map((table) => [qualifiedName(table), 0]));
    this.isPublished = true;
    // Rows of these tables can reach Kafka before another offset is stored, so the tables are presumed to have events.
    this.presumedToHaveEvents = new Set([...this.unread.keys()].filter((name) => this.hasEvents(name) === false));
    for (const name of this.presumedToHaveEvents) this.context.state?.set(`has-events:${name}`, "true");
    this.context.reportTables?.(() =>
      [...this.tables.keys()]
        .sort()
        .map((name) => ({ ...this.statusOf(name), ...this.revisionOf(name), ...this.parents.get(name) })),
    );
  }

  /** The progress of the initial snapshot. */
  noteRead(table: TableId, rows: number | "all"): void {
    const name = qualifiedName(table);
    if (rows === "all" && this.presumedToHaveEvents.has(name) && this.unread.get(name) === 0)
      this.context.state?.set(`has-events:${name}`, null);
    if (rows === "all") this.unread.delete(name);
    else this.unread.set(name, (this.unread.get(name) ?? 0) + rows);
  }

  noteRequested(rowsByTable: ReadonlyMap<string, number>, initial: readonly string[] = []): void {
    this.initial = initial;
    this.requested = rowsByTable;
  }

  /** Call it for the first row of each version of a table. */
  noteEvent({ namespace, name }: TableId, columns: readonly string[]): void {
    const qualified = qualifiedName({ namespace, name });
    this.context.state?.set(`has-events:${qualified}`, "true");
    this.noteCreated({ namespace, name });
    this.forgetColumns({ namespace, name }, columns);
  }

  /** Notes a table that is left out because it has no key. */
  noteSkipped(table: TableId): void {
    const name = qualifiedName(table);
    if (!this.skipped.has(name))
      this.context.log.warn(`${name} is not captured, because it has no key. To capture it, add a primary key.`);
    this.skipped.add(name);
    this.topics = undefined;
  }

  noteNotSkipped(table: TableId): void {
    if (this.skipped.delete(qualifiedName(table))) this.topics = undefined;
  }

  /** Sets the captured tables whose changes the database does not send, each with the reason. Those in `waiting` need no action. */
  noteUnstreamed(reasonsByTable: ReadonlyMap<string, string>, waiting: ReadonlySet<string> = new Set()): void {
    this.waiting = waiting;
    this.unstreamed = reasonsByTable;
    this.topics = undefined;
  }

  /** Whether the table's events include its history. No snapshot repairs that. */
  noteHistory(table: TableId, hasHistory: boolean): void {
    const name = qualifiedName(table);
    if (hasHistory !== (this.entries.get(name)?.hasHistory ?? false))
      this.entries.update(name, { hasHistory: hasHistory || undefined });
  }

  /** Whether the connector has written events of the table, or undefined if that is unknown. */
  hasEvents(table: TableId | string): boolean | undefined {
    const { state } = this.context;
    if (state?.get(`has-events:${nameOf(table)}`)) return true;
    return state?.get(KNOWS_EVENTS) ? false : undefined;
  }

  noteCreated({ namespace, name }: TableId): void {
    this.tables.set(qualifiedName({ namespace, name }), { namespace, name });
    this.topics = undefined;
  }

  /** Notes any change of a table's definition, which its copies then look up. */
  noteRedefined(table: TableId): void {
    const name = qualifiedName(table);
    this.revisions.set(name, Math.max(Date.now(), (this.revisions.get(name) ?? this.firstRevision) + 1));
  }

  /** Notes a table that no longer exists under this name. No snapshot could repair it, so its incident ends. */
  noteAbsent(table: TableId | string): void {
    const name = nameOf(table);
    this.tables.delete(name);
    this.revisions.delete(name);
    this.topics = undefined;
    this.repairs.noteAbsent(name);
    this.entries.resolve(name);
    this.entries.update(name, {
      suspicion: undefined,
      hasSurplus: undefined,
      hasHistory: undefined,
      lacking: undefined,
      needsSample: undefined,
    });
  }

  noteDropped(table: TableId | string): void {
    this.context.log.info(`${nameOf(table)} was dropped, but its topic and its copies keep their rows.`);
  }

  /** Notes a TRUNCATE without an event. */
  noteTruncated(table: TableId): void {
    if (this.hasEvents(table) === false) return;
    const name = qualifiedName(table);
    this.suspect(name, { cause: `${name} was truncated`, reach: "removed", wasEmptied: true, isOnlyRemoval: true });
  }

  /** Notes a column that copies still lack. A sink learns of a column only from a record that has it. */
  noteNewColumn(table: TableId, column: string, { hasValues }: { hasValues: boolean }): void {
    const name = qualifiedName(table);
    const { columns = [], warnAtMs = hasValues ? Date.now() + NEW_COLUMN_GRACE_MS : undefined } =
      this.entries.get(name)?.lacking ?? {};
    this.entries.update(name, { lacking: { columns: [...new Set(columns).add(column)], warnAtMs } });
    if (hasValues) this.repairs.noteNewDefault(table, column);
  }

  /** Notes that a column of a capture is gone or has another type. Views learn of that only from a record. */
  noteRetyped(table: TableId): void {
    if (this.context.config.capture) this.entries.update(qualifiedName(table), { needsSample: true });
  }

  /** Forgets columns that copies no longer lack, because they have been written or dropped. */
  forgetColumns(table: TableId, forgotten: readonly string[]): void {
    const lacking = this.entries.get(qualifiedName(table))?.lacking;
    if (lacking === undefined) return;
    const columns = lacking.columns.filter((column) => !forgotten.includes(column));
    this.entries.update(qualifiedName(table), { lacking: columns.length > 0 ? { ...lacking, columns } : undefined });
  }

  /** Puts the table under suspicion. A known `cause` lets a capture read less of the table. */
  suspect(table: TableId | string, suspicion: Suspicion, cause: Cause = UNKNOWN): void {
    if (this.repairs.noteCause(nameOf(table), cause)) this.renewSuspicion(nameOf(table), suspicion);
  }

  /** Renews a suspicion whose cause has been noted. */
  renewSuspicion(name: string, latest: Suspicion): void {
    const earlier = this.entries.get(name)?.suspicion ?? latest;
    const reach = REACHES.findLast((each) => each === earlier.reach || each === latest.reach)!;
    const wasEmptied = earlier.wasEmptied ?? latest.wasEmptied;
    const isOnlyRemoval = earlier.isOnlyRemoval && latest.isOnlyRemoval;
    const isFrequent = earlier.isFrequent && latest.isFrequent;
    const isGap = earlier.isGap ?? latest.isGap;
    this.entries.update(name, {
      suspicion: { ...(earlier.isUnlikely ? latest : earlier), reach, wasEmptied, isOnlyRemoval, isFrequent, isGap },
      isCovered: undefined,
    });
  }

  /** Returns the first suspicion whose table is not being read, and is not resting after a frequent suspicion. */
  nextSuspicion(
    isResting: (name: string) => boolean = () => false,
    isExcepted: (name: string) => boolean = () => false,
  ): { readonly name: string; readonly suspicion: Suspicion } | undefined {
    for (const [name, { suspicion }] of this.entries.all)
      if (suspicion && !this.requested.has(name) && !isExcepted(name) && !(suspicion.isFrequent && isResting(name)))
        return { name, suspicion };
    return undefined;
  }

  isBeingRead(name: string): boolean {
    return this.requested.has(name);
  }

  /** Returns the table's suspicion, or undefined while the table is being read. Each call of `suspect` replaces the object. */
  suspicionOf(name: string): Suspicion | undefined {
    return this.requested.has(name) ? undefined : this.entries.get(name)?.suspicion;
  }

  /** Returns the snapshots that bring new columns to the copies, and new types to the views. */
  reviewNewColumns(): Repair[] {
    const repairs: Repair[] = [];
    for (const [name, { lacking, needsSample, suspicion, staleBecause }] of this.entries.all) {
      const table = this.tables.get(name);
      if (!(lacking ?? needsSample) || !table || suspicion || staleBecause || this.requested.has(name)) continue;
      // A sample repeats rows. Unless all tables have keys, the table's next change gets the chance to bring the columns.
      const isDue =
        this.context.config["skip.tables.without.key"] ||
        Date.now() >= (lacking?.warnAtMs ?? (needsSample ? 0 : Infinity));
      if (!isDue || !this.mayRepeatRows(name)) continue;
      repairs.push({ table, kind: "sample" });
      this.entries.update(name, { lacking: undefined, needsSample: undefined });
    }
    return repairs;
  }

  /** A row must not reach a topic that leaves it out, and the row of an outbox would become a second message. */
  private mayRepeatRows(name: string): boolean {
    const { config, properties } = this.context;
    return (
      !this.isPartial(name) &&
      !config["skipped.operations"].some((op) => op === "c" || op === "u") &&
      !Object.values(properties).some((value) => value.trim().endsWith("EventRouter"))
    );
  }

  /** Call this and `noteSnapshotEnd` only for a snapshot of the whole table. */
  noteSnapshotStart(table: TableId): void {
    this.entries.update(qualifiedName(table), { isCovered: true });
  }

  noteSnapshotEnd(table: TableId): void {
    const name = qualifiedName(table);
    const { isCovered, suspicion } = this.entries.get(name) ?? {};
    if (!isCovered || this.context.config.capture) return;
    // The incident outlasts the entry if the offsets are reset.
    this.context.log.incidents?.resolve(incidentKeyOf("stale-rows", { subject: name }));
    const remaining = suspicion?.reach === "removed" ? suspicion : undefined;
    this.entries.update(name, {
      staleBecause: undefined,
      isRepairing: undefined,
      isCovered: undefined,
      lacking: undefined,
      hasSurplus: undefined,
      suspicion: remaining,
    });
  }

  isSkipped(name: string): boolean {
    return this.skipped.has(name);
  }

  reportSurplus(name: string, cause: { message: string }): void {
    this.entries.update(name, { hasSurplus: true });
    const table = this.tables.get(name);
    const topics = table && [tableTopic(this.context.config, table)];
    reportIncident(this.context.log, incident("surplus-rows", { subject: name, message: cause.message, topics }));
  }

  private revisionOf(name: string): Pick<TableStatus, "revision"> | undefined {
    return this.context.config.capture ? { revision: this.revisions.get(name) ?? this.firstRevision } : undefined;
  }

  private statusOf(name: string): TableStatus {
    const { suspicion, staleBecause, hasSurplus, hasHistory, lacking } = this.entries.get(name) ?? {};
    const rows = this.unread.get(name) ?? this.requested.get(name);
    const omission = this.unstreamed.get(name) ?? (this.skipped.has(name) && "It has no key.");
    if (omission && this.waiting.has(name)) return { name, state: "SNAPSHOTTING", rows: 0, detail: omission };
    if (omission) return { name, state: "SKIPPED", detail: omission };
    const sharing = this.repairs.sharingTables().get(name);
    if (sharing && rows === undefined) return { name, state: "STALE", detail: sharing };
    if (this.repairs.hasBadRow(name) && rows === undefined)
      return { name, state: "STALE", detail: `${badRowText(name)}.` };
    if (staleBecause && suspicion && rows === undefined) return { name, state: "CHECKING", detail: `${staleBecause}.` };
    if (staleBecause)
      return { name, state: rows === undefined ? "STALE" : "REPAIRING", rows, detail: `${staleBecause}.` };
    if (rows !== undefined) return { name, state: "SNAPSHOTTING", rows };
    if (suspicion) return { name, state: "CHECKING", detail: `${suspicion.cause}.` };
    if (hasHistory) return { name, state: "STALE", detail: "Its events include its history." };
    const details = [hasSurplus && "Rows have left the table without events.", lacking && lackingText(lacking.columns)];
    return { name, state: hasSurplus ? "STALE" : "IN_SYNC", detail: details.filter(Boolean).join(" ") || undefined };
  }
}

function nameOf(table: TableId | string): string {
  return typeof table === "string" ? table : qualifiedName(table);
}

function lackingText(columns: readonly string[]): string {
  return `Until its next insert or update, copies lack these new columns: ${columns.join(", ")}.`;
}
