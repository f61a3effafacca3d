import type { Checkpoint, Position, SourceItem } from "@moldau/connect";
import { eventTime, qualifiedName, type SnapshotMarker, type TableId } from "@moldau/connectors-change-capture";
import { findPublication, isSkipped, listOf, reportedTables } from "../catalog/publication";
import type { ExportedSnapshot } from "../catalog/slot";
import { listTables } from "../catalog/tables";
import { Connection } from "../connection/connection";
import { CopyStream } from "../connection/copy-stream";
import { codeOf, LOCK_NOT_AVAILABLE } from "../connection/remedies";
import { literal, tableIdentifier } from "../connection/sql";
import { type Provenance, sourceOf } from "../events/capture";
import type { Tuple } from "../events/captured-table";
import { noteVersion } from "../events/migrations";
import type { TaskScope } from "../events/task-scope";
import { noteWritten } from "../events/written-tables";
import type { Lsn } from "../lsn";
import { commitOffset, type SnapshotProgress } from "../offsets";
import { parseCopyRow } from "./copy-text";
import { planScan, type TableScan } from "./table-scan";

const LOCK_PAUSE_MS = 200;

/** A read-only transaction in which the remaining rows of the captured tables are read. */
export class Snapshot {
  /** Without a name, the snapshot is not tied exactly to `lsn`, and no stream can follow it. */
  static async open(
    scope: TaskScope,
    { lsn, name }: Pick<ExportedSnapshot, "lsn"> & Partial<ExportedSnapshot>,
    progress: SnapshotProgress = { tableOid: 0 },
  ): Promise<Snapshot> {
    const snapshot = new Snapshot(scope, await Connection.open(scope.context), lsn, progress);
    try {
      await snapshot.begin(name);
      return snapshot;
    } catch (error) {
      await snapshot.close();
      throw error;
    }
  }

  /** The tables that are not complete. */
  readonly scans: TableScan[] = [];
  private readonly scansWithRows: TableScan[] = [];
  private provenance: Provenance = { time: eventTime(Date.now() * 1000), txId: null };

  private constructor(
    private readonly scope: TaskScope,
    readonly connection: Connection,
    readonly lsn: Lsn,
    private readonly progress: SnapshotProgress,
  ) {}

  async *read(): AsyncGenerator<SourceItem[]> {
    this.scope.capture.states.publish(this.scansWithRows.map(({ table }) => table.table));
    for (const { table } of this.scansWithRows) noteVersion(this.scope, table);
    // A successor needs the state of the catalog to notice DDL on the rows that this task has written.
    yield [{ ...this.checkpoint(commitOffset(this.lsn, this.progress)), isBarrier: true }];
    for (const scan of this.scansWithRows) yield* this.readTable(scan);
    if (this.scansWithRows.length === 0) yield [this.checkpoint(commitOffset(this.lsn))];
    this.scope.context.log.info("The snapshot is complete.");
  }

  close(): Promise<void> {
    return this.connection.close();
  }

  private async begin(name: string | undefined): Promise<void> {
    const { scope, connection, progress } = this;
    await connection.query("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
    if (name !== undefined) await connection.query(`SET TRANSACTION SNAPSHOT ${literal(name)}`);
    const [next] = await connection.query<{ txId: string }>('SELECT pg_snapshot_xmax(pg_current_snapshot()) AS "txId"');
    this.provenance = { ...this.provenance, txId: Number(next!.txId) };

    const all = await listTables(connection, scope.config);
    const publication = await findPublication(connection, scope.config);
    const tables = reportedTables(all, publication, scope.config);
    scope.capture.states.list(tables.filter((table) => scope.capture.captures(table)));
    const remaining = tables.filter(
      (table) =>
        table.oid >= progress.tableOid &&
        scope.capture.snapshots(table) &&
        !isSkipped(scope.config, publication, table),
    );
    await this.lock(remaining.filter(({ isReadable }) => isReadable));
    for (const table of remaining) {
      const scan = await planScan(
        scope,
        connection,
        table,
        table.oid === progress.tableOid ? progress.lastKey : undefined,
      );
      this.scans.push(scan);
      const [rows] = await connection.query<{ exists: boolean }>(`SELECT EXISTS (${scan.select})`);
      if (rows!.exists) this.scansWithRows.push(scan);
    }

    // A table that was rewritten before it was locked appears empty to this transaction.
    const rewritten = await connection.query<{ oid: number; rootOid: number | null }>(
      `SELECT oid, pg_partition_root(oid)::oid AS "rootOid" FROM pg_class
       WHERE relkind = 'r' AND relfilenode <> 0 AND relfilenode <> pg_relation_filenode(oid)`,
    );
    const oids = new Set(rewritten.flatMap(({ oid, rootOid }) => [oid, rootOid]));
    const affected = this.scans.filter(({ oid }) => oids.has(oid)).map(({ table }) => table.table);
    if (affected.length > 0)
      throw new Error(`The snapshot must restart, because ${listOf(affected)} was rewritten at its start.`);
  }

  /**
   * Locks the tables against TRUNCATE and ALTER TABLE until the transaction ends. It waits only while it holds no lock, because
   * the server would resolve a deadlock by rolling back the migration.
   */
  private async lock(tables: readonly TableId[]): Promise<void> {
    const { connection } = this;
    const lockOf = (table: TableId): string => `SELECT FROM ${tableIdentifier(table)} LIMIT 0;`;
    await connection.query("SAVEPOINT unlocked");
    for (let attempt = 0; ; attempt++) {
      try {
        return void (await connection.query(
          `SET LOCAL lock_timeout = 1; ${tables.map(lockOf).join("")} RESET lock_timeout`,
        ));
      } catch (error) {
        if (codeOf(error) !== LOCK_NOT_AVAILABLE) throw error;
        if (attempt === 0) this.scope.context.log.info("The snapshot waits for a transaction that has locked a table.");
        await connection.query("ROLLBACK TO unlocked");
        await this.scope.context.sleep(LOCK_PAUSE_MS);
      }
    }
  }

  private async *readTable(scan: TableScan): AsyncGenerator<SourceItem[]> {
    const { context, config, capture } = this.scope;
    const { table } = scan;
    noteWritten(this.scope, table);
    context.log.info(`The snapshot ${scan.lastKey ? "continues" : "starts"} reading ${qualifiedName(table.table)}.`);
    const sourceWith = (marker: SnapshotMarker) => sourceOf(config, this.provenance, table.table, this.lsn, marker);
    const append = (out: SourceItem[], tuple: Tuple, source: ReturnType<typeof sourceWith>): void => {
      try {
        const row = table.row(tuple);
        table.events.read(out, row, source);
      } catch (error) {
        table.reject(tuple, error);
      }
    };

    const isFirstTable = scan === this.scansWithRows[0] && this.progress.tableOid === 0;
    const middle = sourceWith("true");
    let source = scan.lastKey ? middle : sourceWith(isFirstTable ? "first" : "first_in_data_collection");
    // One row is held back, because the last row has a marker of its own.
    let held: Tuple | undefined;
    const copy = this.connection.client.query(new CopyStream(`COPY (${scan.select}) TO STDOUT`, parseCopyRow));
    for (let tuples = await copy.next(); tuples; tuples = await copy.next()) {
      const out: SourceItem[] = [];
      let last: Tuple | undefined;
      for (const tuple of tuples) {
        if (held) {
          append(out, (last = held), source);
          source = middle;
        }
        held = tuple;
      }
      if (last && scan.order.length > 0) {
        const lastKey = scan.order.map(({ name, index }) => [name, last[index]!] as const);
        out.push(this.checkpoint(commitOffset(this.lsn, { tableOid: scan.oid, lastKey })));
      }
      capture.states.noteRead(table.table, tuples.length);
      context.reportLag(Date.now() - this.provenance.time.ts_ms);
      if (out.length > 0) yield out;
    }

    const isLastTable = scan === this.scansWithRows.at(-1);
    const out: SourceItem[] = [];
    if (held) append(out, held, sourceWith(isLastTable ? "last" : "last_in_data_collection"));
    out.push(this.checkpoint(commitOffset(this.lsn, isLastTable ? undefined : { tableOid: scan.oid + 1 })));
    yield out;
    capture.states.noteRead(table.table, "all");
  }

  private checkpoint(sourceOffset: Position): Checkpoint {
    return { sourcePartition: this.scope.capture.sourcePartition, sourceOffset, endsTransaction: true };
  }
}
