/**
 * Turns binlog events into batches of records. Each batch ends with a *checkpoint*, an item that carries only the source
 * offset, so records carry no offsets. After a restart within a transaction, the events that an earlier task has written are
 * handled again, and their records are discarded. Between transactions, the stream lets incremental snapshots insert their
 * rows.
 */
import { type Checkpoint, ConfigError, type SourceItem } from "@moldau/connect";
import { eventTime, type IncrementalSnapshots, type TableId } from "@moldau/connectors-change-capture";
import {
  type BinlogEvent,
  type BinlogPosition,
  checksForeignKeys,
  comparePositions,
  EventType,
  parseQuery,
  type RowsEventType,
  rowsEventTypes,
} from "../binlog/events";
import { parseGtidEvent } from "../binlog/gtids";
import { parseStatement, type TableChange } from "../binlog/statements";
import type { ReadContext } from "../config";
import type { SchemaHistory } from "../history/schema-history";
import { compareTables, type TableCatalog } from "../server/catalog";
import type { ServerSettings } from "../server/server-settings";
import { BinlogProgress } from "./binlog-progress";
import type { CapturedTable } from "./captured-table";
import { type MappedTable, MappedTables } from "./mapped-tables";
import { noteMigration, noteStatement } from "./migrations";
import { formatOffset, type Offset } from "./offset";
import { appendChange, decodeChanges, type RowChange } from "./row-changes";
import type { Selection } from "./selection";
import type { Provenance } from "./source-info";

/** A filter that leaves out the changes of rows that an unfinished snapshot has yet to read. */
export interface ChangeFilter {
  passes(table: TableId): "all" | "some" | "none";
  /** Filters the changes of a table of which some changes pass. The result has one element for each change. */
  apply(table: CapturedTable, changes: readonly RowChange[]): Promise<RowChange[]>;
}

export interface StreamOptions {
  readonly context: Pick<
    ReadContext,
    "config" | "properties" | "log" | "reject" | "reportLag" | "connectorName" | "state"
  >;
  readonly history: SchemaHistory;
  readonly snapshots?: IncrementalSnapshots<BinlogPosition>;
  readonly selection: Selection;
  readonly catalog: TableCatalog;
  readonly settings: Omit<ServerSettings, "variables">;
  readonly start: Offset;
  readonly end?: BinlogPosition | undefined;
  readonly filter?: ChangeFilter | undefined;
}

const BATCH_RECORDS = 500;
/** How often the offset advances while no captured table changes. */
const IDLE_CHECKPOINT_MS = 1000;
/** An idle server sends a heartbeat every second. */
const NEXT_REPORT_MS = 3000;
const WARNING_INTERVAL_MS = 60_000;

export class ChangeStream {
  private readonly progress: BinlogProgress;
  private readonly tables: MappedTables;
  private readonly endsTransactions: boolean;
  private out: SourceItem[] = [];
  private checkpoint = { json: "", atMs: 0 };
  /** Whether a record has been produced since the last checkpoint that ended a transaction. */
  private hasUncommitted = false;
  /** The version of the schema history at the start of the current group (see binlog-progress.ts), like the offset's position. */
  private schemaVersion: string | undefined;
  private readonly warnedAtMs = new Map<string, number>();

  constructor(private readonly options: StreamOptions) {
    const { context, settings, start, history } = options;
    this.schemaVersion = history.mark;
    this.progress = new BinlogProgress(start, settings);
    this.tables = new MappedTables(options);
    this.endsTransactions = context.properties["transaction.boundary"]?.toLowerCase() === "connector";
  }

  async *read(batches: AsyncIterable<Iterable<BinlogEvent>>): AsyncGenerator<SourceItem[]> {
    const { end, context, snapshots } = this.options;
    for await (const events of batches) {
      let lagMs: number | undefined;
      let lengthBeforeEvent = this.out.length;
      let hasEnded = false;
      try {
        for (const event of events) {
          hasEnded = end !== undefined && !this.progress.group && comparePositions(event, end) >= 0;
          if (hasEnded) break;
          const pending = this.handle(event);
          if (pending) await pending;
          this.progress.count(event);
          if (event.type === EventType.heartbeat) lagMs = 0;
          else if (this.progress.group) lagMs = Math.max(0, Date.now() - event.seconds * 1000);
          if (this.out.length >= BATCH_RECORDS) yield await this.takeBatch();
          lengthBeforeEvent = this.out.length;
        }
      } catch (error) {
        // The changes before the failing event are still delivered.
        this.out.length = Math.min(lengthBeforeEvent, this.out.length);
        if (this.out.length > 0) yield await this.takeBatch();
        throw error;
      }
      if (lagMs !== undefined) context.reportLag(lagMs, { nextReportMs: NEXT_REPORT_MS });
      const batch = await this.takeBatch();
      if (batch.length > 0) yield batch;
      if (hasEnded) return;
      const offset = end || this.progress.group ? undefined : this.progress.offset();
      if (!offset || !snapshots) continue;
      for await (const rows of snapshots.advance(
        this.checkpointAt(offset),
        (until) => comparePositions(offset, until) >= 0,
      )) {
        // Chunks follow each other only while the stream has nothing to read.
        context.reportLag(lagMs ?? 0, { nextReportMs: NEXT_REPORT_MS });
        yield rows;
      }
    }
  }

  private async takeBatch(): Promise<SourceItem[]> {
    const { out } = this;
    this.out = [];
    await this.options.snapshots?.observe(out);
    const offset = this.progress.offset();
    if (offset === undefined) return out;
    this.options.selection.capture.heartbeat(out);
    if (out.length === 0 && Date.now() - this.checkpoint.atMs < IDLE_CHECKPOINT_MS) return out;
    const json = JSON.stringify(offset);
    if (out.length === 0 && json === this.checkpoint.json) return out;
    this.checkpoint = { json, atMs: Date.now() };
    this.appendCheckpoint(out, offset);
    return out;
  }

  private appendCheckpoint(out: SourceItem[], offset: Offset): void {
    this.hasUncommitted = offset.transaction !== undefined;
    out.push(this.checkpointAt(offset));
  }

  private checkpointAt(offset: Offset): Checkpoint {
    const { selection, start } = this.options;
    const sourceOffset = formatOffset({ ...offset, snapshot: start.snapshot, schemaVersion: this.schemaVersion });
    return {
      sourcePartition: selection.capture.sourcePartition,
      sourceOffset,
      endsTransaction: offset.transaction === undefined,
    };
  }

  /** Returns a promise only if it has to query the server. */
  private handle(event: BinlogEvent): Promise<void> | void {
    const { progress } = this;
    switch (event.type) {
      case EventType.tableMap:
        return this.tables.add(event);
      case EventType.gtid:
      case EventType.anonymousGtid:
      case EventType.taggedGtid:
      case EventType.mariadbGtid: {
        const parsed = parseGtidEvent(event);
        progress.announce(event, parsed);
        return parsed.isBegin ? this.begin(event, null) : undefined;
      }
      case EventType.query:
      case EventType.compressedQuery:
        return this.handleStatement(event);
      case EventType.xid:
      case EventType.xaPrepare:
        return this.end(event);
      case EventType.rowsQuery:
      case EventType.annotateRows:
        if (progress.group && this.options.context.config["include.query"]) {
          progress.group.query = event.body.toString("utf8", event.type === EventType.rowsQuery ? 1 : 0);
        }
        return;
      case EventType.formatDescription:
        return progress.enterFile(event);
      case EventType.heartbeat:
        return progress.moveTo(event);
      case EventType.executeLoadQuery:
        return this.noteStatement(event, event.body.toString());
      case EventType.incident:
        throw new ConfigError(
          `The server could not log some changes, and recorded an incident at ${event.file}:${event.pos}. ` +
            "Delete the connector's offsets to take a new snapshot.",
        );
      default: {
        const type = rowsEventTypes.get(event.type);
        return type && !event.isUndone ? this.handleRows(event, type) : undefined;
      }
    }
  }

  private begin(event: BinlogEvent, thread: number | null): void {
    const id = this.progress.begin(event, thread);
    this.options.selection.capture.begin(this.outFor(event), id, this.timeOf(event).ts_ms);
  }

  private end(event: BinlogEvent): void {
    const { capture } = this.options.selection;
    if (capture.transaction) capture.end(this.outFor(event), this.timeOf(event).ts_ms);
    this.progress.end(event);
    this.schemaVersion = this.options.history.mark;
    this.tables.endTransaction();
    if (this.endsTransactions && (this.hasUncommitted || this.out.at(-1)?.topic !== undefined)) {
      this.appendCheckpoint(this.out, this.progress.offset()!);
    }
  }

  private handleStatement(event: BinlogEvent): Promise<void> | void {
    const { selection, settings, filter } = this.options;
    const { sql, database, thread } = parseQuery(event);
    const statement = parseStatement(sql, { database, lowersNames: settings.lowersNames });
    if (statement.kind === "begin") return this.begin(event, thread);

    const out = this.outFor(event);
    const endUnlessInTransaction = (): void => (this.progress.group?.id === undefined ? this.end(event) : undefined);
    switch (statement.kind) {
      case "commit":
        return this.end(event);
      case "rollback":
        if (statement.endsTransaction) return this.end(event);
        break;
      case "data":
        this.noteStatement(event, sql);
        break;
      case "truncate":
        if (!selection.hasTable(statement.table) || filter?.passes(statement.table) === "none") break;
        return this.truncate(out, statement.table, event).then(endUnlessInTransaction);
      case "database":
        if (statement.dropsTables) this.options.history.dropDatabase(statement.database);
        if (!selection.schemaChanges || !selection.hasDatabase(statement.database)) break;
        out.push(selection.schemaChanges.ofDatabase(statement.database, sql, this.provenanceOfDdl(event)));
        break;
      case "tables":
        return this.alter(out, statement.changes, { sql, event }).then(endUnlessInTransaction);
      case "other":
    }
    endUnlessInTransaction();
  }

  private async truncate(out: SourceItem[], id: TableId, event: BinlogEvent): Promise<void> {
    const { selection, catalog, context } = this.options;
    selection.capture.noteTruncated(id);
    if (context.config["skipped.operations"].includes("t")) return;
    const definition = (await catalog.table(id)) ?? { ...id, columns: [], primaryKey: [] };
    selection.table(definition, "binlog").events.truncate(out, selection.source.of(id, this.provenanceOfDdl(event)));
  }

  private async alter(out: SourceItem[], changes: readonly TableChange[], by: { sql: string; event: BinlogEvent }) {
    const { context, selection, catalog, history, snapshots, start } = this.options;
    await history.apply(changes, by.event);
    const { file, pos } = this.provenanceOfDdl(by.event);
    for (const change of changes) {
      if (![change.table, change.renamedFrom].some((id) => id && selection.hasTable(id))) continue;
      this.tables.forgetDefinitions();
      const definition = change.type === "DROP" ? undefined : await catalog.table(change.table);
      if (definition && context.config.capture && selection.hasTable(change.table))
        selection.table(definition, "binlog");
      noteMigration(context, selection, { ...change, key: definition?.primaryKey }, `${file}:${pos}`);
      // The snapshot reads tables in the order of their names, so it would never come back to this one.
      const isPassed = start.snapshot && change.renamedFrom && compareTables(change.table, start.snapshot.table) <= 0;
      if (isPassed && selection.capture.snapshots(change.table)) snapshots?.request(change.table);
      if (selection.schemaChanges === undefined) continue;
      out.push(selection.schemaChanges.ofTable({ ...change, definition }, by.sql, this.provenanceOfDdl(by.event)));
    }
  }

  private handleRows(event: BinlogEvent, type: RowsEventType): Promise<void> | void {
    const { selection, filter, context } = this.options;
    const mapped = this.tables.of(event);
    if (mapped === undefined || this.progress.group === undefined) {
      throw new ConfigError(
        `The offset is inside the transaction around ${event.file}:${event.pos}. Set it to the start.`,
      );
    }
    if (mapped === null) return;
    const { table } = mapped;
    const passes = filter?.passes(table.definition) ?? "all";
    const isWritten = this.progress.isWritten(event);
    // With transaction metadata, the changes that are already written have to be counted again.
    if (passes === "none" || (isWritten && !selection.capture.transaction)) return;

    let changes: RowChange[];
    try {
      changes = decodeChanges(event, type, mapped);
    } catch (error) {
      const source = selection.source.of(table.definition, this.provenanceOf(event));
      return isWritten ? undefined : table.reject(context, error, { source });
    }
    if (passes === "all") return this.appendChanges(event, mapped, changes);
    return filter!.apply(table, changes).then((passed) => this.appendChanges(event, mapped, passed));
  }

  private appendChanges(
    event: BinlogEvent,
    { table, cascades, suspectCascades }: MappedTable,
    changes: readonly RowChange[],
  ): void {
    const { selection, context } = this.options;
    const from = this.provenanceOf(event);
    const written = this.progress.rowsWritten(event);
    for (let row = 0; row < changes.length; row++) {
      const change = changes[row]!;
      const source = selection.source.of(table.definition, from, row);
      try {
        const start = this.out.length;
        appendChange(row < written ? [] : this.out, table, change, source);
        cascades?.announce(this.out, start, change, { areChecked: checksForeignKeys(event) });
        if (suspectCascades && checksForeignKeys(event)) suspectCascades(change);
      } catch (error) {
        if (row >= written) table.reject(context, error, { source, row: change.after ?? change.before });
      }
    }
  }

  /** Returns the array for the event's records. If the event is already written, that is a new array, which discards them. */
  private outFor(event: BinlogEvent): SourceItem[] {
    return this.progress.isWritten(event) ? [] : this.out;
  }

  private timeOf(event: BinlogEvent) {
    return this.progress.group?.commitTime ?? eventTime(event.seconds * 1e6);
  }

  private provenanceOf(event: BinlogEvent): Provenance {
    const { gtid, thread = null, query = null } = this.progress.group ?? {};
    const { serverId, file, pos } = event;
    return {
      time: this.timeOf(event),
      snapshot: "false",
      serverId,
      gtid: gtid?.text ?? null,
      file,
      pos,
      thread,
      query,
    };
  }

  /** Debezium gives statements a time in whole milliseconds. */
  private provenanceOfDdl(event: BinlogEvent): Provenance {
    return { ...this.provenanceOf(event), time: eventTime(this.timeOf(event).ts_ms * 1000) };
  }

  private noteStatement(event: BinlogEvent, sql: string): void {
    noteStatement(this.options.selection, { sql, position: `${event.file}:${event.pos}` });
    this.warn(event, "has a change as a statement, which produces no events. Every session needs binlog_format=ROW.");
  }

  private warn({ file, pos }: BinlogEvent, what: string): void {
    if (Date.now() - (this.warnedAtMs.get(what) ?? 0) < WARNING_INTERVAL_MS) return;
    this.warnedAtMs.set(what, Date.now());
    this.options.context.log.warn(`At ${file}:${pos}, the binlog ${what}`);
  }
}
