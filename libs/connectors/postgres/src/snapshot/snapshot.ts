/**
 * The initial snapshot. It reads the tables with COPY, in the order of their OIDs and keys, in a transaction that sees the
 * database at the position where the stream begins. Checkpoints, which carry only an offset, let a later task continue after
 * the last key.
 */
import type { Checkpoint, SourceItem } from "@moldau/connect";
import {
  type ChunkKey,
  eventTime,
  type IncrementalSnapshots,
  qualifiedName,
  type SnapshotMarker,
  type TableId,
} from "@moldau/connectors-change-capture";
import { findPublication, isSkipped, listOf, publicationMode, reportedTables } from "../catalog/publication";
import type { ExportedSnapshot } from "../catalog/slot";
import { type ListedTable, listTables } from "../catalog/tables";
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
import { commitOffset, type History, type SnapshotProgress } from "../offsets";
import { BlockingWatch } from "./blocking-watch";
import { parseCopyRow } from "./copy-text";
import { chunkOrder, describeScan, planScan, type TableScan } from "./table-scan";

const LOCK_PAUSE_MS = 200;
/** The table is locked, may not be read, or has been dropped or renamed. */
const UNAVAILABLE = [LOCK_NOT_AVAILABLE, "42501", "42P01"];

const lockOf = (table: TableId): string => `SELECT FROM ${tableIdentifier(table)} LIMIT 0;`;

type SnapshotScope = TaskScope & { readonly snapshots?: Pick<IncrementalSnapshots<Lsn>, "request"> };

/**
 * A read-only transaction in which the remaining rows of the captured tables are read. A connector that repairs its topics
 * neither waits for a table nor makes a migration wait. It leaves the rows that it cannot read here to incremental snapshots, which run beside the stream.
 */
export class Snapshot {
  /** Without a name, the snapshot is not tied exactly to `lsn`, and no stream can follow it. */
  static async open(
    scope: SnapshotScope,
    { lsn, name, timeline }: Pick<ExportedSnapshot, "lsn"> & Partial<ExportedSnapshot> & Pick<History, "timeline">,
    progress: SnapshotProgress = { tableOid: 0 },
  ): Promise<Snapshot> {
    const snapshot = new Snapshot(scope, await Connection.open(scope.context), lsn, progress, timeline);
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
  /** The tables whose rows are still to be read, each with the key of the last row that was. */
  private readonly unread = new Map<number, { readonly table: ListedTable; after?: ChunkKey }>();
  /** Ends this transaction when a migration waits for its locks. */
  private watch: BlockingWatch | undefined;
  private provenance: Provenance = { time: eventTime(Date.now() * 1000), txId: null };

  private constructor(
    private readonly scope: SnapshotScope,
    private readonly connection: Connection,
    readonly lsn: Lsn,
    private readonly progress: SnapshotProgress,
    private readonly timeline: History["timeline"],
  ) {}

  async *read(): AsyncGenerator<SourceItem[]> {
    this.scope.capture.states.publish(this.scansWithRows.map(({ table }) => table.table));
    for (const { table } of this.scansWithRows) noteVersion(this.scope, table);
    // A successor needs the state of the catalog to notice DDL on the rows that this task has written.
    yield [{ ...this.checkpoint(this.progress), isBarrier: true }];
    try {
      for (const scan of this.scansWithRows) yield* this.readTable(scan);
      if (this.scansWithRows.length === 0) yield [this.checkpoint()];
    } catch (error) {
      await this.giveWay(error);
      yield [this.checkpoint()];
    }
    this.scope.context.log.info("The snapshot is complete.");
  }

  async close(): Promise<void> {
    await Promise.all([this.connection.close(), this.watch?.close()]);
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
    // A table is read when it joins the publication.
    const published = new Set(publication?.tableOids);
    const joinsLater = ({ oid, isLogged }: ListedTable) =>
      scope.config.capture &&
      publicationMode(scope.config, publication) === "filtered" &&
      isLogged &&
      !published.has(oid);
    const remaining = tables.filter(
      (table) =>
        table.oid >= progress.tableOid &&
        scope.capture.snapshots(table) &&
        !isSkipped(scope.config, publication, table) &&
        !joinsLater(table),
    );
    for (const table of remaining) this.unread.set(table.oid, { table });
    // An incremental snapshot needs the stream and a key, and runs no statement of the user's.
    const streams = !scope.context.isDryRun && scope.config["snapshot.mode"] !== "initial_only";
    const allowsChunks = (table: ListedTable) => table.hasPlainKey && !scope.capture.snapshotOverride(table);
    const givesWay = streams && (scope.config.capture || remaining.every(allowsChunks));
    if (givesWay) this.watch = await BlockingWatch.start(scope, connection);
    try {
      await (givesWay ? this.lockOrPostpone(remaining) : this.lock(remaining.filter(({ isReadable }) => isReadable)));
      await this.planScans();
    } catch (error) {
      await this.giveWay(error);
      this.scansWithRows.length = 0;
    }
  }

  private async planScans(): Promise<void> {
    const { scope, connection, progress } = this;
    // A table that was rewritten before it was locked appears empty to this transaction.
    const rewritten = await connection.query<{ oid: number; rootOid: number | null }>(
      `SELECT oid, pg_partition_root(oid)::oid AS "rootOid" FROM pg_class
       WHERE relkind = 'r' AND relfilenode <> 0 AND relfilenode <> pg_relation_filenode(oid)`,
    );
    const oids = new Set(rewritten.flatMap(({ oid, rootOid }) => [oid, rootOid]));
    const affected = [...this.unread.values()].flatMap(({ table }) => (oids.has(table.oid) ? table : []));
    if (affected.length > 0 && this.watch === undefined)
      throw new Error(`The snapshot must restart, because ${listOf(affected)} was rewritten at its start.`);
    await this.postpone(affected);

    for (const { table } of [...this.unread.values()]) {
      const scan = await planScan(
        scope,
        connection,
        table,
        table.oid === progress.tableOid ? progress.lastKey : undefined,
      );
      this.scans.push(scan);
      const [rows] = await connection.query<{ exists: boolean }>(`SELECT EXISTS (${scan.select})`);
      if (rows!.exists) this.scansWithRows.push(scan);
      else this.unread.delete(table.oid);
    }
  }

  /**
   * Handles an error of the transaction. If the watch has ended the transaction, the remaining rows are left to incremental
   * snapshots. Otherwise the error is thrown.
   */
  private async giveWay(error: unknown): Promise<void> {
    if (!this.watch?.hasGivenWay) throw error;
    this.scope.context.log.info("A migration waits for the snapshot, so the remaining rows are read incrementally.");
    await this.postpone([...this.unread.values()].map(({ table }) => table));
  }

  /**
   * Leaves the tables to incremental snapshots. It throws if a table cannot be read in parts, so that the next task continues
   * the snapshot.
   */
  private async postpone(tables: readonly ListedTable[]): Promise<void> {
    if (tables.length === 0) return;
    const { scope } = this;
    await Connection.use(scope.context, "sql", async (connection) => {
      for (const table of tables) {
        const { order, table: captured } = await describeScan(scope, connection, table);
        // A migration may have dropped the table or its key.
        if (order.length === 0 && captured.keyIndexes.length > 0)
          throw new Error(`The snapshot must restart, because a migration needs ${qualifiedName(table)}.`);
      }
    });
    for (const table of tables) {
      scope.snapshots!.request(table, { kind: "initial", after: this.unread.get(table.oid)!.after });
      scope.capture.states.noteRead(table, "all");
      this.unread.delete(table.oid);
    }
  }

  private async lockOrPostpone(tables: readonly ListedTable[]): Promise<void> {
    const { connection } = this;
    const unavailable: ListedTable[] = [];
    for (const table of tables) {
      try {
        await connection.query(
          `SAVEPOINT unlocked; SET LOCAL lock_timeout = 1; ${lockOf(table)} RESET lock_timeout; RELEASE unlocked`,
        );
        if (!table.isReadable) unavailable.push(table);
      } catch (error) {
        if (!UNAVAILABLE.includes(codeOf(error) ?? "")) throw error;
        await connection.query("ROLLBACK TO unlocked; RELEASE unlocked");
        unavailable.push(table);
      }
    }
    await this.postpone(unavailable);
  }

  /**
   * Locks the tables against TRUNCATE and ALTER TABLE until the transaction ends. It waits only while it holds no lock, because
   * the server would resolve a deadlock by rolling back the migration.
   */
  private async lock(tables: readonly TableId[]): Promise<void> {
    const { connection } = this;
    await connection.query("SAVEPOINT unlocked");
    for (let attempt = 0; ; attempt++) {
      try {
        return void (await connection.query(
          `SET LOCAL lock_timeout = 1; ${tables.map(lockOf).join("")} SET LOCAL lock_timeout = 0`,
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
          last = held;
          append(out, held, source);
          source = middle;
        }
        held = tuple;
      }
      if (last && scan.order.length > 0) {
        const lastKey = scan.order.map(({ name, index }) => [name, last[index]!] as const);
        out.push(this.checkpoint({ tableOid: scan.oid, lastKey }));
        const values = lastKey.map(([, text]) => text);
        this.unread.get(scan.oid)!.after = { order: chunkOrder(scan.oid, scan.order), values };
      }
      capture.states.noteRead(table.table, tuples.length);
      context.reportLag(Date.now() - this.provenance.time.ts_ms, { nextReportMs: 0 });
      if (out.length > 0) yield out;
    }

    const isLastTable = scan === this.scansWithRows.at(-1);
    const out: SourceItem[] = [];
    if (held) append(out, held, sourceWith(isLastTable ? "last" : "last_in_data_collection"));
    out.push(this.checkpoint(isLastTable ? undefined : { tableOid: scan.oid + 1 }));
    this.unread.delete(scan.oid);
    yield out;
    capture.states.noteRead(table.table, "all");
  }

  private checkpoint(snapshot?: SnapshotProgress): Checkpoint {
    const sourceOffset = commitOffset(this.lsn, { timeline: this.timeline, snapshot });
    return { sourcePartition: this.scope.capture.sourcePartition, sourceOffset, endsTransaction: true };
  }
}
