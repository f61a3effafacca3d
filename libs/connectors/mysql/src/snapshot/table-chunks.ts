// The chunks of incremental snapshots and of `moldau connect verify`.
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
import { binlogStatus } from "../server/positions";
import { readSettings } from "../server/server-settings";
import { KeyOrder } from "./key-order";
import { snapshotProvenance } from "./snapshot-records";
import { selectStatement, tableRows } from "./table-rows";

interface ChunkOptions extends Pick<Task, "selection" | "settings" | "connection" | "catalog"> {
  readonly context: ConnectorContext & Partial<Pick<ReadContext, "reject">>;
  readonly isInStream: boolean;
}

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

  async read(request: ChunkRequest): Promise<Chunk | undefined> {
    const { connection, isInStream } = this.options;
    // This level locks no gaps. The transaction keeps the table's definition from changing.
    await connection.query("SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
    await connection.query("START TRANSACTION READ ONLY");
    try {
      await connection.query("SET innodb_lock_wait_timeout = 1");
      return await this.readInTransaction(request);
    } catch (cause) {
      if (isInStream && hasErrno(cause, Errno.lockWaitTimeout, Errno.deadlock)) return undefined;
      if (!isRejection(cause)) throw cause;
      throw new ConfigError(`${qualifiedName(request.table)} cannot be read: ${(cause as Error).message}.`, { cause });
    } finally {
      await connection.query("ROLLBACK");
    }
  }

  private async readInTransaction({ table: id, after, filter, rowsMax }: ChunkRequest): Promise<Chunk> {
    const { context, connection, catalog, selection, isInStream } = this.options;
    const definition = await catalog.settledTable(id);
    if (definition === undefined) throw new ConfigError(`${qualifiedName(id)} no longer exists.`);
    const order = KeyOrder.of(definition);
    if (order === undefined) throw notReadableInChunks(id);
    if (JSON.stringify(this.previous?.definition) !== JSON.stringify(definition))
      this.previous = selection.table(definition, "snapshot");
    const table = this.previous!;

    const select = selectStatement(table, order, after?.order === order.description ? after.values : undefined, filter);
    // A transaction is in the binlog before other sessions see it. A locking read waits for its commit.
    const sql = `${select} LIMIT ${rowsMax}${isInStream ? " LOCK IN SHARE MODE" : ""}`;
    const rows: RawRow[] = [];
    let bytes = 0;
    for await (const batch of tableRows(connection, definition, sql)) {
      for (const row of batch) {
        if (bytes > CHUNK_BYTES_MAX) break;
        rows.push(row);
        for (const value of row) bytes += typeof value === "string" || Buffer.isBuffer(value) ? value.length : 8;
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
      layout: table.events.layout,
      records,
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
      records: await tableRecords(chunks, name, context.config["incremental.snapshot.chunk.size"]),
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
