/**
 * Reads a table in chunks, in the order of its key, for incremental snapshots (`isInStream`) and for `moldau connect verify`.
 * It uses the *side* connection, an ordinary one beside the replication stream. A streamed transaction may not be visible
 * there yet, so each read first waits for that.
 */
import { setTimeout as delay } from "node:timers/promises";
import { ConfigError, type Context, type SourceRecord, type TableReader } from "@moldau/connect";
import {
  type Chunk,
  CHUNK_BYTES_MAX,
  type ChunkRequest,
  type ChunkSource,
  eventTime,
  notReadableInChunks,
  qualifiedName,
  type TableId,
  tableRecords,
} from "@moldau/connectors-change-capture";
import { isLocked } from "../catalog/activity";
import { capturedTables, findPublication } from "../catalog/publication";
import { checkServer } from "../catalog/server";
import { listTables } from "../catalog/tables";
import type { PostgresConfig } from "../config";
import type { Connection } from "../connection/connection";
import { CopyStream } from "../connection/copy-stream";
import { codeOf, LOCK_NOT_AVAILABLE } from "../connection/remedies";
import { tableIdentifier } from "../connection/sql";
import { createScope, sourceOf } from "../events/capture";
import type { CapturedTable, Tuple } from "../events/captured-table";
import { noteVersion } from "../events/migrations";
import type { TableScope } from "../events/task-scope";
import { noteWritten } from "../events/written-tables";
import { type Lsn, parseLsn } from "../lsn";
import { parseOffset } from "../offsets";
import { SideConnection } from "../stream/side-connection";
import { parseCopyRow } from "./copy-text";
import { chunkOrder, describeScan } from "./table-scan";

const LOCK_PAUSE_MS = 400;

export class TableChunks implements ChunkSource<Lsn> {
  readonly locksNoRows = true;
  /** Converters cache their work by the identity of a schema, so an unchanged table keeps its schemas. */
  private previous: CapturedTable | undefined;

  constructor(
    private readonly scope: TableScope,
    private readonly side: SideConnection,
    private readonly options: { readonly isInStream: boolean },
  ) {}

  async tables(): Promise<TableId[]> {
    await this.side.untilVisible();
    const connection = await this.side.open();
    return capturedTables(
      this.scope,
      await findPublication(connection, this.scope.config),
      await listTables(connection, this.scope.config),
    );
  }

  /** The server streams only what it has flushed. */
  async endOfLog(): Promise<Lsn> {
    const sql =
      "SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END AS lsn";
    const [row] = await (await this.side.open()).query<{ lsn: string }>(sql);
    return parseLsn(row!.lsn);
  }

  async isLocked(table: TableId): Promise<boolean> {
    return isLocked(await this.side.open(), table);
  }

  /** Only a reader without a stream waits for a table that is locked. */
  async read(request: ChunkRequest): Promise<Chunk | undefined> {
    for (;;) {
      const chunk = await this.attempt(request);
      if (chunk || this.options.isInStream) return chunk;
      await delay(LOCK_PAUSE_MS, undefined, { signal: this.scope.context.signal });
    }
  }

  private async attempt(request: ChunkRequest): Promise<Chunk | undefined> {
    if (!(await this.side.untilVisible())) return undefined;
    const connection = await this.side.open();
    try {
      // The SELECT locks the table, so that its definition cannot change.
      await connection.query(
        `BEGIN ISOLATION LEVEL READ COMMITTED READ ONLY; SELECT FROM ${tableIdentifier(request.table)} LIMIT 0`,
      );
      return await this.readLocked(connection, request);
    } catch (cause) {
      if (codeOf(cause) === LOCK_NOT_AVAILABLE) return undefined;
      // These SQLSTATEs blame the table or the filter: unsupported features, invalid data, a missing schema, syntax,
      // permissions, and errors that a function raises.
      if (!/^(0A|2[125]|3F|42|P0)/.test(codeOf(cause) ?? "")) throw cause;
      throw new ConfigError(`${qualifiedName(request.table)} cannot be read: ${(cause as Error).message}.`, { cause });
    } finally {
      await connection.query("ROLLBACK");
    }
  }

  private async readLocked(
    connection: Connection,
    { table: id, after, filter, rowsMax, kind }: ChunkRequest,
  ): Promise<Chunk> {
    const [found] = await connection.query<{ oid: number }>("SELECT $1::regclass::oid AS oid", [tableIdentifier(id)]);
    const scan = await describeScan(this.scope, connection, { ...id, ...found! });
    if (scan.order.length === 0) throw notReadableInChunks(id);
    if (JSON.stringify(this.previous?.table) !== JSON.stringify(scan.table.table)) this.previous = scan.table;
    const table = this.previous!;
    const order = chunkOrder(found!.oid, scan.order);
    const start = after?.order === order ? scan.literalOf(after.values) : undefined;
    const isReadAgain = start === undefined && filter === undefined && kind !== "sample" && kind !== "difference";
    noteVersion(this.scope, table, { isReadAgain });
    if (isReadAgain) noteWritten(this.scope, table);

    let bytes = 0;
    const decode = (message: Buffer): Tuple | undefined => {
      if (bytes > CHUNK_BYTES_MAX) return undefined;
      bytes += message.length;
      return parseCopyRow(message);
    };
    const copy = connection.client.query(
      new CopyStream(`COPY (${scan.select({ after: start, filter })} LIMIT ${rowsMax}) TO STDOUT`, decode),
    );
    const tuples: Tuple[] = [];
    for (let batch = await copy.next(); batch; batch = await copy.next()) tuples.push(...batch);

    const source = sourceOf(
      this.scope.config,
      { time: eventTime(Date.now() * 1000), txId: null },
      id,
      await this.endOfLog(),
      "incremental",
    );
    const records: SourceRecord[] = [];
    for (const tuple of tuples) {
      try {
        const row = table.row(tuple);
        table.events.read(records, row, source);
      } catch (error) {
        table.reject(tuple, error);
      }
    }
    const last = tuples.length === rowsMax || bytes > CHUNK_BYTES_MAX ? tuples.at(-1) : undefined;
    return {
      events: table.events,
      source,
      records,
      summed: scan.summed,
      next: last && { order, values: scan.order.map(({ index }) => last[index]!) },
    };
  }
}

export async function openTable(context: Context<PostgresConfig>, name: string): Promise<TableReader> {
  const side = new SideConnection(context);
  try {
    const scope = createScope(context, await checkServer(await side.open(), context.config));
    const chunks = new TableChunks(scope, side, { isInStream: false });
    return {
      ...(await tableRecords(chunks, name, context.config["incremental.snapshot.chunk.size"])),
      async mark() {
        const end = await chunks.endOfLog();
        return (stored) => {
          const { lsn, snapshot } = parseOffset(stored);
          return !snapshot && (lsn >= end || context.config["snapshot.mode"] === "initial_only");
        };
      },
      close: () => side.close(),
    };
  } catch (error) {
    await side.close();
    throw error;
  }
}
