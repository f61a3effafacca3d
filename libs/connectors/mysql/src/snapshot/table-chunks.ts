/**
 * Reads a table in chunks, in the order of its key, for incremental snapshots and for `moldau connect verify`. For a snapshot
 * (`isInStream`), a chunk must include all changes that the binlog has delivered, and must not make the stream wait for a
 * lock.
 */
import { ConfigError, type SourceRecord, type TableReader } from "@moldau/connect";
import {
  type Chunk,
  CHUNK_BYTES_MAX,
  type ChunkRequest,
  type ChunkSource,
  notReadableInChunks,
  qualifiedName,
  type TableId,
  tableRecords,
} from "@moldau/connectors-change-capture";
import { type BinlogPosition, comparePositions } from "../binlog/events";
import type { CapturedTable } from "../capture/captured-table";
import { parseOffset } from "../capture/offset";
import { createSelection } from "../capture/selection";
import type { Task } from "../capture/task";
import type { RawRow } from "../columns/definition";
import type { ConnectorContext, Flavor, ReadContext } from "../config";
import { Catalog } from "../server/catalog";
import { connect } from "../server/connect";
import { Errno, hasErrno, isRejection } from "../server/packets";
import { binlogStatus, filePositionOfReadView } from "../server/positions";
import { readSettings } from "../server/server-settings";
import { briefly } from "../server/sql";
import { KeyOrder } from "./key-order";
import { snapshotProvenance } from "./snapshot-records";
import { summedTable } from "./summed-table";
import { lockTable } from "./table-locks";
import { bytesOf, selectStatement, tableRows } from "./table-rows";

interface ChunkOptions extends Pick<Task, "selection" | "settings" | "connection" | "catalog"> {
  readonly context: ConnectorContext & Partial<Pick<ReadContext, "reject">>;
  readonly isInStream: boolean;
}

const TRANSIENT_ERRORS = [
  Errno.lockWaitTimeout,
  Errno.queryTimeout,
  Errno.deadlock,
  Errno.lockNotAvailable,
  Errno.tableDefinitionChanged,
];

const WAITING_LOCK = " FOR SHARE";

export class TableChunks implements ChunkSource<BinlogPosition> {
  /** Converters cache their work by the identity of a schema, so an unchanged table keeps its schemas. */
  private previous: CapturedTable | undefined;

  constructor(private readonly options: ChunkOptions) {}

  async tables(): Promise<TableId[]> {
    return (await this.options.catalog.tables()).filter((id) => this.options.selection.hasTable(id));
  }

  async endOfLog(): Promise<BinlogPosition> {
    const status = await binlogStatus(this.options.connection, this.options.settings);
    return { file: status.File!, pos: Number(status.Position) };
  }

  isLocked(table: TableId): Promise<boolean> {
    return this.options.catalog.isLocked(table);
  }

  /**
   * A transaction is in the binlog before other sessions see it. MariaDB reports the position of a read view, so it needs no locks.
   * In MySQL, only a locking read detects such a transaction. If it waited while it holds locks, the server could roll back the
   * application's transaction to end a deadlock, so the chunk ends before the first locked row instead.
   */
  async read(request: ChunkRequest): Promise<Chunk | undefined> {
    const { isInStream, settings } = this.options;
    if (isInStream && (await this.isLocked(request.table))) return undefined;
    if (!isInStream || settings.flavor === "mariadb") return this.attempt(request, "");
    // Each attempt that meets a locked row is repeated with a quarter of the rows. Only a read of one row waits.
    for (let { rowsMax } = request; rowsMax > 1; rowsMax >>= 2) {
      const chunk = await this.attempt({ ...request, rowsMax }, " FOR SHARE NOWAIT");
      if (chunk) return chunk;
    }
    return this.attempt({ ...request, rowsMax: 1 }, WAITING_LOCK);
  }

  /** Reads a chunk with the locking clause. Returns undefined if it must be tried again. */
  private async attempt(request: ChunkRequest, locking: string): Promise<Chunk | undefined> {
    const { connection, catalog, isInStream } = this.options;
    const deliveredPosition = isInStream && locking === "" && (await this.endOfLog());
    // READ COMMITTED locks no gaps. The transaction keeps the table's definition from changing.
    await connection.query(
      `SET TRANSACTION ISOLATION LEVEL ${deliveredPosition ? "REPEATABLE READ" : "READ COMMITTED"}`,
    );
    await connection.query(`START TRANSACTION READ ONLY${deliveredPosition ? ", WITH CONSISTENT SNAPSHOT" : ""}`);
    try {
      if (deliveredPosition && comparePositions(await filePositionOfReadView(connection), deliveredPosition) < 0)
        return undefined;
      if (!isInStream) await lockTable(connection, request.table);
      else if (!(await catalog.holdTable(request.table))) return undefined;
      return await this.readInTransaction(request, locking);
    } catch (cause) {
      if (isInStream && hasErrno(cause, ...TRANSIENT_ERRORS)) return undefined;
      if (!isRejection(cause)) throw cause;
      throw new ConfigError(`${qualifiedName(request.table)} cannot be read: ${(cause as Error).message}.`, { cause });
    } finally {
      await connection.query("ROLLBACK");
    }
  }

  private async readInTransaction(
    { table: id, after, filter, keys, rowsMax }: ChunkRequest,
    locking: string,
  ): Promise<Chunk> {
    const { context, connection, catalog, selection } = this.options;
    const definition = await catalog.table(id);
    if (definition === undefined) throw new ConfigError(`${qualifiedName(id)} no longer exists.`);
    const order = KeyOrder.of(definition);
    if (order === undefined) throw notReadableInChunks(id);
    if (JSON.stringify(this.previous?.definition) !== JSON.stringify(definition))
      this.previous = selection.table(definition, "snapshot");
    const table = this.previous!;

    const start = after?.order === order.description ? after.values : undefined;
    const select = selectStatement(table, order, start, filter ?? (keys && order.among(keys)));
    const sql = `${locking === WAITING_LOCK ? briefly(select) : select} LIMIT ${rowsMax}${locking}`;
    const rows: RawRow[] = [];
    let bytes = 0;
    for await (const batch of tableRows(connection, definition, sql)) {
      for (const row of batch) {
        if (bytes > CHUNK_BYTES_MAX) break;
        rows.push(row);
        bytes += bytesOf(row);
      }
    }
    await connection.query("COMMIT");

    const source = selection.source.of(definition, snapshotProvenance(await this.endOfLog(), "incremental"));
    const records: SourceRecord[] = [];
    for (const row of rows) {
      try {
        table.events.read(records, table.convert(row), source);
      } catch (error) {
        table.reject(context, error, { source, row });
      }
    }
    const last = rows.length === rowsMax || bytes > CHUNK_BYTES_MAX ? rows.at(-1) : undefined;
    return {
      events: table.events,
      source,
      records,
      ...(order.allowsChecksums && {
        summed: () =>
          summedTable(definition, { connection, flavor: this.options.settings.flavor, signal: context.signal }),
      }),
      next: last && { order: order.description, values: order.keyOf(last) },
    };
  }
}

export async function openTable(context: ConnectorContext, connector: Flavor, name: string): Promise<TableReader> {
  const selection = createSelection(context, connector);
  const connection = await connect(context);
  try {
    const settings = await readSettings(connection);
    const catalog = new Catalog(connection, settings.flavor);
    const chunks = new TableChunks({ context, selection, connection, settings, catalog, isInStream: false });
    return {
      ...(await tableRecords(chunks, name, context.config["incremental.snapshot.chunk.size"])),
      async mark() {
        const end = await chunks.endOfLog();
        return (stored) => {
          const offset = parseOffset(stored);
          if (offset === undefined || offset.snapshot) return false;
          return comparePositions(offset, end) >= 0 || context.config["snapshot.mode"] === "initial_only";
        };
      },
      close: () => connection.close(),
    };
  } catch (error) {
    connection.close();
    throw error;
  }
}
